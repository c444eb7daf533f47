// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/bound_draft.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/named_rules.h"
#include "storage/table/plan_binder.h"

namespace braid::merge {
namespace {

using table::PlanBinder;

/// A binder that knows the nodes of a draft. The draft must not change while it is used.
class BoundDraft final : public table::FinalRows {
 public:
  BoundDraft(Draft& draft, const schema::Bindings& plan)
      : draft_(draft), plan_(plan), binder_(plan, *this, draft.finders()) {
    for (const schema::NodeType& type : draft.schema().node_types()) {
      for (const auto& [id, row] : draft.rows(type.id)) {
        if (!row.after || !(row.is_suspect || row.is_changed())) continue;
        binder_.add_node(type, row.before && !row.is_suspect ? &row.before->row : nullptr,
                         *row.after);
      }
    }
  }

  PlanBinder& binder() { return binder_; }

  Result<MaybeRow> row(TableId table, const std::string& id) override {
    BRAID_ASSIGN(const bool exists, draft_.exists(table, id));
    return exists ? draft_.peek(table, id) : MaybeRow();
  }

  Result<std::vector<table::RowImage>> edges(TableId table, const std::string& node,
                                             state::Direction direction) override {
    const Draft::Rows& drafted = draft_.rows(table);
    const auto [by_node, is_new] = drafted_.try_emplace({table, direction});
    for (auto at = drafted.begin(); is_new && at != drafted.end(); ++at) {
      if (const MaybeRow& edge = at->second.after)
        by_node->second.emplace(node_at(*edge, direction), &*edge);
    }
    std::vector<table::RowImage> found;
    for (auto [at, end] = by_node->second.equal_range(node); at != end; ++at)
      found.push_back(*at->second);
    BRAID_ASSIGN(const std::vector<std::string> ids, draft_.stored_edges(table, node, direction));
    for (const std::string& id : ids) {
      if (drafted.contains(id)) continue;
      BRAID_ASSIGN(MaybeRow edge, draft_.peek(table, id));
      if (edge) found.push_back(*std::move(edge));
    }
    return found;
  }

  /// Calls `visit(link, is_added)` for the edges of foreign keys that the draft adds or removes.
  template <class Visit>
  Status for_each_written(const Visit& visit) {
    for (const schema::EdgeType& type : draft_.schema().edge_types()) {
      for (const auto& [id, row] : draft_.rows(type.id)) {
        std::vector<PlanBinder::Link> removed;
        std::vector<PlanBinder::Link> added;
        if (row.before) removed = PlanBinder::links_of(plan_, type, row.before->row);
        if (row.after) added = PlanBinder::links_of(plan_, type, *row.after);
        if (removed == added) continue;
        for (const PlanBinder::Link& link : removed) BRAID_TRY(visit(link, false));
        for (const PlanBinder::Link& link : added) BRAID_TRY(visit(link, true));
      }
    }
    return Unit{};
  }

  /// An edge of theirs may not hold for a node that the result has otherwise.
  Status compare_with_theirs(const MergedTable& nodes, const std::string& id) {
    if (!compared_.emplace(nodes.type()->id, id).second) return Unit{};
    BRAID_ASSIGN(const MaybeRow result, draft_.peek(nodes.type()->id, id));
    BRAID_ASSIGN(const Sides<MaybeRow> rows, nodes.rows(id));
    if (result)
      binder_.add_node(*nodes.type().record, rows[kTheirs] ? &*rows[kTheirs] : nullptr, *result);
    return draft_.store().step_row();
  }

  /// An edge that comes back may repeat one that the foreign key has given since, under another id.
  Status check_added(const PlanBinder::Link& link) {
    const schema::RecordType& type = *link.reference->owner->type;
    const auto drafted = draft_.rows(type.id).find(link.owner);
    const bool is_new = drafted != draft_.rows(type.id).end() &&
                        (!drafted->second.before || drafted->second.is_suspect);
    if (is_new || binder_.check_written(link, /*is_added=*/true)) return Unit{};
    BRAID_ASSIGN(const MaybeRow owner, draft_.peek(type.id, link.owner));
    if (owner) binder_.add_node(type, nullptr, *owner);
    return Unit{};
  }

  /// Returns whether it has changed the draft.
  Result<bool> derive_edges() {
    BRAID_ASSIGN(std::vector<PlanBinder::EdgeChange> changes, binder_.edge_changes());
    for (PlanBinder::EdgeChange& change : changes) {
      BRAID_ASSIGN(Draft::Row* const row, draft_.row(change.reference->table->id, change.id));
      row->after = std::move(change.edge);
    }
    return !changes.empty();
  }

  Status enter_suspects() {
    std::set<RowId> suspects;
    BRAID_ASSIGN(const auto repeated, binder_.repeated_keys());
    for (const PlanBinder::RepeatedKey& each : repeated) {
      for (const std::string& id : each.ids) suspects.emplace(each.kind->type->id, id);
    }
    BRAID_ASSIGN(const auto changes, binder_.edge_changes());
    for (const PlanBinder::EdgeChange& change : changes)
      suspects.emplace(change.reference->owner->type->id, change.owner);
    for (const auto& [table, id] : suspects) {
      BRAID_ASSIGN(Draft::Row* const row, draft_.row(table, id));
      row->is_suspect = true;
    }
    return Unit{};
  }

 private:
  Draft& draft_;
  const schema::Bindings& plan_;
  PlanBinder binder_;
  /// The edges of the draft, by the node at one end.
  std::map<std::pair<TableId, state::Direction>,
           std::multimap<std::string_view, const table::RowImage*>>
      drafted_;
  std::set<RowId> compared_;
};

Violation key_violation(const schema::Schema& schema, PlanBinder::RepeatedKey repeated) {
  const schema::NodeKind& kind = *repeated.kind;
  schema::NamedDeclaration columns;
  columns.labels = {kind.label};
  columns.properties = kind.key;
  Violation violation{Violation::Kind::kUnique,
                      "unique",
                      {kind.type, false},
                      repeated.ids.front(),
                      schema::members_of(columns, *kind.type)};
  violation.declaration = schema::find_plan(schema.document().named, false, kind.label);
  violation.message = fmt::format(R"({} "{}" and "{}" have the same key ({}))", kind.label,
                                  repeated.ids[0], repeated.ids[1], violation.property());
  violation.rows = std::move(repeated.ids);
  return violation;
}

}  // namespace

Status add_repeated_keys(Draft& draft, std::vector<Violation>& out) {
  const schema::Bindings* const plan = draft.plan();
  if (plan == nullptr) return Unit{};
  BRAID_ASSIGN(auto repeated, BoundDraft(draft, *plan).binder().repeated_keys());
  for (PlanBinder::RepeatedKey& each : repeated)
    out.push_back(key_violation(draft.schema(), std::move(each)));
  return Unit{};
}

bool lacks_bindings(const schema::Schema& side, const Draft& draft) {
  const schema::Bindings* const plan = draft.plan();
  if (plan == nullptr) return false;
  const schema::Bindings& own = side.bindings();
  const auto lacks_key = [&](const auto& entry) {
    const schema::NodeKind* const kind = own.find(entry.first);
    return !entry.second.key.empty() && (kind == nullptr || kind->key != entry.second.key);
  };
  return std::ranges::any_of(plan->kinds(), lacks_key) ||
         !std::ranges::all_of(plan->references(), [&](const auto& each) { return own.has(each); });
}

Status enter_unbound_rows(Draft& draft, const MergedTable& nodes, Side side, bool is_unbound,
                          history::IdMerge ids) {
  constexpr env::Cap kBatchRows{16'384, 2, env::Beyond::kSpills};
  const schema::Bindings* const plan = draft.plan();
  const schema::RecordType& type = *nodes.type().record;
  if (plan == nullptr || (!type.is_schemaless && plan->find(type.name) == nullptr)) return Unit{};
  std::optional<BoundDraft> batch;
  std::size_t count = 0;
  BRAID_TRY(visit_ids(draft.store(), ids, [&](const std::string& id) -> Status {
    BRAID_ASSIGN(const MaybeRow result, draft.peek(type.id, id));
    if (!result) return Unit{};
    BRAID_ASSIGN(const MaybeRow other,
                 is_unbound ? Result<MaybeRow>(MaybeRow()) : nodes.row(opposite(side), id, {}));
    if (!batch) batch.emplace(draft, *plan);
    batch->binder().add_node(type, other ? &*other : nullptr, *result);
    if (++count % kBatchRows() != 0) return Unit{};
    BRAID_TRY(batch->enter_suspects());
    batch.reset();
    return Unit{};
  }));
  return batch ? batch->enter_suspects() : Unit{};
}

Result<std::optional<Deadlock>> resolve_references(Draft& draft, const MergedTables& tables,
                                                   Conflicts& conflicts) {
  constexpr int kRoundsMax = 4;
  const schema::Bindings* const plan = draft.plan();
  if (plan == nullptr || plan->references().empty()) return std::optional<Deadlock>();
  for (int round = 0; round < kRoundsMax; ++round) {
    BoundDraft rows(draft, *plan);
    BRAID_TRY(rows.for_each_written([&](const PlanBinder::Link& link, bool) -> Status {
      BRAID_TRY(rows.compare_with_theirs(tables.at(link.reference->owner->type->id), link.owner));
      return rows.compare_with_theirs(tables.at(link.reference->target->type->id), link.target);
    }));
    BRAID_TRY(rows.for_each_written([&](const PlanBinder::Link& link, bool is_added) {
      return is_added ? rows.check_added(link) : Unit{};
    }));
    BRAID_ASSIGN(const bool has_changed, rows.derive_edges());
    if (!has_changed) return std::optional<Deadlock>();
    BRAID_ASSIGN(auto deadlock, resolve_violations(draft, tables, conflicts));
    if (deadlock || !conflicts.are_all_resolved()) return deadlock;
  }
  return Error(ErrorCode::constraint_violation,
               "the edges that the merged foreign keys give break a constraint")
      .with("constraint", "foreign_key")
      .with("remedy", "correct the foreign keys on one side, and merge again");
}

Status follow_references(Draft& draft) {
  const schema::Bindings* const plan = draft.plan();
  if (plan == nullptr) return Unit{};
  BoundDraft rows(draft, *plan);
  BRAID_TRY(rows.for_each_written([&](const PlanBinder::Link& link, bool is_added) {
    return rows.binder().check_written(link, is_added);
  }));
  BRAID_TRY(rows.derive_edges());
  return Unit{};
}

Status check_references(Draft& draft) {
  const schema::Bindings* const plan = draft.plan();
  if (plan == nullptr) return Unit{};
  BoundDraft rows(draft, *plan);
  BRAID_TRY(rows.for_each_written([&](const PlanBinder::Link& link, bool is_added) {
    return rows.binder().check_written(link, is_added);
  }));
  BRAID_ASSIGN(const auto missing, rows.binder().edge_changes());
  return missing.empty() ? Status(Unit{}) : table::edge_of_foreign_key(*missing.front().reference);
}

}  // namespace braid::merge
