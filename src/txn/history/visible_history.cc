// SPDX-License-Identifier: Apache-2.0
#include "txn/history/visible_history.h"

#include <algorithm>
#include <utility>

#include "base/value/fields.h"
#include "storage/table/row_filter.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/diff.h"

namespace braid::history {
namespace {

Result<Diff> diff_from_parent(const Store& store, const manifest::Root& root,
                              const ReadCommit& read, const DiffOptions& options) {
  BRAID_ASSIGN(const CommitLinks links, links_of(read.record));
  return diff_commits(store, root, links.first_parent(),
                      manifest::CommitRef{links.meta.id, read.record.position}, options);
}

RowChange as_row_change(const RowDiff& diff) {
  const RowState before = diff.before.value_or(RowState());
  const RowState& row = diff.after ? *diff.after : before;
  RowChange out{diff.kind, diff.type, diff.is_edge, diff.id, row.from, row.to, {}};
  out.labels = row.labels;
  out.from_type = row.from_type;
  out.to_type = row.to_type;
  if (!diff.after) {
    out.before = row.properties;
    return out;
  }
  out.after = row.properties;
  if (!diff.before) return out;
  if (before.labels != row.labels) out.labels_before = before.labels;
  Value::Object& old = out.before.emplace();
  for (std::size_t i = 0; i < diff.changed.size(); ++i) {
    const Value* const was = columnar::find_field(before.properties, diff.changed_before[i]);
    if (was == nullptr && columnar::find_field(row.properties, diff.changed[i]) == nullptr)
      continue;
    columnar::append_field(old, diff.changed[i], was == nullptr ? Value() : *was);
  }
  return out;
}

struct VisibleVersion {
  schema::TypeRef type;
  std::optional<table::StoredRow> stored = {};

  TypedRow typed() const { return {type, stored ? &stored->row : nullptr}; }
};

Result<VisibleVersion> visible_version(const Store& store, const manifest::Root& root,
                                       const Revision& at, TableId table, const RowName& row) {
  if (!at) return VisibleVersion{};
  BRAID_ASSIGN(const CommitView view, view_of(store, root, at));
  const schema::Schema& schema = root.catalogs->schema_at(view.branch.catalog);
  VisibleVersion version{{table::type_of(schema, table), row.is_edge}};
  if (version.type) {
    BRAID_ASSIGN(version.stored, view.image.row(table, row.id));
  }
  return version;
}

/// Whether the rules of a type may judge its unchanged rows differently in the later version.
bool may_judge_differently(const table::Image& earlier, const table::Image& later,
                           schema::TypeRef type, const std::vector<SchemaChange>& changes) {
  const std::string scope = earlier.filter()->scope(type->id, nullptr);
  if (scope != later.filter()->scope(type->id, nullptr)) return true;
  return !scope.empty() && !type->is_schemaless &&
         std::ranges::count(changes, type->name, &SchemaChange::type) > 0;
}

/// Requires: the type has rules, and both images have it.
Result<bool> loses_visible_row(const Store& store, const table::Image& earlier,
                               const table::Image& later, schema::TypeRef type, IdMerge& ids) {
  for (;;) {
    BRAID_TRY(store.step_row());
    BRAID_ASSIGN(const auto entry, ids.next());
    if (!entry) return false;
    BRAID_ASSIGN(const auto was, earlier.row(type->id, entry->first));
    if (!was) continue;
    BRAID_ASSIGN(const auto is, later.whole().row(type->id, entry->first));
    if (is) {
      BRAID_ASSIGN(const bool is_visible, later.is_visible(type->id, is->row));
      if (is_visible) continue;
    }
    if (is || !type->is_schemaless) return true;
    const std::vector<std::string> labels = table::labels_or_type(was->row);
    if (!earlier.filter()->scope(type->id, &labels).empty()) return true;
  }
}

}  // namespace

// A condition reads only its own row, and an edge is hidden only by its rules or its endpoints. So
// it is enough to test the written rows of the tables with rules.
Result<bool> may_have_hidden_rows(const Store& store,
                                  const std::shared_ptr<const manifest::Root>& root,
                                  const manifest::Branch& branch, Position since) {
  Revision then = branch.head;
  while (then && then->position > since) {
    BRAID_TRY(store.step_commit());
    BRAID_ASSIGN(const CommitLinks links, links_at(store, then->position));
    then = links.first_parent();
  }
  if (!then) return false;
  BRAID_ASSIGN(const CommitView earlier, view_of(store, *root, then));
  if (earlier.image.filter()->last_withheld() > since) return true;
  if (then == branch.head) return false;
  const CommitView later{root, branch, image_of(store, root, branch)};
  BRAID_ASSIGN(const WrittenRows written, WrittenRows::between(store, *root, earlier, later));
  const auto changes = schema::list_changes(earlier.image.schema(), later.image.schema());
  for (const schema::TypeRef type : schema::types_of(earlier.image.schema())) {
    if (may_judge_differently(earlier.image, later.image, type, changes)) return true;
    const schema::TypeRef now{table::type_of(later.image.schema(), type->id), type.is_edge};
    // A merge may have given the type another id, under which it may have rules.
    if (!now) return true;
    if (!earlier.image.filter()->has_rules(type->id)) continue;
    IdMerge ids;
    BRAID_TRY(written.add_candidates(type, now, 0, ids));
    BRAID_ASSIGN(const bool is_lost,
                 loses_visible_row(store, earlier.image, later.image, type, ids));
    if (is_lost) return true;
  }
  return false;
}

Result<std::vector<TypeChange>> visible_totals(const Store& store, const manifest::Root& root,
                                               const ReadCommit& read) {
  Result<Diff> diff = diff_from_parent(store, root, read, {.totals_only = true});
  if (diff) return std::move(diff->totals);
  const auto of_budget = {ErrorCode::cancelled, ErrorCode::deadline_exceeded,
                          ErrorCode::resource_limit, ErrorCode::unavailable};
  if (std::ranges::count(of_budget, diff.error().code()) > 0) return diff.error();
  return std::vector<TypeChange>();
}

Result<std::vector<RowChange>> visible_changes(const Store& store, const manifest::Root& root,
                                               const ReadCommit& read) {
  BRAID_ASSIGN(Diff diff, diff_from_parent(store, root, read, {}));
  BRAID_TRY(store.keep(diff.rows.size() * sizeof(RowChange)));
  std::vector<RowChange> rows;
  rows.reserve(diff.rows.size());
  for (RowDiff& row : diff.rows) rows.push_back(as_row_change(std::exchange(row, {})));
  return rows;
}

Result<RowHistory> visible_row_history(const Store& store, const manifest::Root& root, Revision at,
                                       TableId table, const RowName& row, std::uint64_t limit) {
  RowHistory history;
  BRAID_ASSIGN(VisibleVersion after, visible_version(store, root, at, table, row));
  while (at && after.type && (limit == 0 || history.entries.size() < limit)) {
    BRAID_TRY(store.step_commit());
    BRAID_ASSIGN(const ReadCommit read, read_commit(store, at->position));
    BRAID_ASSIGN(const CommitLinks links, links_of(read.record));
    at = links.first_parent();
    Result<VisibleVersion> before = visible_version(store, root, at, table, row);
    history.is_truncated = !before && before.error().code() == ErrorCode::history_reclaimed;
    if (history.is_truncated) break;
    if (!before) return before.error();
    const schema::Pairing properties =
        before->type ? schema::pair_properties(*before->type.record, *after.type.record)
                     : schema::Pairing();
    if (auto change = compare_rows(before->typed(), after.typed(), properties)) {
      BRAID_TRY(store.keep(memory_of(*change)));
      BRAID_ASSIGN(CommitInfo info, listed_info(store, root, read));
      history.entries.push_back({std::move(info), *std::move(change)});
    }
    after = *std::move(before);
  }
  return history;
}

}  // namespace braid::history
