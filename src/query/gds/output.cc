// SPDX-License-Identifier: Apache-2.0
#include "query/gds/output.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/references.h"
#include "base/util/warnings.h"
#include "query/datum/compare.h"
#include "query/plan/names.h"
#include "query/runtime/stages/type_keeper.h"

namespace braid::gds {
namespace {

Error undeclared(const std::string& problem, const std::string& declaration) {
  return Error(ErrorCode::type_error, problem)
      .with("declaration", declaration)
      .with("remedy", "add that declaration to the schema with \"<@schema apply>\""_refs);
}

}  // namespace

Status Output::check_has_nodes() const {
  const auto& tables = selection_.projection().nodes->tables();
  if (std::ranges::all_of(tables, [](const auto& table) { return table.id.has_value(); }))
    return Unit{};
  return Error(ErrorCode::bad_request,
               "the projection has integers that are the ids of no nodes, so it cannot be written")
      .with("remedy", "project the nodes themselves, or use the mode `stream`");
}

Status Output::check_node_property(const std::string& name, std::string_view type) const {
  BRAID_TRY(check_has_nodes());
  const schema::Schema& schema = context_.graph.schema();
  const std::vector<Vertex>& selected = selection_.projected();
  for (const NodeSet::Table& table : selection_.projection().nodes->tables()) {
    const schema::NodeType* const declared = schema.node_type(*table.id);
    const auto first = std::ranges::lower_bound(selected, table.begin);
    if (first == selected.end() || *first >= table.end || declared == nullptr ||
        declared->is_schemaless || declared->property(name) != nullptr)
      continue;
    return undeclared(fmt::format("the node type {} has no property `{}`", declared->name, name),
                      fmt::format("{}: {}", name, type))
        .with("type", declared->name)
        .with("field", name);
  }
  return Unit{};
}

Status Output::check_edge_type(
    const std::string& type,
    const std::vector<std::pair<std::string, std::string>>& properties) const {
  BRAID_TRY(check_has_nodes());
  const schema::Schema& schema = context_.graph.schema();
  if (schema.is_schemaless()) return Unit{};
  const auto tables = algebra::edge_tables(schema, type);
  std::vector<std::string> declarations;
  for (const auto& [name, stored_type] : properties) {
    declarations.push_back(fmt::format("{}: {}", name, stored_type));
    for (const schema::EdgeType* const table : tables) {
      if (table->property(name) != nullptr) continue;
      return undeclared(fmt::format("the edge type {} has no property `{}`", type, name),
                        declarations.back());
    }
  }
  if (!tables.empty() || selection_.size() == 0) return Unit{};
  const NodeSet::Table& first = selection_.projection().nodes->table_of(selection_.projected()[0]);
  const schema::NodeType* const end = schema.node_type(*first.id);
  return undeclared(
      fmt::format("the schema has no edge type `{}`", type),
      fmt::format("edge {0}: {1} -> {1} {{ {2} }}", type, end != nullptr ? end->name : "Node",
                  fmt::join(declarations, ", ")));
}

Result<Element> Output::node(Vertex vertex) {
  nodes_.resize(selection_.size());
  if (nodes_[vertex]) return *nodes_[vertex];
  BRAID_ASSIGN(const Element found, selection_.ids().element(selection_.projected()[vertex]));
  if (found == runtime::kNoElement) ++skipped_;
  nodes_[vertex] = found;
  return found;
}

Result<std::int64_t> Output::set_property(const std::string& name, const NodeColumn& values,
                                          bool skips_equal) {
  runtime::GraphWriter::PropertyName property{name};
  std::int64_t count = 0;
  for (Vertex vertex = 0; vertex < values.size(); ++vertex) {
    BRAID_TRY(context_.budget.step());
    if (!values.has(vertex)) continue;
    BRAID_ASSIGN(const Element element, node(vertex));
    if (element == runtime::kNoElement) continue;
    Datum value = values.at(vertex);
    if (skips_equal) {
      BRAID_ASSIGN(const Datum stored, context_.graph.property(element, name));
      if (std::is_eq(datum::order(stored, value))) continue;
    }
    BRAID_TRY(value.charge(context_.budget));
    BRAID_TRY(
        runtime::TypeKeeper::of(context_).set_property({}, element, property, std::move(value)));
    ++count;
  }
  return count;
}

Result<bool> Output::create_edge(runtime::GraphWriter::NewRows& kind, Edge edge,
                                 const Properties& properties) {
  BRAID_ASSIGN(const Element source, node(edge.source));
  BRAID_ASSIGN(const Element target, node(edge.target));
  if (source == runtime::kNoElement || target == runtime::kNoElement) return false;
  BRAID_ASSIGN(const Element created, context_.writer->create_edge(kind, source, target));
  for (const auto& [name, value] : properties) {
    runtime::GraphWriter::PropertyName property{name};
    BRAID_TRY(value.charge(context_.budget));
    BRAID_TRY(runtime::TypeKeeper::of(context_).set_property({}, created, property, value));
  }
  return true;
}

void Output::finish() {
  if (skipped_ == 0) return;
  context_.warnings.push_back(
      base::note("deleted_nodes", fmt::format("nothing was written for {} of the nodes of the "
                                              "projection `{}`, which the graph no longer "
                                              "has; project the graph again",
                                              skipped_, selection_.projection().name)));
}

}  // namespace braid::gds
