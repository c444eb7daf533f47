// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/source_settings.h"

#include <algorithm>
#include <utility>

#include "txn/history/history.h"
#include "txn/history/source_trace.h"
#include "txn/load/adopted_loads.h"

namespace braid::review {
namespace {

/// Whether the merge brings a load, a refresh or a change of a source.
Result<bool> brings_sources(const history::Store& store, const history::CommitView& target,
                            const merge::PlannedCommit& planned) {
  bool is_found =
      std::ranges::count(planned.marks, table::MarkKind::kRefreshed, &table::Mark::kind) > 0;
  if (is_found) return true;
  const auto note = [&](history::Ancestor& own) -> Result<bool> {
    BRAID_ASSIGN(const history::ReadCommit read, history::as_commit(store, std::move(own.record)));
    const auto& trace = read.commit.batch.context.trace_id;
    is_found = trace && trace->starts_with(history::kSourceTracePrefix);
    return !is_found;
  };
  BRAID_TRY(history::visit_own_commits(store, planned.merge->fork.head, target.branch.head, note));
  return is_found;
}

Result<write::Suppliers> sources_at(const history::Store& store, const manifest::Root& root,
                                    const history::Revision& commit) {
  if (!commit) return write::Suppliers();
  BRAID_ASSIGN(const history::CommitView view, history::view_of(store, root, commit));
  return merge::sources_of(store, view);
}

/// Null if there is none of this name.
const write::Source* source_named(const write::Suppliers& all, const write::InputName& name) {
  const std::optional<std::uint64_t> id = all.find(name);
  return id ? &all.by_id.at(*id).source : nullptr;
}

bool has_settings_of(const write::Source& one, const write::Source* other) {
  return other != nullptr && one.name == other->name && one.readings == other->readings &&
         one.allows_loss == other->allows_loss && one.is_dropped == other->is_dropped;
}

}  // namespace

Result<bool> keeps_source_settings(const history::Store& store, const history::CommitView& target,
                                   const merge::PlannedCommit& planned) {
  if (!planned.merge) return true;
  BRAID_ASSIGN(const bool has_sources, brings_sources(store, target, planned));
  if (!has_sources) return true;
  BRAID_ASSIGN(const write::Suppliers ours, merge::sources_of(store, target));
  BRAID_ASSIGN(const write::Suppliers base, sources_at(store, *target.root, planned.merge->base));
  BRAID_ASSIGN(const write::Suppliers theirs,
               sources_at(store, *target.root, planned.merge->fork.head));
  const auto is_kept = [&](const auto& entry) {
    const write::Supplier& each = entry.second;
    const write::Source* const present = source_named(ours, each.name);
    if (has_settings_of(each.source, source_named(base, each.name))) return true;
    return present != nullptr ? has_settings_of(each.source, present) : !each.source.allows_loss;
  };
  const auto remains = [&](const auto& entry) {
    return entry.second.source.is_dropped || source_named(theirs, entry.second.name) != nullptr;
  };
  return std::ranges::all_of(theirs.by_id, is_kept) && std::ranges::all_of(base.by_id, remains);
}

}  // namespace braid::review
