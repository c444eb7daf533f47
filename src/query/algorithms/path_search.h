// SPDX-License-Identifier: Apache-2.0
// Dijkstra's search to one target. It reads only the edges of the nodes that are no farther than
// the target, and keeps them for later searches. Of equally short paths, it returns the one that
// shortest_paths() does.
// Layer: algorithms. Threads: one.
#pragma once

#include <memory>
#include <optional>

#include "query/algorithms/options.h"
#include "query/runtime/graph/graph_view.h"

namespace braid::algorithms {

class PathSearch {
 public:
  struct Found {
    double distance = 0;
    datum::Datum path;
  };

  /// It is valid until the statement changes the graph. Adds the tables to the read set.
  static Result<std::unique_ptr<PathSearch>> open(runtime::GraphView& view, Options options);
  virtual ~PathSearch() = default;

  /// kNoElement unless a selected node has this element id.
  virtual Result<runtime::Element> node_with_id(std::string_view element_id) = 0;
  /// Continues the last search if that had the same source.
  virtual Result<std::optional<Found>> find(runtime::Element source, runtime::Element target) = 0;
};

}  // namespace braid::algorithms
