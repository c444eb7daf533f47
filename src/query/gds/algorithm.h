// SPDX-License-Identifier: Apache-2.0
// How an algorithm describes itself to the four modes (modes.cc).
// Layer: gds. Threads: the tables are immutable.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "query/algorithms/algorithms.h"
#include "query/algorithms/similarity.h"
#include "query/gds/call.h"
#include "query/gds/selection.h"

namespace braid::gds {

using algorithms::Digraph;
using algorithms::Team;

enum class Shape : std::uint8_t {
  values,  ///< one for each node
  pairs,
  paths,
};

/// Shortest paths from one source.
struct PathTree {
  /// The ends of the paths, nearest first.
  std::vector<Vertex> targets;
  /// The source is its own parent.
  std::vector<Vertex> parents;
  std::vector<double> costs;
  /// The weight of the edge from the parent. A difference of `costs` would be rounded.
  std::vector<double> steps;

  /// From the source to the target.
  std::vector<Vertex> path_to(Vertex target) const;
};

/// The result of an algorithm, in the member for its shape. Vertices are those of the Selection.
struct Outcome {
  /// A node without a value is left out.
  NodeColumn values = {};
  /// If it is not empty: the communities of all levels, which `mutate` and `write` then store.
  NodeColumn levels = {};
  std::vector<algorithms::SimilarPair> pairs = {};
  PathTree paths = {};
  /// The values of Algorithm::summary. They are computed only if a mode reports them.
  std::function<Value::Object(const Outcome&)> summarize = {};

  std::uint64_t bytes() const;
};

/// An algorithm with its options.
struct Plan {
  /// `memory` lasts until it returns.
  std::function<Result<Outcome>(const Team&, datum::Reservation& memory)> compute;
  /// For the schema of a typed graph: the type of the property that `write` sets.
  std::string_view stored_type = "F64?";
  /// If `write` sets this property, it skips the nodes that already have their value.
  std::optional<std::string> seed_property = {};
};

struct Algorithm {
  /// Without `gds.` and the mode.
  std::string_view name;
  Shape shape = Shape::values;
  /// What `stream` yields after `nodeId`, for Shape::values. A second field is Outcome::levels.
  Fields streamed;
  /// What the other modes yield, besides times and counts of writes.
  Fields summary;
  /// Reads the options, and leaves their problems in `config`. The selection outlives the plan.
  Result<Plan> (*plan)(Config& config, const Selection& selection) = nullptr;
};

std::vector<Algorithm> centrality_algorithms();
std::vector<Algorithm> community_algorithms();
std::vector<Algorithm> similarity_algorithms();
std::vector<Algorithm> path_algorithms();

/// Reads `nodeLabels` and `relationshipTypes`.
Result<Selection> read_selection(const Call& call, Config& config);
/// Reads `relationshipWeightProperty`.
std::optional<std::string> read_weight(Config& config);
/// The node property that an option names, which must hold single numbers. Empty without it.
Result<NodeColumn> read_numbers(const Selection& selection, const std::optional<std::string>& name);

}  // namespace braid::gds
