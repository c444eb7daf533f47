// SPDX-License-Identifier: Apache-2.0
#include "query/gds/node_ids.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "query/algorithms/subgraph.h"
#include "query/runtime/graph/integer_ids.h"

namespace braid::gds {
namespace {

Error not_a_node_id(const Datum& value) {
  return datum::wrong_type("the routine", "a Node or its id", value);
}

Error ambiguous_id(std::string_view first, std::string_view second, bool is_integer) {
  return datum::fault("SemanticError", "AmbiguousId",
                      fmt::format("the nodes {} and {} have the same id", first, second))
      .with("remedy", is_integer ? "leave one of them out, or use the procedures algo.*"
                                 : "begin the statement with CYPHER id=integer");
}

}  // namespace

NodeIds::NodeIds(runtime::Context& context, std::shared_ptr<const NodeSet> nodes)
    : context_(context), nodes_(std::move(nodes)) {
  runtime::GraphView& graph = context_.graph;
  for (const NodeSet::Table& table : nodes_->tables()) {
    const bool exists = table.id && graph.schema().node_type(*table.id) != nullptr;
    prefixes_.push_back(exists ? runtime::GraphView::element_id_prefix(graph.table(*table.id))
                               : table.prefix);
  }
}

std::size_t NodeIds::position_of(const NodeSet::Table& table) const {
  return static_cast<std::size_t>(&table - nodes_->tables().data());
}

const NodeSet::IntegerIds& NodeIds::integers() {
  if (integers_ == nullptr) integers_ = nodes_->integer_ids(prefixes_);
  return *integers_;
}

Error NodeIds::ambiguous(Vertex first, Vertex second) const {
  return ambiguous_id(element_id(first), element_id(second), context_.takes_integer_ids);
}

Status NodeIds::check_distinct() {
  if (is_checked_) return Unit{};
  const auto& tables = nodes_->tables();
  if (context_.takes_integer_ids ||
      std::ranges::any_of(tables, [](auto& each) { return !each.id; })) {
    const NodeSet::IntegerIds& ids = integers();
    const auto same = std::ranges::adjacent_find(
        ids.ascending, {}, [&ids](Vertex vertex) { return ids.of_vertex[vertex]; });
    if (same != ids.ascending.end()) return ambiguous(same[0], same[1]);
  }
  if (const auto& same = nodes_->same_ids(); same && !context_.takes_integer_ids)
    return ambiguous(same->source, same->target);
  is_checked_ = true;
  return Unit{};
}

Datum NodeIds::id(Vertex vertex) const {
  if (context_.takes_integer_ids || !nodes_->table_of(vertex).id)
    return Datum::integer(integers_->of_vertex[vertex]);
  return Datum::string(std::string(nodes_->id(vertex)));
}

std::string NodeIds::element_id(Vertex vertex) const {
  const NodeSet::Table& table = nodes_->table_of(vertex);
  if (!table.id) return std::to_string(nodes_->integer_ids(prefixes_)->of_vertex[vertex]);
  return prefixes_[position_of(table)] + std::string(nodes_->id(vertex));
}

Result<Vertex> NodeIds::vertex_of(const Datum& value) {
  if (value.is_null()) return kNoVertex;
  if (value.is(Type::node)) {
    const std::optional id = context_.graph.table_of(value.bits()).type().id;
    const auto table = std::ranges::find(nodes_->tables(), id, &NodeSet::Table::id);
    if (table == nodes_->tables().end()) return kNoVertex;
    return nodes_->find(*table, context_.graph.id(value.bits()).text());
  }
  std::vector<Vertex> found;
  if (value.is_number()) {
    // JavaScript's driver sends every plain number as a float.
    const double number = value.as_real();
    if (!value.is(Type::integer) && (std::trunc(number) != number || std::abs(number) > 0x1p53))
      return kNoVertex;
    const NodeSet::IntegerIds& ids = integers();
    const auto same = std::ranges::equal_range(
        ids.ascending, value.is(Type::integer) ? value.bits() : static_cast<std::int64_t>(number),
        {}, [&ids](Vertex vertex) { return ids.of_vertex[vertex]; });
    found.assign(same.begin(), same.end());
  } else if (value.is(Type::string)) {
    for (const NodeSet::Table& table : nodes_->tables()) {
      const std::string& prefix = prefixes_[position_of(table)];
      Vertex vertex = table.id ? nodes_->find(table, value.text()) : kNoVertex;
      if (vertex == kNoVertex && !prefix.empty() && value.text().starts_with(prefix))
        vertex = nodes_->find(table, value.text().substr(prefix.size()));
      if (vertex != kNoVertex) found.push_back(vertex);
    }
  } else {
    return not_a_node_id(value);
  }
  if (found.size() > 1) return ambiguous(found[0], found[1]);
  return found.empty() ? kNoVertex : found.front();
}

Result<Element> NodeIds::element(Vertex vertex) const {
  const NodeSet::Table& table = nodes_->table_of(vertex);
  runtime::GraphView& graph = context_.graph;
  if (!table.id || graph.schema().node_type(*table.id) == nullptr) return runtime::kNoElement;
  return algorithms::find_node(graph, graph.table(*table.id), nodes_->id(vertex));
}

Result<Element> node_with_id(runtime::GraphView& graph, const Datum& id) {
  if (!id.is_number() && !id.is(Type::string)) return not_a_node_id(id);
  std::vector<Element> found;
  for (std::size_t position = 0; position < graph.schema().node_types().size(); ++position) {
    if (id.is_number()) {
      BRAID_TRY(graph.integer_ids().find(position, id, found));
      continue;
    }
    runtime::TableReader& table = graph.table_at(position);
    const std::string prefix = runtime::GraphView::element_id_prefix(table);
    BRAID_ASSIGN(Element node, algorithms::find_node(graph, table, id.text()));
    if (node == runtime::kNoElement && !prefix.empty() && id.text().starts_with(prefix)) {
      BRAID_ASSIGN(node, algorithms::find_node(graph, table, id.text().substr(prefix.size())));
    }
    if (node != runtime::kNoElement) found.push_back(node);
  }
  if (found.size() < 2) return found.empty() ? runtime::kNoElement : found.front();
  return ambiguous_id(graph.element_id(found[0]).text(), graph.element_id(found[1]).text(),
                      id.is_number());
}

}  // namespace braid::gds
