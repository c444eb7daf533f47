// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/three_way.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "storage/table/schemaless_row.h"
#include "txn/history/diff.h"
#include "txn/merge/bound_draft.h"
#include "txn/merge/bulk_merge.h"
#include "txn/merge/carried_footprints.h"
#include "txn/merge/constraint_resolver.h"
#include "txn/merge/hidden_changes.h"
#include "txn/merge/identity_joins.h"
#include "txn/merge/lost_references.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/refreshed_references.h"
#include "txn/merge/replacements.h"
#include "txn/merge/restored_edges.h"
#include "txn/merge/row_merge.h"
#include "txn/merge/row_sight.h"
#include "txn/merge/row_text.h"
#include "txn/merge/stale_commits.h"
#include "txn/merge/touched_rows.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

/// By the name or the column of the property.
std::map<std::string, Value> numbers_in(const schema::RecordType& type,
                                        const table::RowImage& row) {
  const Value::Object* const fields =
      type.is_schemaless ? &table::schemaless_properties(row) : nullptr;
  const std::vector<Value>& values = fields != nullptr ? fields->values : row.values;
  std::map<std::string, Value> numbers;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (may_be_additive(type, values[i]))
      numbers[fields != nullptr ? fields->names[i] : type.properties[i].name] = values[i];
  }
  return numbers;
}

class ThreeWay {
 public:
  ThreeWay(const ThreeWaySides& sides, const PlanContext& context)
      : store_(sides.changes.store()),
        ours_(*sides.inputs.ours->commits().front()),
        theirs_(*sides.inputs.theirs->commits().front()),
        given_(sides.inputs),
        inputs_(sides.inputs),
        joined_(sides.joined != nullptr && !sides.joined->affected().empty() ? sides.joined
                                                                             : nullptr),
        correction_(sides.correction),
        changes_(sides.changes),
        history_(sides.history),
        is_large_(sides.history.is_large),
        context_(context),
        sight_(store_, inputs_) {}

  /// `denied` if the proposer's side changes a hidden row, or if a revert reaches one.
  Status check_proposer() const {
    if (!sight_.is_restricted()) return Unit{};
    BRAID_TRY(sight_.check_proposal());
    if (correction_ != nullptr) {
      for (const auto& [table, id] : correction_->rows) BRAID_TRY(sight_.require(table, id));
    }
    return Unit{};
  }

  /// Nullopt if it must run again, with relaxed constraints or as a bulk merge.
  Result<std::optional<ThreeWayResult>> run(Conflicts conflicts, const Decisions& decisions) {
    // Their schema may be one that a dry run has not committed.
    const IdSupply supply{
        std::max(ours_.root->catalogs->next_id(), theirs_.version().catalog->next_id()),
        ours_.version().previous.get()};
    inputs_ = given_;
    BRAID_ASSIGN(const MergedSchema merged,
                 merge_schemas(inputs_, changes_, relaxed_, relaxed_names_, supply, conflicts));
    const MergedTables unjoined = tables_of_result(merged, given_);
    const CorrectedSides sides{given_, unjoined, history_, changes_};
    std::optional<IdentityJoins> joins;
    if (!history_.replay && !decisions.is_refresh)
      BRAID_TRY(joins.emplace(sides, joined_, conflicts).run());
    BRAID_TRY(adopt_joins(joins ? &*joins : nullptr));
    return merge_tables(merged, tables_of_result(merged, inputs_), joins ? &*joins : nullptr,
                        conflicts, decisions);
  }

 private:
  /// `joins` may be null.
  Status adopt_joins(const IdentityJoins* joins) {
    affected_.clear();
    renamed_.clear();
    if (joins != nullptr) {
      inputs_ = joins->inputs();
      affected_ = joins->affected();
      renamed_ = joins->joined();
    }
    if (joined_ != nullptr) {
      for (const auto& [table, ids] : joined_->affected())
        affected_[table].insert(ids.begin(), ids.end());
      renamed_.insert(joined_->renamed().begin(), joined_->renamed().end());
    }
    for (const auto& [table, ids] : affected_) {
      for (const std::string& id : ids) BRAID_TRY(sight_.require(table, id));
    }
    return Unit{};
  }

  Result<std::optional<ThreeWayResult>> merge_tables(const MergedSchema& merged,
                                                     const MergedTables& tables,
                                                     const IdentityJoins* joins,
                                                     Conflicts& conflicts,
                                                     const Decisions& decisions) {
    const std::shared_ptr<const schema::Catalog>& catalog = merged.catalog;
    const CorrectedSides sides{inputs_, tables, history_, changes_,
                               joins != nullptr ? &joins->survivors() : nullptr};
    history::Charge fact_memory(store_);
    BRAID_ASSIGN(inputs_.facts, find_row_facts(sides, fact_memory));
    if (decisions.is_repeatable && history_.is_merge())
      BRAID_TRY(check_untouched(sides, catalog->schema()));
    Outcome outcome;
    std::optional<RefreshedReferences> references;
    if (decisions.is_refresh)
      BRAID_TRY(references.emplace(sides, catalog->schema(), conflicts).decide());
    const Resolve resolve = [&](Draft& rows) -> Result<std::optional<Deadlock>> {
      if (joins != nullptr) BRAID_TRY(joins->resolve_ambiguous(sides, rows));
      return apply_rules(sides, references ? &*references : nullptr, rows, conflicts, outcome);
    };
    std::shared_ptr<BulkMerge> bulk;
    BRAID_ASSIGN(const std::uint64_t affected, rows_affected_by_schema(inputs_, merged));
    // A bulk merge reads the stored rows, with their stored ids.
    if (affected_.empty() && (is_large_ || affected > context_.small.rows_max)) {
      BRAID_ASSIGN(bulk, BulkMerge::open(store_, inputs_, merged, conflicts, context_.progress));
    }
    Draft draft(store_, ours_.image, catalog->schema());
    // The commits do not show how wide the rows are.
    if (!is_large_ && affected_.empty()) draft.limit_memory(write::working_bytes(store_) / 3);
    auto planned = bulk ? bulk->plan(conflicts, resolve)
                        : plan_in_memory(merged, tables, draft, conflicts, resolve);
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
    result.is_clean = conflicts.empty() && outcome.is_plain && affected_.empty();
    for (const auto& [id, table] : tables) {
      if (const schema::TypeRef type = table.slot().types[kTheirs])
        result.their_tables[type->id] = id;
      if (history_.replay) BRAID_TRY(add_changed_numbers(table, bulk ? nullptr : &draft, result));
    }
    if (conflicts.are_all_resolved()) {
      BRAID_ASSIGN(FinishedRows rows, finish_rows(tables, bulk.get(), draft));
      rows.built.footprint.add({{}, {}, std::move(outcome.predicates)});
      if (joins != nullptr && !joins->joined().empty())
        outcome.marks.push_back({table::MarkKind::kJoined});
      result.plan.result.schema = schema::list_changes(ours_.image.schema(), catalog->schema());
      result.plan.commit =
          PlannedCommit{.rows = std::move(rows),
                        .catalog = catalog == ours_.version().catalog ? nullptr : catalog,
                        .bulk = std::move(bulk),
                        .joined = renamed_rows(tables),
                        .marks = std::move(outcome.marks)};
    }
    BRAID_TRY(report(std::move(conflicts), tables, result.plan.result));
    return std::optional(std::move(result));
  }

  using Resolve = std::function<Result<std::optional<Deadlock>>(Draft&)>;
  /// What the commit needs besides the rows.
  struct Outcome {
    std::vector<table::Mark> marks;
    std::vector<table::Predicate> predicates;
    /// No edge was chosen over an equal one.
    bool is_plain = true;
  };

  /// Applies all rules that concern more than one row, in a draft that has the merged rows.
  /// `references` is null unless it is a refresh.
  Result<std::optional<Deadlock>> apply_rules(const CorrectedSides& sides,
                                              RefreshedReferences* references, Draft& draft,
                                              Conflicts& conflicts, Outcome& out) const {
    Disputes disputes(sides, draft, conflicts);
    if (correction_ != nullptr && correction_->apply)
      BRAID_TRY(correction_->apply(sides, !affected_.empty(), draft, conflicts));
    if (!history_.replay) BRAID_TRY(resolve_hidden_changes(sides, draft, conflicts));
    BRAID_TRY(resolve_clashes(sides, draft, conflicts));
    if (references != nullptr) BRAID_TRY(references->apply(draft));
    if (references == nullptr && !conflicts.empty())
      BRAID_TRY(drop_edges_of_lost_values(sides, sight_, draft));
    if (history_.is_merge()) BRAID_TRY(resolve_replacements(disputes));
    std::set<RowId> kept_nodes;
    LostWrites lost;
    for (bool has_changed = true; has_changed;) {
      BRAID_ASSIGN(auto deadlock, resolve_violations(draft, sides.tables, conflicts));
      if (deadlock) return deadlock;
      // The edges that a revert deletes with a node are the undone work.
      const bool may_restore =
          conflicts.may_keep_node() && !(history_.replay && history_.replay->is_revert);
      BRAID_ASSIGN(has_changed, may_restore ? restore_edges(sides, references, draft, kept_nodes)
                                            : Result<bool>(false));
      if (!has_changed && may_restore && references != nullptr) {
        BRAID_ASSIGN(has_changed, references->keep_columns(draft));
      }
      if (has_changed || !history_.is_merge() || !conflicts.are_all_resolved()) continue;
      BRAID_ASSIGN(has_changed, resolve_stale_commits(disputes, lost));
    }
    out.marks = std::move(disputes).take_marks();
    out.is_plain = out.marks.empty();
    // Only a plan that will be committed has a lock.
    if (history_.replay || context_.lock == nullptr || !conflicts.are_all_resolved())
      return std::optional<Deadlock>();
    BRAID_ASSIGN(std::vector<table::Mark> footprints, carried_footprints(sides, draft));
    std::ranges::move(footprints, std::back_inserter(out.marks));
    BRAID_ASSIGN(out.predicates, predicates_of_source(sides));
    return std::optional<Deadlock>();
  }

  /// `bulk` is null for a merge in `draft`. A proposer's update gets the totals of visible rows.
  Result<FinishedRows> finish_rows(const MergedTables& tables, BulkMerge* bulk,
                                   Draft& draft) const {
    const auto row_of = [&](TableId table, const std::string& id) -> Result<MaybeRow> {
      const Draft::Rows& rows = bulk != nullptr ? bulk->repairs(table) : draft.rows(table);
      if (const auto found = rows.find(id); found != rows.end()) return found->second.after;
      return bulk != nullptr ? bulk->rows().row(table, id) : tables.at(table).row(kOurs, id, {});
    };
    BRAID_TRY(sight_.check_result(draft.schema(), tables, row_of));
    if (!sight_.is_restricted() || !store_.proposer.is_ours) return std::move(draft).finish();
    BRAID_ASSIGN(std::vector<TypeChange> totals, sight_.visible_totals(tables, row_of));
    BRAID_ASSIGN(FinishedRows rows, std::move(draft).finish());
    rows.totals = std::move(totals);
    return rows;
  }

  Status report(Conflicts&& conflicts, const MergedTables& tables, MergeResult& result) const {
    const std::map<std::size_t, TableId> tables_of_conflicts = conflicts.tables();
    std::move(conflicts).finish(result);
    return sight_.check_conflicts(result, tables, tables_of_conflicts);
  }

  /// With equal declarations there is nothing to relax: the resolutions contradict each other.
  static bool may_relax(const TypeSlot& slot, Side winner) {
    return slot.merged != slot.sides[winner] ||
           std::ranges::any_of(slot.properties, [&](const PropertySlot& property) {
             return property.merged != property.sides[winner];
           });
  }

  Result<std::optional<Deadlock>> plan_in_memory(const MergedSchema& merged,
                                                 const MergedTables& tables, Draft& draft,
                                                 Conflicts& conflicts, const Resolve& resolve) {
    BRAID_TRY(draft.adopt_schema());
    for (const TypeSlot& slot : merged.slots) {
      if (!slot.merged) continue;
      const TableId table = type_for(draft.schema(), merged.slots, slot)->id;
      BRAID_TRY(merge_rows(tables.at(table), draft, conflicts));
    }
    const bool is_unbound = lacks_bindings(inputs_.ours->schema(), draft);
    for (const auto& [id, table] : tables) {
      if (!is_unbound || table.type().is_edge) continue;
      BRAID_ASSIGN(auto ids, changes_.candidates(inputs_, kOurs, table.slot().types[kOurs]));
      BRAID_TRY(enter_unbound_rows(draft, table, kOurs, is_unbound, std::move(ids)));
    }
    return resolve(draft);
  }

  /// `draft` is null for a bulk merge, whose rows are not read here.
  Status add_changed_numbers(const MergedTable& table, Draft* draft, ThreeWayResult& result) {
    const schema::RecordType& type = *table.type().record;
    if (draft == nullptr) {
      if (!has_additive_rule(type)) return Unit{};
      BRAID_ASSIGN(auto ids, changes_.candidates(inputs_, kTheirs, table.slot().types[kTheirs]));
      BRAID_ASSIGN(const auto first, ids.next());
      if (first) result.changed_numbers.emplace_back(type.id, "");
      return Unit{};
    }
    for (const auto& [id, row] : draft->rows(type.id)) {
      if (!row.after) continue;
      const auto numbers = numbers_in(type, *row.after);
      if (row.before ? numbers != numbers_in(type, row.before->row) : !numbers.empty())
        result.changed_numbers.emplace_back(type.id, id);
    }
    return Unit{};
  }

  /// Blame needs them to find the rows in the parent that has the earlier ids.
  std::vector<commit::JoinedRow> renamed_rows(const MergedTables& tables) const {
    std::set<commit::JoinedRow> rows;
    for (const commit::JoinedRow& row : renamed_) {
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
      const auto found = type ? affected_.find(type->id) : affected_.end();
      if (found != affected_.end()) ids.insert(found->second.begin(), found->second.end());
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
        BRAID_ASSIGN(stored, table.stored_row(ours_.image, id));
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
  const MergeInputs given_;
  /// The same after join_identities().
  MergeInputs inputs_;
  /// Null if it has renamed no row.
  const JoinedInputs* joined_;
  /// The rows that either kind of join concerns, as JoinedInputs has them.
  std::map<TableId, std::set<std::string>> affected_;
  std::set<commit::JoinedRow> renamed_;
  const RowCorrection* correction_;
  SideChanges& changes_;
  const SideHistory& history_;
  bool is_large_;
  const PlanContext& context_;
  const RowSight sight_;
  std::map<std::size_t, Side> relaxed_;
  RelaxedNames relaxed_names_;
};

}  // namespace

Result<ThreeWayResult> three_way(const ThreeWaySides& sides, const Decisions& decisions,
                                 const PlanContext& context) {
  const Resolutions none;
  const Resolutions& resolutions = decisions.resolutions != nullptr ? *decisions.resolutions : none;
  ThreeWay merge(sides, context);
  BRAID_TRY(merge.check_proposer());
  for (;;) {  // each further round but one relaxes one more type or named constraint
    Conflicts conflicts(decisions.strategy, resolutions, sides.history.replay.has_value());
    conflicts.limit_memory(write::working_bytes(sides.changes.store()));
    if (decisions.keeps_both) conflicts.keep_both();
    BRAID_ASSIGN(std::optional<ThreeWayResult> result, merge.run(std::move(conflicts), decisions));
    BRAID_TRY(sides.changes.store().poll());
    if (result) return *std::move(result);
  }
}

}  // namespace braid::merge
