// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/undirected_types.h"

#include "query/plan/names.h"
#include "storage/schema/load_declaration.h"

namespace braid::algorithms {

UndirectedTypes::UndirectedTypes(runtime::GraphView& view) : view_(view) {
  for (const schema::NamedDeclaration& each : view.schema().document().named) {
    if (each.is_plan() && each.is_edge && schema::is_undirected(view.schema(), each.labels.front()))
      names_.insert(each.labels.front());
  }
}

bool UndirectedTypes::has_type(const std::string& type) const {
  if (view_.schema().is_schemaless()) return names_.contains(type);
  const auto tables = algebra::edge_tables(view_.schema(), type);
  return !tables.empty() && names_.contains(algebra::declared_name(*tables.front()));
}

Result<bool> UndirectedTypes::has_edge(runtime::Element edge) const {
  BRAID_ASSIGN(const auto types, view_.labels(edge));
  return !types.empty() && names_.contains(types.front());
}

Result<std::vector<bool>> UndirectedTypes::flags_of(std::span<const runtime::Element> edges) const {
  std::vector<bool> flags(edges.size());
  for (std::size_t i = 0; i < edges.size(); ++i) {
    BRAID_TRY(view_.context().budget.step());
    BRAID_ASSIGN(const bool is_undirected, has_edge(edges[i]));
    flags[i] = is_undirected;
  }
  return flags;
}

}  // namespace braid::algorithms
