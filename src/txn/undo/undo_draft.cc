// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_draft.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/value/value_codec.h"
#include "storage/schema/named_syntax.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/row_hash.h"
#include "txn/merge/bound_draft.h"
#include "txn/merge/constraint_resolver.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/row_text.h"
#include "txn/write/working_memory.h"

namespace braid::merge::undo {
namespace {

using Kind = MergeConflict::Kind;
using CatalogPointer = std::shared_ptr<const schema::Catalog>;

/// One side for the resolution of a broken constraint. Its rows satisfy the constraints by
/// themselves, which the recomputed ones need not.
class UndoSide final : public MergeInput {
 public:
  UndoSide(Side side, Versions& versions, const Changes& changes, Position commit,
           Versions::View view, CatalogPointer catalog)
      : side_(side),
        versions_(versions),
        changes_(changes),
        commit_(commit),
        view_(std::move(view)),
        catalog_(std::move(catalog)) {}

  const CatalogPointer& catalog() const override { return catalog_; }

  Result<MaybeRow> row(TableId table, const std::string& id) const override {
    const RowKey key{table, id};
    BRAID_ASSIGN(MaybeRow stored, versions_.row(commit_, key));
    const auto changed = changes_.rows.find(key);
    if (side_ == kBase || changed == changes_.rows.end()) return stored;
    BRAID_ASSIGN(const MaybeRow result, changes_.result(versions_, key, side_));
    if (side_ == kTheirs) return stored && result ? stored : result;
    if (!stored || result) return stored;
    return MaybeRow(RowSteps(versions_, table, kOurs).kept(*std::move(stored)));
  }

  Result<std::vector<std::string>> edges_from(TableId table,
                                              const std::string& node) const override {
    std::vector<std::string> ids;
    if (Versions::type_in(view_->image.schema(), table)) {
      BRAID_ASSIGN(ids, CommitInput(*view_).edges_from(table, node));
    }
    for (std::string& id : ids) id = versions_.last_key({table, id}).id;
    if (side_ != kTheirs) return ids;
    for (auto at = changes_.rows.lower_bound({table, {}});
         at != changes_.rows.end() && at->first.table == table; ++at) {
      std::erase(ids, at->first.id);
      BRAID_ASSIGN(const MaybeRow edge, changes_.result(versions_, at->first, kTheirs));
      if (edge && edge->src == node) ids.push_back(edge->id);
    }
    return ids;
  }

  /// Conflicts name their rows from it, by the types of the head.
  std::vector<const history::CommitView*> commits() const override {
    const schema::Schema& own = view_->image.schema();
    const schema::Schema& head = versions_.head().image.schema();
    return {own.is_schemaless() || own.shares_types_with(head) ? view_.get() : &versions_.head()};
  }

 private:
  Side side_;
  Versions& versions_;
  const Changes& changes_;
  Position commit_;
  Versions::View view_;
  CatalogPointer catalog_;
};

bool changes_number(schema::TypeRef type, const Draft::Row& row) {
  if (!row.after || !row.is_changed()) return false;
  MaybeRow before = row.before ? MaybeRow(row.before->row) : MaybeRow();
  MaybeRow after = row.after;
  const RowCells cells(type, {&before, &after});
  for (std::size_t i = 0; i < after->values.size(); ++i) {
    if (may_be_additive(*type.record, after->values[i]) &&
        !(before && columnar::same_value(before->values[i], after->values[i])))
      return true;
  }
  return false;
}

class UndoDraft {
 public:
  UndoDraft(Versions& versions, const Changes& changes, const Landmarks& landmarks)
      : versions_(versions),
        store_(versions.graph().store()),
        head_(versions.head()),
        changes_(changes),
        landmarks_(landmarks) {}

  /// Nullopt if it must run again, without a constraint that the winning rows break.
  Result<std::optional<MergePlan>> run(Conflicts conflicts) {
    const CatalogPointer& own = head_.version().catalog;
    BRAID_ASSIGN(const CatalogPointer declared, resolve_declarations(conflicts));
    BRAID_ASSIGN(const Versions::View before, versions_.view(landmarks_.before));
    BRAID_ASSIGN(const Versions::View after, versions_.view(landmarks_.after));
    BRAID_ASSIGN(const Versions::View now, versions_.view(head_.branch.head->position));
    const UndoSide base(kBase, versions_, changes_, landmarks_.after, after, own);
    const UndoSide ours(kOurs, versions_, changes_, head_.branch.head->position, now, own);
    const UndoSide theirs(kTheirs, versions_, changes_, landmarks_.before, before, declared);
    const MergeInputs inputs{{&base}, &ours, &theirs};
    SideChanges side_changes(store_, *head_.root);
    const IdSupply supply{head_.root->catalogs->next_id(), head_.version().previous.get()};
    BRAID_ASSIGN(const MergedSchema merged,
                 merge_schemas(inputs, side_changes, {}, relaxed_, supply, conflicts));
    Draft draft(store_, head_.image, merged.catalog->schema());
    BRAID_TRY(draft.adopt_schema());
    MergedTables tables;
    for (const TypeSlot& slot : merged.slots) {
      const schema::TypeRef type = type_for(draft.schema(), merged.slots, slot);
      tables.try_emplace(type->id, slot, type, inputs);
    }
    BRAID_TRY(enter_rows(tables, draft, conflicts));
    BRAID_TRY(remove_unneeded_nodes(draft));
    BRAID_TRY(check_restored_keys(tables, draft));
    BRAID_ASSIGN(std::optional<Deadlock> deadlock, resolve_violations(draft, tables, conflicts));
    if (deadlock && deadlock->declaration != nullptr &&
        relaxed_.emplace(deadlock->declaration->name, deadlock->winner).second)
      return std::optional<MergePlan>();
    if (deadlock) conflicts.add(std::move(deadlock->conflict));
    BRAID_TRY(describe_conflicts(store_, inputs, tables, conflicts));
    MergePlan plan{{MergeResult::Outcome::kConflicts}, std::nullopt};
    plan.result.schema = schema::list_changes(head_.image.schema(), draft.schema());
    if (conflicts.are_all_resolved()) {
      std::map<RowKey, Patch> patches = remaining_patches(draft);
      std::vector<table::Mark> marks = mark_numbers(draft);
      BRAID_ASSIGN(FinishedRows rows, std::move(draft).finish());
      plan.commit = PlannedCommit{.rows = std::move(rows),
                                  .catalog = merged.catalog == own ? nullptr : merged.catalog,
                                  .marks = std::move(marks)};
      plan.result.outcome = MergeResult::Outcome::kMerged;
      plan.result.changes = plan.commit->rows.totals;
      if (!patches.empty()) {
        plan.commit->migration = patched_rows(
            store_, head_, std::exchange(plan.commit->rows.built.changes, {}), std::move(patches));
        BRAID_ASSIGN(FinishedRows counted, plan.commit->migration->count());
        plan.result.changes = std::move(counted.totals);
      }
    }
    std::move(conflicts).finish(plan.result);
    return std::optional(std::move(plan));
  }

 private:
  /// Enters the stored nodes that repeat a key which the undo returns to the plan.
  Status check_restored_keys(const MergedTables& tables, Draft& draft) const {
    if (!lacks_bindings(head_.image.schema(), draft)) return Unit{};
    for (const auto& [id, table] : tables) {
      if (table.type().is_edge) continue;
      history::IdMerge ids;
      BRAID_TRY(history::add_stored_ids(store_, head_.image, id, 0, ids));
      draft.depend_on(id);
      BRAID_TRY(enter_unbound_rows(draft, table, kOurs, /*is_unbound=*/true, std::move(ids)));
    }
    return Unit{};
  }

  /// Applies the patches of the rows that a resolution has entered, and returns the others.
  std::map<RowKey, Patch> remaining_patches(Draft& draft) const {
    std::map<RowKey, Patch> patches;
    for (const auto& [key, outcome] : changes_.rows) {
      if (!outcome.patch) continue;
      if (!draft.rows(key.table).contains(key.id)) {
        patches.emplace(key, *outcome.patch);
      } else if (MaybeRow& row = (*draft.row(key.table, key.id))->after) {
        row = outcome.patch->applied_to(versions_.type(key.table), *std::move(row));
      }
    }
    return patches;
  }

  Side resolve_declaration(const Sides<MaybeRow>& rows, Conflicts& conflicts) const {
    if (rows[kOurs] == rows[kTheirs]) return kOurs;
    MergeConflict conflict{.kind = Kind::kSchemaConflict,
                           .message = "later work changed a declaration of the undone work"};
    for (const auto& [side, text] :
         {std::pair(kBase, &conflict.base), std::pair(kTheirs, &conflict.theirs),
          std::pair(kOurs, &conflict.ours)}) {
      if (!rows[side]) continue;
      *text = rows[side]->values.front();
      conflict.type = schema::heading_of(versions_.declaration(*text));
      conflict.is_edge = versions_.declaration(*text).is_edge;
    }
    return winner_of(conflicts.report(std::move(conflict)));
  }

  /// The head's catalog with the recomputed named declarations.
  Result<CatalogPointer> resolve_declarations(Conflicts& conflicts) const {
    const CatalogPointer& own = head_.version().catalog;
    std::set<std::string> dropped;
    std::vector<schema::NamedDeclaration> added;
    for (const auto& [key, outcome] : changes_.rows) {
      if (key.table != kDeclarations) break;
      const MaybeRow& row = outcome.rows[resolve_declaration(outcome.rows, conflicts)];
      BRAID_ASSIGN(const MaybeRow present, versions_.row(head_.branch.head->position, key));
      if (row == present) continue;
      dropped.insert(key.id);
      if (row) added.push_back(versions_.declaration(row->values.front()));
    }
    if (dropped.empty()) return own;
    schema::NamedList all;
    for (const schema::NamedDeclaration& each : own->schema().document().named) {
      if (!dropped.contains(each.name)) all.push_back(each);
    }
    for (schema::NamedDeclaration& each : added) all.push_back(std::move(each));
    Result<schema::Catalog> made = own->with_named(all, head_.root->catalogs->next_id());
    if (made) return std::make_shared<const schema::Catalog>(*std::move(made));
    return Error(ErrorCode::unsupported,
                 "a restored declaration does not fit the schema (" + made.error().message() + ")");
  }

  Result<MaybeRow> resolve_row(const MergedTable& table, const std::string& id,
                               const RowOutcome& outcome, Conflicts& conflicts) const {
    Sides<MaybeRow> rows = outcome.rows;
    if (rows[kOurs] == rows[kTheirs] && (outcome.doubts.empty() || !rows[kOurs]))
      return std::move(rows[kOurs]);
    const auto report = [&, type = table.type_name(rows)](Kind kind, std::string property,
                                                          const char* message, const auto& value) {
      return conflicts.report({{},
                               kind,
                               type,
                               table.type().is_edge,
                               id,
                               std::move(property),
                               value(rows[kBase]),
                               value(rows[kOurs]),
                               value(rows[kTheirs]),
                               message + table.pair_note()},
                              table.type()->id);
    };
    if (!rows[kOurs] || !rows[kTheirs]) {
      const char* const message = rows[kOurs]
                                      ? "the undo deletes the row, and later work updated it"
                                      : "the undo restores the row against later work";
      const auto value = [&](const MaybeRow& row) { return table.row_value(row); };
      return std::move(rows[winner_of(report(Kind::kDeleteVsUpdate, {}, message, value))]);
    }
    const RowCells row(versions_.type(table.type()->id),
                       {&rows[kBase], &rows[kOurs], &rows[kTheirs]});
    const SchemalessColumns* const columns = row.columns();
    MaybeRow merged = rows[kOurs];
    for (const Cell& cell : row.cells()) {
      const bool is_same = same_cell(*rows[kOurs], *rows[kTheirs], cell);
      if (is_same && !outcome.doubts.contains(row.name(cell.front()))) continue;
      const std::size_t column = cell.front().property;
      const bool is_spread = columns != nullptr && !cell.front().is_endpoint();
      const std::optional<ConflictResolution> resolution = report(
          rows[kBase] ? Kind::kDivergentUpdate : Kind::kDivergentInsert,
          is_spread ? columns->cell_name(cell) : table.cell_name(cell),
          is_same ? "later work computed the value from one of the undone work"
                  : "later work set the value after the undone work",
          [&](const MaybeRow& version) {
            return is_spread ? columns->cell_value(version, cell) : table.cell_value(version, cell);
          });
      if (winner_of(resolution) == kTheirs) copy_cell(*rows[kTheirs], *merged, cell);
      if (!resolution || resolution->choice != ConflictResolution::Choice::kValue ||
          cell.size() > 1)
        continue;
      BRAID_ASSIGN(merged->values[column],
                   columns ? columns->resolved_value(column, resolution->value)
                           : resolution_value(*table.type().record, column, resolution->value));
    }
    row.restore(merged);
    return merged;
  }

  /// The text of a node may have changed while it lacked the label of an index.
  static Status follow_restored_labels(const MergedTable& table, Draft::Row& row) {
    const schema::NodeType* const node = table.type().node();
    if (node == nullptr || !row.before || !row.after ||
        table::embeds_of(*node, row.before->row) == table::embeds_of(*node, *row.after))
      return Unit{};
    BRAID_ASSIGN(const MaybeRow earlier, table.row(kTheirs, row.after->id, {}));
    const table::RowImage* const versions[] = {earlier ? &*earlier : nullptr, &row.before->row};
    table::follow_texts(*node, versions, *row.after);
    return Unit{};
  }

  Status enter_rows(const MergedTables& tables, Draft& draft, Conflicts& conflicts) const {
    for (const auto& [key, outcome] : changes_.rows) {
      if (key.table == kDeclarations || outcome.patch) continue;
      BRAID_ASSIGN(Draft::Row* const row, draft.row(key.table, key.id));
      BRAID_ASSIGN(row->after, resolve_row(tables.at(key.table), key.id, outcome, conflicts));
      BRAID_TRY(follow_restored_labels(tables.at(key.table), *row));
      BRAID_TRY(draft.hold(conflicts.take_new_bytes() + (row->after ? memory_of(*row->after) : 0)));
    }
    return Unit{};
  }

  Status remove_unneeded_nodes(Draft& draft) const {
    std::set<RowKey> unneeded = changes_.kept_for_edges;
    for (const schema::EdgeType& edges : draft.schema().edge_types()) {
      for (const auto& [end, id] : {std::pair(state::Direction::kOut, &table::RowImage::src),
                                    std::pair(state::Direction::kIn, &table::RowImage::dst)}) {
        const TableId nodes = end_table(draft.schema(), {&edges, true}, end);
        const Draft::Rows& drafted = draft.rows(edges.id);
        for (const RowKey& node : changes_.kept_for_edges) {
          if (node.table != nodes) continue;
          BRAID_ASSIGN(const auto stored, draft.stored_edges(edges.id, node.id, end));
          const auto is_drafted = [&](const std::string& edge) { return drafted.contains(edge); };
          if (!std::ranges::all_of(stored, is_drafted)) unneeded.erase(node);
        }
        for (auto at = drafted.begin(); !unneeded.empty() && at != drafted.end(); ++at) {
          if (at->second.after) unneeded.erase({nodes, *at->second.after.*id});
        }
      }
    }
    for (const RowKey& node : unneeded) {
      BRAID_ASSIGN(Draft::Row* const row, draft.row(node.table, node.id));
      row->after.reset();
    }
    return Unit{};
  }

  /// They keep a merge from summing this change and the same undo on another branch.
  std::vector<table::Mark> mark_numbers(Draft& draft) const {
    const std::uint64_t salt = table::content_hash_salt(store_.graph);
    table::MarkCollector marks;
    for (const auto& [key, outcome] : changes_.rows) {
      if (key.table == kDeclarations) continue;
      const Draft::Row row =
          outcome.patch ? Draft::Row{{}, outcome.patch->values} : draft.rows(key.table).at(key.id);
      if (!changes_number(versions_.type(key.table), row)) continue;
      std::set<std::string> items{table::replayed_item({landmarks_.named, true})};
      if (!landmarks_.named && !outcome.replays.empty()) items.clear();
      for (const table::Replay& replay : outcome.replays)
        items.insert(table::replayed_item(replay));
      table::Mark mark{table::MarkKind::kReplayed, key.table, table::row_mark_hash(salt, key.id)};
      for (const std::string& item : items) mark.detail += item;
      marks.add(std::move(mark));
    }
    return std::move(marks).take();
  }

  Versions& versions_;
  const history::Store& store_;
  const history::CommitView& head_;
  const Changes& changes_;
  const Landmarks& landmarks_;
  RelaxedNames relaxed_;
};

}  // namespace

Result<MergePlan> plan_changes(Versions& versions, const Changes& changes,
                               const Landmarks& landmarks, const Decisions& decisions) {
  const Resolutions none;
  UndoDraft draft(versions, changes, landmarks);
  for (;;) {  // each further round relaxes one more named constraint
    Conflicts conflicts(decisions.strategy,
                        decisions.resolutions != nullptr ? *decisions.resolutions : none, true);
    conflicts.limit_memory(write::working_bytes(versions.graph().store()));
    BRAID_ASSIGN(std::optional<MergePlan> plan, draft.run(std::move(conflicts)));
    if (plan) return *std::move(plan);
  }
}

}  // namespace braid::merge::undo
