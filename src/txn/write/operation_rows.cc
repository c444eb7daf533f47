// SPDX-License-Identifier: Apache-2.0
#include "txn/write/operation_rows.h"

#include <set>
#include <span>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/similar_name.h"
#include "base/util/utf8.h"
#include "base/value/document.h"
#include "base/value/number.h"
#include "storage/schema/schemaless.h"
#include "storage/table/schemaless_row.h"

namespace braid::write {
namespace {

template <class Declarations>
Error undeclared(std::string_view what, std::string_view name, const Declarations& declared) {
  const Error error(ErrorCode::type_error, fmt::format("the schema has no {} \"{}\"", what, name));
  return base::suggesting(error, name, declared,
                          [](const auto& item) { return std::string_view(item.name); });
}

Result<const schema::NodeType*> declared_node_type(const schema::Schema& schema,
                                                   const std::string& name) {
  if (const schema::NodeType* const type = schema.node_type(name)) return type;
  return undeclared("node type", name, schema.node_types()).with("type", name);
}

// Null if the node may have any type.
Result<const schema::NodeType*> stated_type(const schema::Schema& schema, const NodeId& node) {
  if (node.type.empty() || schema.is_schemaless())
    return static_cast<const schema::NodeType*>(nullptr);
  return declared_node_type(schema, node.type);
}

Status assign_typed(table::RowWrite& row, const PropertyValues& properties) {
  const schema::RecordType& type = *row.type;
  for (const auto& [name, value] : properties) {
    const auto property = type.property_index(name);
    if (!property)
      return undeclared(type.name + " property", name, type.properties)
          .with("type", type.name)
          .with("field", name);
    // The table layer reports a value that cannot be converted.
    row.assigned.emplace_back(
        *property, columnar::stored_as(value, type.properties[*property].type).value_or(value));
  }
  return Unit{};
}

Status assign_schemaless(table::RowWrite& row, Value labels, const PropertyValues& properties) {
  Value::Object object;
  for (const auto& [name, value] : properties) {
    auto document = columnar::canonical_document(value);
    if (!document) return document.error().with("field", name);
    object.names.push_back(name);
    object.values.push_back(*std::move(document));
  }
  row.assigned.emplace_back(schema::kLabelsProperty, std::move(labels));
  row.assigned.emplace_back(schema::kPropertiesProperty, std::move(object));
  return Unit{};
}

Result<table::RowWrite> row_with_id(const std::string& id) {
  if (base::utf8_end(id) != id.size())
    return Error(ErrorCode::bad_request, "the id is not UTF-8").with("field", "id");
  table::RowWrite row;
  if (!id.empty()) row.id = id;
  return row;
}

Result<const schema::EdgeType*> find_edge_table(const schema::Schema& schema, const AddEdge& edge,
                                                const NodeExists& exists) {
  if (edge.type.empty())
    return Error(ErrorCode::bad_request, "an edge needs a type").with("field", "type");
  BRAID_ASSIGN(const auto tables, edge_tables_between(schema, edge.type, edge.from, edge.to));
  if (tables.empty()) {
    return Error(ErrorCode::type_error,
                 fmt::format("{} does not join nodes of these types", edge.type))
        .with("type", edge.type);
  }
  const schema::EdgeType* found = nullptr;
  bool has_source = false;
  for (const schema::EdgeType* const table : tables) {
    BRAID_ASSIGN(const bool source_exists, exists(schema.from_type(*table).id, edge.from.id));
    if (!source_exists) continue;
    has_source = true;
    BRAID_ASSIGN(const bool target_exists, exists(schema.to_type(*table).id, edge.to.id));
    if (!target_exists) continue;
    if (found != nullptr)
      return ambiguous_node(found->from != table->from ? edge.from.id : edge.to.id);
    found = table;
  }
  if (found != nullptr) return found;
  return Error(ErrorCode::constraint_violation,
               fmt::format("the {} node \"{}\" of a {} edge does not exist",
                           has_source ? "target" : "source", has_source ? edge.to.id : edge.from.id,
                           edge.type))
      .with("type", edge.type)
      .with("constraint", "endpoint")
      .with("field", has_source ? "to" : "from")
      .with("remedy", "add the node before the edge");
}

}  // namespace

std::vector<const schema::RecordType*> all_tables(const schema::Schema& schema) {
  std::vector<const schema::RecordType*> tables;
  for (const schema::NodeType& type : schema.node_types()) tables.push_back(&type);
  for (const schema::EdgeType& type : schema.edge_types()) tables.push_back(&type);
  return tables;
}

Error at_row(const Error& error, std::size_t ordinal) {
  const bool is_located = error.detail("row") != nullptr || error.kind() == ErrorKind::kCorrupt;
  return is_located ? error : error.with("row", ordinal);
}

Error ambiguous_node(std::string_view id) {
  return Error(ErrorCode::bad_request, fmt::format("nodes of several types have the id \"{}\"", id))
      .with("id", std::string(id))
      .with("remedy", "give the node's type with its id");
}

Result<const schema::NodeType*> find_node_table(const schema::Schema& schema, const NodeId& node,
                                                const NodeExists& exists) {
  BRAID_ASSIGN(const schema::NodeType* const stated, stated_type(schema, node));
  const schema::NodeType* found = nullptr;
  for (const schema::NodeType& type : schema.node_types()) {
    if (stated != nullptr && stated != &type) continue;
    BRAID_ASSIGN(const bool has_node, exists(type.id, node.id));
    if (!has_node) continue;
    if (found != nullptr) return ambiguous_node(node.id);
    found = &type;
  }
  return found;
}

Result<std::vector<const schema::EdgeType*>> edge_tables_between(const schema::Schema& schema,
                                                                 std::string_view type,
                                                                 const NodeId& from,
                                                                 const NodeId& to) {
  std::span<const schema::EdgeType> candidates = schema.edge_types();
  if (!type.empty() && !schema.is_schemaless()) {
    const schema::EdgeType* const first = schema.edge_type(type);
    if (first == nullptr || first->name != type)
      return undeclared("edge type", type, schema.edge_types()).with("type", std::string(type));
    candidates = schema.tables_of(*first);
  }
  BRAID_ASSIGN(const schema::NodeType* const source, stated_type(schema, from));
  BRAID_ASSIGN(const schema::NodeType* const target, stated_type(schema, to));
  std::vector<const schema::EdgeType*> tables;
  for (const schema::EdgeType& table : candidates) {
    if (source != nullptr && source != &schema.from_type(table)) continue;
    if (target == nullptr || target == &schema.to_type(table)) tables.push_back(&table);
  }
  return tables;
}

Result<table::RowWrite> row_of(const schema::Schema& schema, const AddNode& node) {
  BRAID_ASSIGN(table::RowWrite row, row_with_id(node.id));
  if (schema.is_schemaless()) {
    const std::set<std::string> labels(node.labels.begin(), node.labels.end());
    row.type = &schema.node_types().front();
    BRAID_TRY(assign_schemaless(row, Value::List(labels.begin(), labels.end()), node.properties));
    return row;
  }
  if (node.labels.size() != 1) {
    return Error(ErrorCode::type_error, "a node of a typed graph needs exactly one label: its type")
        .with("field", "labels");
  }
  BRAID_ASSIGN(row.type, declared_node_type(schema, node.labels.front()));
  BRAID_TRY(assign_typed(row, node.properties));
  return row;
}

Result<table::RowWrite> row_of(const schema::Schema& schema, const AddEdge& edge,
                               const NodeExists& exists) {
  BRAID_ASSIGN(table::RowWrite row, row_with_id(edge.id));
  BRAID_ASSIGN(row.type, find_edge_table(schema, edge, exists));
  row.is_edge = true;
  row.src = edge.from.id;
  row.dst = edge.to.id;
  BRAID_TRY(schema.is_schemaless() ? assign_schemaless(row, edge.type, edge.properties)
                                   : assign_typed(row, edge.properties));
  return row;
}

Status merge_schemaless(table::RowWrite& row, const table::RowImage* stored) {
  table::RowImage merged;
  for (auto& [column, value] : row.assigned) merged.values.push_back(std::move(value));
  if (row.is_edge && stored != nullptr &&
      merged.values[schema::kTypeProperty] != stored->values[schema::kTypeProperty]) {
    return Error(ErrorCode::key_conflict,
                 fmt::format("the edge \"{}\" has another type", stored->id))
        .with("id", stored->id)
        .with("remedy", "remove the edge first, or use another id");
  }
  table::complete_schemaless_row(merged, stored);
  for (auto& [column, value] : row.assigned) value = std::move(merged.values[column]);
  return Unit{};
}

}  // namespace braid::write
