// SPDX-License-Identifier: Apache-2.0
#include "query/gds/selection.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/similar_name.h"
#include "query/algorithms/options.h"

namespace braid::gds {
namespace {

template <class Known>
Result<Selection::Names> resolve_names(const Selection::Names& given, const Known& known,
                                       std::string_view kind) {
  std::set<std::string> names;
  for (const std::string& name : std::set(given.begin(), given.end())) {
    if (name == "*") {
      for (const auto& entry : known) names.insert(entry.first);
    } else if (known.contains(name)) {
      names.insert(name);
    } else {
      return unknown_part(kind, name, known);
    }
  }
  return Selection::Names(names.begin(), names.end());
}

/// Nothing if the algorithm cannot use it.
std::optional<double> usable_weight(double weight, Traversal::Weights rule) {
  using enum Traversal::Weights;
  if (weight > 0 && weight <= algorithms::kWeightMax) return weight;
  const bool counts_as_zero = (weight == 0 && rule != positive) ||
                              (weight < 0 && rule >= clamped) ||
                              (std::isnan(weight) && rule == lenient);
  return counts_as_zero ? std::optional(0.0) : std::nullopt;
}

}  // namespace

Error unknown_part_among(std::string_view kind, std::string_view name,
                         const std::vector<std::string>& known) {
  constexpr std::size_t kListedMax = 20;
  const auto listed = std::span(known).first(std::min(known.size(), kListedMax));
  std::string remedy = base::did_you_mean(name, known, std::identity{});
  if (remedy.empty()) {
    remedy = "project at least one row that has it";
    if (!known.empty()) remedy += fmt::format(", or use one of: {}", fmt::join(listed, ", "));
  }
  return datum::invalid_argument(fmt::format("the projection has no {} `{}`", kind, name))
      .with("remedy", remedy);
}

Result<Selection> Selection::of(Projection::Pointer projection, NodeIds& ids, const Names& labels,
                                const Names& types) {
  Selection out(std::move(projection), ids);
  const NodeSet& nodes = *out.projection_->nodes;
  BRAID_ASSIGN(out.labels_, resolve_names(labels, nodes.labels, "label"));
  BRAID_ASSIGN(out.types_, resolve_names(types, out.projection_->edges, "relationship type"));
  out.selected_.assign(nodes.size(), kNoVertex);
  for (const std::string& label : out.labels_) {
    for (const Vertex member : nodes.labels.at(label)) out.selected_[member] = 0;
  }
  for (Vertex vertex = 0; vertex < nodes.size(); ++vertex) {
    if (out.selected_[vertex] == kNoVertex) continue;
    out.selected_[vertex] = out.size();
    out.projected_.push_back(vertex);
  }
  return out;
}

bool Selection::is_undirected() const {
  return std::ranges::all_of(types_,
                             [this](const auto& type) { return edges(type).is_undirected; });
}

Result<Vertex> Selection::vertex_of(const Datum& node, std::string_view option) const {
  BRAID_ASSIGN(const Vertex vertex, ids_->vertex_of(node));
  if (vertex != kNoVertex && selected_[vertex] != kNoVertex) return selected_[vertex];
  return datum::invalid_argument(
             fmt::format("`{}` is missing, or names a node that is not in the projection `{}` "
                         "or lacks the selected labels",
                         option, projection_->name))
      .with("option", std::string(option));
}

Result<const NodeProperty*> Selection::property(const std::string& name) const {
  const auto found = projection_->properties.find(name);
  if (found != projection_->properties.end()) return &found->second;
  return unknown_part("node property", name, projection_->properties);
}

Result<NodeColumn> Selection::column(const std::string& name) const {
  BRAID_ASSIGN(const NodeProperty* const found, property(name));
  return found->values->gather(projected_);
}

Status Selection::check_edge_property(const std::string& name) const {
  for (const std::string& type : types_) {
    const EdgeSet& set = edges(type);
    if (set.properties.contains(name) || set.edges.empty()) continue;
    return unknown_part(fmt::format("`{}` relationships with the property", type), name,
                        set.properties);
  }
  return Unit{};
}

Status Selection::copy_edges(const EdgeSet& set, const Traversal& traversal,
                             std::vector<Edge>& edges, std::vector<double>& weights) const {
  const std::vector<double>* const values =
      traversal.weight ? &set.properties.at(*traversal.weight) : nullptr;
  edges.reserve(set.edges.size());
  for (std::size_t i = 0; i < set.edges.size(); ++i) {
    const Edge edge{selected_[set.edges[i].source], selected_[set.edges[i].target]};
    if (edge.source == kNoVertex || edge.target == kNoVertex) continue;
    const double stored = values == nullptr ? 1 : (*values)[i];
    if (traversal.threshold && (std::isnan(stored) ? 0 : stored) <= *traversal.threshold) continue;
    edges.push_back(edge);
    if (values == nullptr || traversal.threshold) continue;
    if (const auto weight = usable_weight(stored, traversal.weights)) {
      weights.push_back(*weight);
      continue;
    }
    return datum::invalid_argument(fmt::format(
        "the weight `{}` of the edge from `{}` to `{}` {}", *traversal.weight,
        element_id(edge.source), element_id(edge.target),
        std::isnan(stored)
            ? "is missing; project it with a defaultValue or with coalesce()"
            : fmt::format("is {}, which this algorithm cannot use; leave such edges out", stored)));
  }
  return Unit{};
}

Result<algorithms::Digraph> Selection::fold(const Traversal& traversal,
                                            const algorithms::Team& team,
                                            datum::Reservation& memory) const {
  if (traversal.weight) BRAID_TRY(check_edge_property(*traversal.weight));
  datum::Reservation working(team.budget());
  std::vector<std::pair<std::vector<Edge>, std::vector<double>>> copies(types_.size());
  std::vector<algorithms::EdgeList> lists;
  for (std::size_t i = 0; i < types_.size(); ++i) {
    BRAID_TRY(team.budget().poll());
    const EdgeSet& set = edges(types_[i]);
    if (set.edges.empty()) continue;
    lists.push_back(
        {set.edges, {}, set.is_undirected ? algebra::Direction::both : traversal.direction});
    if (!traversal.weight && size() == selected_.size()) continue;
    BRAID_TRY(working.grow(set.edges.size() * (sizeof(Edge) + (2 * sizeof(double)))));
    auto& [own, weights] = copies[i];
    BRAID_TRY(copy_edges(set, traversal, own, weights));
    lists.back().edges = own;
    lists.back().weights = weights;
  }
  return algorithms::fold(size(), lists, traversal.folding, team, memory);
}

}  // namespace braid::gds
