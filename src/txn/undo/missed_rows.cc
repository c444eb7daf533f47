// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/missed_rows.h"

#include <algorithm>

namespace braid::merge::undo {
namespace {

/// The searching writes that stay, and that ran on a version with the undone work.
std::vector<RecordedWrite> later_searchers(const Scope& scope) {
  std::vector<RecordedWrite> writes;
  for (const auto& [position, write] : scope.searchers()) {
    const Step* const step = scope.find(write.footprint.idle_after.value_or(position));
    if (step != nullptr && step->has_selected && !scope.omits(kAfter, write.origin))
      writes.push_back(write);
  }
  return writes;
}

}  // namespace

MissedRows::MissedRows(const Scope& scope, Versions& versions)
    : scope_(scope),
      versions_(versions),
      writes_(later_searchers(scope)),
      tables_(empty() ? NamedTables() : named_tables(versions.head().image.schema())) {}

Result<bool> MissedRows::is_missed(TableId table, const table::RowImage& row, Position writer) {
  if (empty()) return false;
  const Step& step = *scope_.find(writer);
  const Position version = step.is_skipped(kAfter) ? step.commit->parent : writer;
  if (!reads_ || version != version_) {
    version_ = version;
    const Result<Versions::View> view = versions_.view(version);
    if (!view && !is_obstacle(view.error())) return view.error();
    const schema::Schema& types = versions_.head().image.schema();
    const bool is_readable = view && (*view)->image.schema().shares_types_with(types);
    const GraphVersion rows = version_of_commit(is_readable ? **view : versions_.head());
    reads_.emplace(versions_.graph().store(), types, tables_, writes_, rows, rows);
  }
  bool is_found = false;
  BRAID_TRY(reads_->find(table, &row, nullptr, [&](const ChangedRead& read) -> Status {
    const RecordedWrite& write = writes_.writes()[read.write];
    // An idle write that repeats the commit of its branch, actor and purpose is omitted with it.
    const bool is_repetition = write.footprint.idle_after &&
                               write.origin.branch == step.commit->branch &&
                               write.footprint.finder == step.commit->finder;
    is_found = is_found || ((read.part->is_deleted() || read.shape->is_merged()) &&
                            write.origin.position > writer && !is_repetition);
    return Unit{};
  }));
  return is_found;
}

}  // namespace braid::merge::undo
