// SPDX-License-Identifier: Apache-2.0
#include "txn/write/operation_list.h"

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/schema/schemaless.h"
#include "txn/write/operation_rows.h"

namespace braid::write {
namespace {

class OperationApplier {
 public:
  OperationApplier(const table::Image& image, table::MutationBuilder& builder)
      : image_(image), schema_(image.schema()), builder_(builder) {}

  Status apply(const GraphOperation& operation, std::size_t ordinal, const Ulid& fresh_id) {
    const NodeExists exists = [this](TableId table, std::string_view id) {
      return has_row(table, id);
    };
    const auto add = [&](Result<table::RowWrite> row) -> Status {
      if (!row) return row.error();
      row->ordinal = ordinal;
      row->fresh_id = fresh_id.to_string();
      return upsert(*row);
    };
    if (const auto* const node = std::get_if<AddNode>(&operation))
      return add(row_of(schema_, *node));
    if (const auto* const edge = std::get_if<AddEdge>(&operation))
      return add(row_of(schema_, *edge, exists));
    if (const auto* const removal = std::get_if<RemoveNode>(&operation)) {
      BRAID_ASSIGN(const auto* const type, find_node_table(schema_, removal->node, exists));
      return type == nullptr ? Status(Unit{}) : builder_.remove(type->id, removal->node.id);
    }
    if (const auto* const removal = std::get_if<RemoveEdge>(&operation))
      return remove_edges(*removal);
    return clear();
  }

 private:
  Result<bool> has_row(TableId table, std::string_view id) {
    const auto& pending = builder_.pending(table);
    if (const auto found = pending.find(id); found != pending.end())
      return found->second.has_value();
    builder_.read_key(table, id);
    BRAID_ASSIGN(const auto pointer, image_.find(table, id));
    return pointer.has_value();
  }

  Result<std::optional<table::RowImage>> current_row(TableId table, std::string_view id) {
    const auto& pending = builder_.pending(table);
    if (const auto found = pending.find(id); found != pending.end()) return found->second;
    builder_.read_key(table, id);
    BRAID_ASSIGN(auto stored, image_.row(table, id));
    return stored ? std::optional(std::move(stored->row)) : std::nullopt;
  }

  Status upsert(table::RowWrite& row) {
    if (row.id) {
      BRAID_ASSIGN(const auto stored, current_row(row.type->id, *row.id));
      if (stored) return update(row, *stored);
    }
    if (schema_.is_schemaless()) BRAID_TRY(merge_schemaless(row, nullptr));
    BRAID_TRY(builder_.insert(row));
    if (!row.is_edge) return Unit{};
    BRAID_ASSIGN(std::string id, table::id_of(row));
    added_edges_[{row.type->id, row.src, row.dst}].push_back(std::move(id));
    return Unit{};
  }

  Status update(table::RowWrite& row, const table::RowImage& stored) {
    if (row.src != stored.src || row.dst != stored.dst) return table::other_ends(row, stored);
    if (!schema_.is_schemaless()) return builder_.update(row.type->id, stored.id, row.assigned);
    const std::vector<std::string> named =
        row.assigned[schema::kPropertiesProperty].second.as<Value::Object>()->names;
    BRAID_TRY(merge_schemaless(row, &stored));
    return builder_.update(row.type->id, stored.id, row.assigned, &named);
  }

  // The ids of all edges that match, and possibly of others.
  Result<std::vector<std::string>> candidates(TableId table, const RemoveEdge& removal) {
    if (!removal.id.empty()) return std::vector{removal.id};
    std::vector<std::string> ids = added_edges_[{table, removal.from.id, removal.to.id}];
    builder_.read_edges(table, removal.from.id, state::Direction::kOut);
    const auto collect = [&](const table::AdjacentEdge& edge) -> Status {
      if (edge.other.empty() || edge.other == removal.to.id) ids.emplace_back(edge.id);
      return Unit{};
    };
    BRAID_TRY(image_.edges(table, removal.from.id, state::Direction::kOut, collect));
    return ids;
  }

  bool matches(const RemoveEdge& removal, const table::RowImage& edge) const {
    if (!removal.from.id.empty() && removal.from.id != edge.src) return false;
    if (!removal.to.id.empty() && removal.to.id != edge.dst) return false;
    return !schema_.is_schemaless() || removal.type.empty() ||
           edge.values[schema::kTypeProperty] == Value(removal.type);
  }

  Status remove_edges(const RemoveEdge& removal) {
    if (removal.id.empty() && (removal.from.id.empty() || removal.to.id.empty()))
      return Error(ErrorCode::bad_request, "RemoveEdge needs an id, or both endpoints");
    BRAID_ASSIGN(const auto tables,
                 edge_tables_between(schema_, removal.type, removal.from, removal.to));
    const schema::EdgeType* first = nullptr;
    for (const schema::EdgeType* const table : tables) {
      BRAID_ASSIGN(const std::vector<std::string> ids, candidates(table->id, removal));
      for (const std::string& id : ids) {
        BRAID_ASSIGN(const auto edge, current_row(table->id, id));
        if (!edge || !matches(removal, *edge)) continue;
        if (first == nullptr) first = table;
        if (!removal.from.id.empty() && first->from != table->from)
          return ambiguous_node(edge->src);
        if (!removal.to.id.empty() && first->to != table->to) return ambiguous_node(edge->dst);
        BRAID_TRY(builder_.remove(table->id, id));
      }
    }
    return Unit{};
  }

  Status clear() {
    for (const schema::RecordType* const type : all_tables(schema_)) builder_.read_table(type->id);
    for (const schema::NodeType& type : schema_.node_types()) {
      std::vector<std::string> ids;
      for (const auto& [id, row] : builder_.pending(type.id)) ids.push_back(id);
      BRAID_TRY(image_.scan(type.id, [&](const table::StoredRow& stored) -> Status {
        ids.push_back(stored.row.id);
        return Unit{};
      }));
      BRAID_TRY(builder_.remove_all(type.id, ids));  // and their edges
    }
    return Unit{};
  }

  const table::Image& image_;
  const schema::Schema& schema_;
  table::MutationBuilder& builder_;
  /// By table, source and target.
  std::map<std::tuple<TableId, std::string, std::string>, std::vector<std::string>> added_edges_;
};

}  // namespace

Status apply_in_order(std::span<const GraphOperation> operations, std::span<const Ulid> fresh_ids,
                      const table::Image& image, table::MutationBuilder& builder) {
  OperationApplier applier(image, builder);
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Status applied = applier.apply(operations[i], i, fresh_ids[i]);
    if (!applied) return at_row(applied.error(), i);
  }
  return Unit{};
}

}  // namespace braid::write
