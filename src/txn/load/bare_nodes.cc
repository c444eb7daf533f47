// SPDX-License-Identifier: Apache-2.0
#include "txn/load/bare_nodes.h"

#include <algorithm>
#include <set>
#include <string>

#include "storage/schema/load_declaration.h"
#include "storage/schema/schemaless.h"
#include "storage/table/marks.h"
#include "storage/table/row_fields.h"
#include "storage/table/row_hash.h"
#include "txn/load/edges_at.h"
#include "txn/load/supplied_values.h"

namespace braid::write {
namespace {

using RowKeys = std::set<std::pair<TableId, std::string>>;
constexpr std::uint64_t kEditBytes = 320;

table::RowWrite& add_edit(SourceEdits& edits, const schema::RecordType& type,
                          const std::string& id) {
  table::RowWrite& edit = edits.emplace_back();
  edit.type = &type;
  edit.id = id;
  return edit;
}

class DroppedRows {
 public:
  DroppedRows(const history::Store& store, const table::Image& source, std::uint64_t dropped,
              SupplyState& state)
      : store_(store),
        source_(source),
        dropped_(dropped),
        state_(state),
        salt_(table::content_hash_salt(store.graph)),
        plan_(source.schema(), schema::plan_of(source.schema())),
        memory_(store) {}

  Result<SourceEdits> run() && {
    for (const schema::TypeRef type : schema::types_of(source_.schema())) {
      BRAID_TRY(source_.scan(type->id, [&](const table::StoredRow& stored) {
        return release(*type.record, type.is_edge, stored.row);
      }));
    }
    for (const auto& [table, id] : unsupplied_) {
      BRAID_TRY(store_.poll());
      const schema::RecordType& type = *table::type_of(source_.schema(), table);
      BRAID_ASSIGN(const bool stays, is_needed(table, id));
      state_.claims[table].erase(table::row_mark_hash(salt_, id));
      table::RowWrite& edit = add_edit(edits_, type, id);
      BRAID_ASSIGN(auto stored, stays ? source_.row(table, id) : std::optional<table::StoredRow>());
      if (!stored) continue;
      edit.assigned = bare_values(type, std::move(stored->row));
      state_.claims[table][table::row_mark_hash(salt_, id)] = {};
    }
    return std::move(edits_);
  }

 private:
  Status release(const schema::RecordType& type, bool is_edge, const table::RowImage& row) {
    BRAID_TRY(store_.poll());
    const Suppliers& all = state_.suppliers;
    const std::uint64_t hash = table::row_mark_hash(salt_, row.id);
    const std::vector<RowKind> kinds = kinds_of(salt_, type, row);
    const SupplierIds* const claimed = find_claim(state_.claims, type.id, hash);
    if (claimed == nullptr && all.is_default_unsure(kinds)) return Unit{};
    SupplierIds others = claimed != nullptr ? *claimed : all.default_of(kinds);
    const bool is_bare = !is_edge && claimed != nullptr && others.empty();
    if ((std::erase(others, dropped_) == 0 && !is_bare) ||
        std::ranges::count(others, kUnknownSupplier) > 0 || (is_edge && owner_of(type, row)))
      return Unit{};
    BRAID_TRY(memory_.grow(kEditBytes + (2 * row.id.size())));
    std::erase_if(others, [&](std::uint64_t id) { return all.is_gone(id); });
    if (others.empty()) {
      unsupplied_.emplace(type.id, row.id);
    } else {
      keep_values_of(others, type, row);
      state_.claims[type.id][hash] = std::move(others);
    }
    return Unit{};
  }

  void keep_values_of(const SupplierIds& others, const schema::RecordType& type,
                      const table::RowImage& row) {
    RowSuppliers suppliers{.earlier = {&state_.suppliers.by_id.at(dropped_)}};
    for (const std::uint64_t id : others)
      suppliers.others.push_back(&state_.suppliers.by_id.at(id));
    const SuppliedValues values(salt_, source_.schema(), type, row, suppliers);
    if (values.dropped().empty()) return;
    table::RowWrite& edit = add_edit(edits_, type, row.id);
    if (type.is_schemaless) {
      values.add_kept(edit);
      return;
    }
    for (const std::string_view name : values.dropped())
      set_property(edit, std::string(name), Value());
  }

  /// The node whose foreign key has given the edge, if there is one.
  std::optional<std::pair<TableId, std::string>> owner_of(const schema::RecordType& type,
                                                          const table::RowImage& edge) const {
    for (const schema::Reference& each : plan_.references()) {
      if (each.table == &type && table::RowFields(type, edge).has_label(each.name))
        return std::pair(each.owner->type->id, each.is_reversed ? edge.dst : edge.src);
    }
    return std::nullopt;
  }

  /// Whether it is a node at which an edge stays.
  Result<bool> is_needed(TableId table, const std::string& id) const {
    bool has_edge = false;
    const auto check = [&](const schema::EdgeType& edges,
                           const table::AdjacentEdge& edge) -> Status {
      if (has_edge || unsupplied_.contains({edges.id, std::string(edge.id)})) return Unit{};
      BRAID_ASSIGN(const table::StoredRow stored, source_.read(edges.id, edge.pointer));
      const auto owner = owner_of(edges, stored.row);
      has_edge = !owner || !unsupplied_.contains(*owner);
      return Unit{};
    };
    BRAID_TRY(for_each_edge_at(source_, table, id, check));
    return has_edge;
  }

  const history::Store& store_;
  const table::Image& source_;
  std::uint64_t dropped_;
  SupplyState& state_;
  std::uint64_t salt_;
  const schema::Bindings plan_;
  history::Charge memory_;
  /// The rows that no other source supplies.
  RowKeys unsupplied_;
  SourceEdits edits_;
};

}  // namespace

std::vector<std::pair<std::size_t, Value>> bare_values(const schema::RecordType& type,
                                                       table::RowImage node) {
  if (type.is_schemaless) {
    return {{schema::kLabelsProperty, Value::List()},
            {schema::kPropertiesProperty, Value::Object()}};
  }
  std::vector<std::pair<std::size_t, Value>> values;
  for (std::size_t i = 0; i < node.values.size(); ++i) {
    // A default would otherwise disagree with the target's value.
    const schema::Property& property = type.properties[i];
    const bool stays = !property.type.nullable || !property.default_value.is_null();
    values.emplace_back(i, stays ? std::move(node.values[i]) : Value());
  }
  return values;
}

Result<SourceEdits> endpoints_of_load(const history::Store& store, const table::Image& source,
                                      const table::Image& before, const table::Image& after,
                                      SupplyState& state) {
  const std::uint64_t salt = table::content_hash_salt(store.graph);
  history::Charge memory(store);
  SourceEdits nodes;
  RowKeys added;
  const auto add = [&](TableId table, const std::string& id) -> Status {
    const schema::RecordType* const type = table::type_of(source.schema(), table);
    const schema::RecordType* const own = table::type_of(before.schema(), table);
    if (type == nullptr || own == nullptr || added.contains({table, id})) return Unit{};
    BRAID_ASSIGN(const auto present, source.find(table, id));
    BRAID_ASSIGN(auto stored, present ? std::optional<table::StoredRow>() : before.row(table, id));
    if (!stored) return Unit{};
    added.emplace(table, id);
    add_edit(nodes, *type, id).assigned =
        bare_values(*type, table::convert_row(std::move(stored->row), *own, *type));
    state.claims[table][table::row_mark_hash(salt, id)] = {};
    return memory.grow(kEditBytes + (2 * id.size()));
  };
  for (const schema::EdgeType& edges : after.schema().edge_types()) {
    const bool is_known = table::type_of(before.schema(), edges.id) != nullptr;
    BRAID_TRY(after.scan(edges.id, [&](const table::StoredRow& edge) -> Status {
      BRAID_TRY(store.poll());
      BRAID_ASSIGN(const auto earlier, is_known ? before.find(edges.id, edge.row.id)
                                                : std::optional<table::RowPointer>());
      if (earlier) return Unit{};
      BRAID_TRY(add(after.schema().from_type(edges).id, edge.row.src));
      return add(after.schema().to_type(edges).id, edge.row.dst);
    }));
  }
  return nodes;
}

Result<SourceEdits> rows_of_dropped(const history::Store& store, const table::Image& source,
                                    std::uint64_t dropped, SupplyState& state) {
  return DroppedRows(store, source, dropped, state).run();
}

}  // namespace braid::write
