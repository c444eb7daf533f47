// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/bound_draft.h"

#include <algorithm>
#include <set>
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
      : draft_(draft), binder_(plan, *this, draft.finders()) {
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

  Status enter_suspects() {
    std::set<RowId> suspects;
    BRAID_ASSIGN(const auto repeated, binder_.repeated_keys());
    for (const PlanBinder::RepeatedKey& each : repeated) {
      for (const std::string& id : each.ids) suspects.emplace(each.kind->type->id, id);
    }
    for (const auto& [table, id] : suspects) {
      BRAID_ASSIGN(Draft::Row* const row, draft_.row(table, id));
      row->is_suspect = true;
    }
    return Unit{};
  }

 private:
  Draft& draft_;
  PlanBinder binder_;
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
    return entry.second.is_unique &&
           (kind == nullptr || !kind->is_unique || kind->key != entry.second.key);
  };
  return std::ranges::any_of(plan->kinds(), lacks_key);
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

}  // namespace braid::merge
