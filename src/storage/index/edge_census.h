// SPDX-License-Identifier: Apache-2.0
// Counts the edges of a graph by their type and the labels of their ends, and the nodes at which
// edges of each type start. It follows changes as a RowCensus does, and keeps I10 (census.h).
// A changed edge costs the same at any node; a node that changes its labels costs its degree.
// Layer: index. Threads: immutable; any thread.
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/index/census.h"
#include "storage/index/topology.h"

namespace braid::index {

struct NameFilter {
  /// If it is empty, all names are included.
  std::set<std::string> included;
  std::set<std::string> excluded;

  bool admits(const std::vector<std::string>& names) const {
    const auto meets = [&names](const std::set<std::string>& set) {
      return std::ranges::any_of(names, [&set](const auto& name) { return set.contains(name); });
    };
    return (included.empty() || meets(included)) && !meets(excluded);
  }
};

/// The visible rows of all tables of an image.
struct CountedGraph {
  /// The position of a table in `rows`, and a row of it.
  using Place = std::pair<std::size_t, RowNumber>;

  /// In the order of the schema, with node types first.
  std::vector<table::NumberedRows::Pointer> rows;
  /// By edge type. Empty if the rows have the edits of a statement.
  std::vector<Topology::Pointer> topologies;
  /// The sources and targets of the edges that such a statement has appended.
  std::map<Place, std::array<RowNumber, 2>> appended_ends = {};
};

struct EdgeCensus {
  using Pointer = std::shared_ptr<const EdgeCensus>;
  /// A position in `names`.
  using NamesId = std::uint32_t;

  /// The nodes with an outgoing edge of one type.
  struct Starts {
    std::int64_t nodes = 0;
    /// Those that have more than one.
    std::int64_t with_several = 0;
    /// Their incoming edges of that type.
    std::int64_t incoming = 0;
  };
  /// The edges of one type at one node.
  struct Degree {
    NamesId type = 0;
    std::int64_t outgoing = 0;
    std::int64_t incoming = 0;
  };
  /// Ascending by type.
  using Degrees = std::vector<Degree>;

  /// An edge is *outgoing* only if `targets` admits the labels of its target. `earlier` may be any
  /// census with the same filter and schema, or null. Requires: if the graph has no topologies, its
  /// rows are edited copies of those of `earlier`.
  static Result<Pointer> of(const ShapeSource& source, const NameFilter& targets,
                            CountedGraph graph, const Pointer& earlier);

  /// Sets of labels, and edge types. Some may be out of use, or of rows that are hidden by now.
  std::vector<std::vector<std::string>> names;
  /// By the type, and the labels of the source and the target. It has all edges.
  std::map<std::array<NamesId, 3>, Population> connections;
  /// By the labels and the type.
  std::map<std::array<NamesId, 2>, Starts> starts;

  CountedGraph graph;
  /// By node type: the degrees of the nodes with many edges, from their first change on.
  std::vector<table::RowMap<std::shared_ptr<const Degrees>>> hubs;
  env::CacheCharge charge;
  /// How many steps from row to row it took to make it.
  std::uint64_t steps = 0;
};

}  // namespace braid::index
