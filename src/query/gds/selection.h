// SPDX-License-Identifier: Apache-2.0
// The part of a projection that a call selects by labels and types. Its nodes are numbered from 0
// again, in their order. These numbers are the vertices of an algorithm.
// Layer: gds. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/gds/node_ids.h"

namespace braid::gds {

/// How an algorithm reads the edges.
struct Traversal {
  enum class Weights : std::uint8_t {
    positive,      ///< any other is an error
    not_negative,  ///< any other is an error
    clamped,       ///< a negative one counts as 0, and a missing one is an error
    lenient,       ///< both count as 0
  };

  /// For the directed types.
  algebra::Direction direction = algebra::Direction::outgoing;
  algorithms::Folding folding = {};
  std::optional<std::string> weight = {};
  Weights weights = Weights::not_negative;
  /// If set, only heavier edges count, each with the weight 1.
  std::optional<double> threshold = {};
};

class Selection {
 public:
  using Names = std::vector<std::string>;

  /// "*" stands for all labels or types. `type_error` for one that the projection does not have.
  static Result<Selection> of(Projection::Pointer projection, NodeIds& ids, const Names& labels,
                              const Names& types);

  const Projection& projection() const { return *projection_; }
  const Projection::Pointer& shared_projection() const { return projection_; }
  NodeIds& ids() const { return *ids_; }
  const Names& labels() const { return labels_; }
  const Names& types() const { return types_; }
  const EdgeSet& edges(const std::string& type) const { return *projection_->edges.at(type); }
  bool is_undirected() const;

  Vertex size() const { return static_cast<Vertex>(projected_.size()); }
  /// The vertex in the projection of each selected node.
  const std::vector<Vertex>& projected() const { return projected_; }
  /// The reverse, with kNoVertex for the other nodes.
  const std::vector<Vertex>& selected() const { return selected_; }
  std::string element_id(Vertex vertex) const { return ids_->element_id(projected_[vertex]); }
  /// Of a node or its id. `type_error` {option} unless it is selected.
  Result<Vertex> vertex_of(const Datum& node, std::string_view option) const;

  /// `type_error` if the projection has no such property.
  Result<const NodeProperty*> property(const std::string& name) const;
  /// Its values for the selected nodes.
  Result<NodeColumn> column(const std::string& name) const;
  /// `type_error` unless every selected type has it.
  Status check_edge_property(const std::string& name) const;
  Result<algorithms::Digraph> fold(const Traversal& traversal, const algorithms::Team& team,
                                   datum::Reservation& memory) const;

 private:
  Selection(Projection::Pointer projection, NodeIds& ids)
      : projection_(std::move(projection)), ids_(&ids) {}
  /// Appends the edges between selected nodes, with their weights.
  Status copy_edges(const EdgeSet& set, const Traversal& traversal, std::vector<Edge>& edges,
                    std::vector<double>& weights) const;

  Projection::Pointer projection_;
  NodeIds* ids_;
  Names labels_;
  Names types_;
  std::vector<Vertex> projected_;
  std::vector<Vertex> selected_;
};

Error unknown_part_among(std::string_view kind, std::string_view name,
                         const std::vector<std::string>& known);
/// The `type_error` for a name that is not among the keys of a map.
template <class Known>
Error unknown_part(std::string_view kind, std::string_view name, const Known& known) {
  std::vector<std::string> names;
  for (const auto& entry : known) names.push_back(entry.first);
  return unknown_part_among(kind, name, names);
}

}  // namespace braid::gds
