// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/three_way.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "txn/history/diff.h"
#include "txn/merge/bulk_merge.h"
#include "txn/merge/constraint_resolver.h"
#include "txn/merge/hidden_changes.h"
#include "txn/merge/joined_inputs.h"
#include "txn/merge/row_merge.h"
#include "txn/merge/row_text.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

class ThreeWay {
 public:
  ThreeWay(const history::Store& store, const BaseVersions& bases, const history::CommitView& ours,
           const history::CommitView& theirs, bool is_large, const PlanContext& context)
      : store_(store),
        ours_(ours),
        theirs_(theirs),
        our_input_(ours),
        their_input_(theirs),
        inputs_{bases, &our_input_, &their_input_},
        changes_(store, *ours.root),
        is_large_(is_large),
        context_(context) {}

  /// Call it once, first.
  Status prepare() {
    BRAID_ASSIGN(joined_, follow_joins(store_, inputs_));
    inputs_ = joined_.inputs;
    return Unit{};
  }

  /// Nullopt if it must run again, with relaxed constraints or as a bulk merge.
  Result<std::optional<ThreeWayResult>> run(Conflicts conflicts) {
    const IdSupply supply{ours_.root->catalogs->next_id(), ours_.version().previous.get()};
    BRAID_ASSIGN(const MergedSchema merged,
                 merge_schemas(inputs_, changes_, relaxed_, relaxed_names_, supply, conflicts));
    const std::shared_ptr<const schema::Catalog>& catalog = merged.catalog;
    std::shared_ptr<BulkMerge> bulk;
    BRAID_ASSIGN(const std::uint64_t affected, rows_affected_by_schema(inputs_, merged));
    // A bulk merge reads the stored rows, with their stored ids.
    if (joined_.affected.empty() && (is_large_ || affected > context_.small.rows_max)) {
      BRAID_ASSIGN(bulk, BulkMerge::open(store_, inputs_, merged, conflicts, context_.progress));
    }
    Draft draft(store_, ours_.image, catalog->schema());
    MergedTables tables;
    // The commits do not show how wide the rows are.
    if (!is_large_ && joined_.affected.empty())
      draft.limit_memory(write::working_bytes(store_) / 3);
    auto planned = bulk ? bulk->plan(conflicts) : plan_in_memory(merged, tables, draft, conflicts);
    if (draft.is_full()) {
      is_large_ = true;
      return std::optional<ThreeWayResult>();
    }
    BRAID_ASSIGN(std::optional<Deadlock> deadlock, std::move(planned));
    if (deadlock) {
      if (deadlock->declaration != nullptr &&
          relaxed_names_.emplace(deadlock->declaration->name, deadlock->winner).second)
        return std::optional<ThreeWayResult>();
      const std::size_t slot = deadlock->table->slot().group;
      if (may_relax(deadlock->table->slot(), deadlock->winner) &&
          relaxed_.emplace(slot, deadlock->winner).second)
        return std::optional<ThreeWayResult>();
      conflicts.add(std::move(deadlock->conflict));
    }
    BRAID_TRY(describe_conflicts(store_, inputs_, bulk ? bulk->tables() : tables, conflicts));
    ThreeWayResult result;
    result.schema = schema::list_changes(ours_.image.schema(), catalog->schema());
    if (conflicts.are_all_resolved()) {
      result.commit =
          PlannedCommit{std::move(draft).finish(),
                        catalog == ours_.version().catalog ? nullptr : catalog, std::move(bulk)};
      if (!context_.is_replay) result.commit->joined = renamed_rows(tables);
    }
    result.combined = conflicts.take_combined();
    result.conflicts = std::move(conflicts).take();
    return std::optional(std::move(result));
  }

 private:
  /// With equal declarations there is nothing to relax: the resolutions contradict each other.
  static bool may_relax(const TypeSlot& slot, Side winner) {
    return slot.merged != slot.sides[winner] ||
           std::ranges::any_of(slot.properties, [&](const PropertySlot& property) {
             return property.merged != property.sides[winner];
           });
  }

  Result<std::optional<Deadlock>> plan_in_memory(const MergedSchema& merged, MergedTables& tables,
                                                 Draft& draft, Conflicts& conflicts) {
    BRAID_TRY(draft.adopt_schema());
    for (const TypeSlot& slot : merged.slots) {
      if (!slot.merged) continue;
      const schema::TypeRef type = type_for(draft.schema(), merged.slots, slot);
      const MergedTable& table = tables.try_emplace(type->id, slot, type, inputs_).first->second;
      BRAID_TRY(merge_rows(table, draft, conflicts));
    }
    BRAID_TRY(resolve_hidden_changes(inputs_, tables, draft, conflicts));
    return resolve_violations(draft, tables, conflicts);
  }

  /// Blame needs them to find the rows in the parent that has the earlier ids.
  std::vector<commit::JoinedRow> renamed_rows(const MergedTables& tables) const {
    std::set<commit::JoinedRow> rows;
    for (const commit::JoinedRow& row : joined_.renamed) {
      const auto is_its_type = [&](schema::TypeRef type) { return type && type->id == row.table; };
      for (const auto& [id, table] : tables) {
        if (std::ranges::any_of(table.slot().types, is_its_type))
          rows.insert({id, row.id, row.earlier_id, row.is_named});
      }
    }
    return {rows.begin(), rows.end()};
  }

  /// Returns their ids.
  Result<std::set<std::string>> merge_joined_rows(const MergedTable& table, Draft& draft,
                                                  Conflicts& conflicts) const {
    std::set<std::string> ids;
    for (const schema::TypeRef type : table.slot().types) {
      const auto found = type ? joined_.affected.find(type->id) : joined_.affected.end();
      if (found != joined_.affected.end()) ids.insert(found->second.begin(), found->second.end());
    }
    for (const std::string& id : ids) {
      BRAID_ASSIGN(BaseRow base, table.base_row(id));
      BRAID_ASSIGN(Sides<MaybeRow> rows, table.rows(id));
      BRAID_ASSIGN(Draft::Row* const row, draft.row(table.type()->id, id));
      BRAID_ASSIGN(row->after,
                   merge_row(table, id, std::move(rows), std::move(base.rivals), conflicts));
      BRAID_TRY(draft.hold(conflicts.take_new_bytes()));
    }
    return ids;
  }

  Status merge_rows(const MergedTable& table, Draft& draft, Conflicts& conflicts) {
    const Sides<schema::TypeRef>& types = table.slot().types;
    BRAID_ASSIGN(history::IdMerge ids, changes_.candidates(inputs_, kTheirs, types[kTheirs]));
    const bool is_rewritten = table.needs_rewrite();
    if (is_rewritten) {
      if (table.continues_ours()) draft.depend_on(table.type()->id);
      if (types[kOurs])
        BRAID_TRY(history::add_stored_ids(store_, ours_.image, types[kOurs]->id, 0, ids));
      if (types[kTheirs])
        BRAID_TRY(history::add_stored_ids(store_, theirs_.image, types[kTheirs]->id, 0, ids));
    }
    BRAID_ASSIGN(const std::set<std::string> joined, merge_joined_rows(table, draft, conflicts));
    for (;;) {
      BRAID_ASSIGN(const auto entry, ids.next());
      if (!entry) break;
      const std::string& id = entry->first;
      BRAID_TRY(store_.step_row());
      if (joined.contains(id)) continue;
      BRAID_ASSIGN(BaseRow base, table.base_row(id));
      Sides<MaybeRow> rows;
      rows[kBase] = std::move(base.row);
      BRAID_ASSIGN(rows[kTheirs], table.row(kTheirs, id, rows[kBase]));
      if (!is_rewritten && base.rivals.empty() && rows[kTheirs] == rows[kBase]) continue;
      std::optional<table::StoredRow> stored;
      if (types[kOurs]) {
        BRAID_ASSIGN(stored, ours_.image.row(types[kOurs]->id, id));
      }
      rows[kOurs] = table.project(kOurs, stored ? &stored->row : nullptr, rows[kBase]);
      if (!table.continues_ours()) stored.reset();
      BRAID_ASSIGN(MaybeRow merged,
                   merge_row(table, id, std::move(rows), std::move(base.rivals), conflicts));
      BRAID_TRY(draft.hold(conflicts.take_new_bytes() + (merged ? memory_of(*merged) : 0)));
      BRAID_ASSIGN(Draft::Row* const row, draft.enter(table.type()->id, id, std::move(stored)));
      row->after = std::move(merged);
    }
    return Unit{};
  }

  const history::Store& store_;
  const history::CommitView& ours_;
  const history::CommitView& theirs_;
  CommitInput our_input_;
  CommitInput their_input_;
  MergeInputs inputs_;
  JoinedInputs joined_;
  SideChanges changes_;
  bool is_large_;
  const PlanContext& context_;
  std::map<std::size_t, Side> relaxed_;
  RelaxedNames relaxed_names_;
};

}  // namespace

Result<ThreeWayResult> three_way(const history::Store& store, const BaseVersions& bases,
                                 const history::CommitView& ours, const history::CommitView& theirs,
                                 MergeStrategy strategy, const Resolutions& resolutions,
                                 const PlanContext& context) {
  bool is_large = false;
  for (const MergeInput* const base : bases) {
    for (const history::CommitView* const commit : base->commits()) {
      if (is_large) break;
      BRAID_ASSIGN(is_large,
                   history::WrittenRows::exceed(store, *commit, theirs, context.small.rows_max,
                                                context.small.bytes_max));
    }
  }
  if (is_large && context.lock != nullptr) context.lock->release();
  ThreeWay merge(store, bases, ours, theirs, is_large, context);
  BRAID_TRY(merge.prepare());
  for (;;) {  // each further round but one relaxes one more type or named constraint
    BRAID_ASSIGN(std::optional<ThreeWayResult> result,
                 merge.run(Conflicts(strategy, resolutions, context.is_replay)));
    BRAID_TRY(store.poll());
    if (result) return *std::move(result);
  }
}

}  // namespace braid::merge
