// SPDX-License-Identifier: Apache-2.0
#include "query/gds/algorithm.h"

#include <algorithm>

#include <fmt/format.h>

namespace braid::gds {

std::vector<Vertex> PathTree::path_to(Vertex target) const {
  std::vector<Vertex> path = {target};
  while (parents[path.back()] != path.back()) path.push_back(parents[path.back()]);
  std::ranges::reverse(path);
  return path;
}

std::uint64_t Outcome::bytes() const {
  return values.bytes() + levels.bytes() + (pairs.capacity() * sizeof(algorithms::SimilarPair)) +
         (paths.parents.size() * 2 * (sizeof(Vertex) + sizeof(double)));
}

Result<Selection> read_selection(const Call& call, Config& config) {
  BRAID_ASSIGN(Projection::Pointer projection, call.projection());
  BRAID_TRY(call.routine.memory.grow(2 * sizeof(Vertex) * projection->nodes->size()));
  NodeIds& ids = call.session.ids_of(*projection);
  const Selection::Names labels = config.names("nodeLabels", {"*"});
  return Selection::of(std::move(projection), ids, labels,
                       config.names("relationshipTypes", {"*"}));
}

std::optional<std::string> read_weight(Config& config) {
  return config.text("relationshipWeightProperty");
}

Result<NodeColumn> read_numbers(const Selection& selection,
                                const std::optional<std::string>& name) {
  if (!name) return NodeColumn();
  BRAID_ASSIGN(NodeColumn column, selection.column(*name));
  if (!column.is_list()) return column;
  return datum::invalid_argument(
      fmt::format("the node property `{}` holds lists, but this option needs numbers", *name));
}

}  // namespace braid::gds
