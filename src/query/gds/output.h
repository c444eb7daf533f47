// SPDX-License-Identifier: Apache-2.0
// Writes results to the graph, as changes of the running statement. It reads only the nodes that it
// writes, and skips those that no longer exist.
// Layer: gds. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "query/gds/selection.h"

namespace braid::gds {

class Output {
 public:
  using Properties = std::vector<std::pair<std::string_view, Datum>>;

  /// Requires: the statement writes.
  Output(runtime::Context& context, const Selection& selection)
      : context_(context), selection_(selection) {}

  // In a typed graph, these fail with the declaration that the schema lacks.
  Status check_node_property(const std::string& name, std::string_view type) const;
  Status check_edge_type(const std::string& type,
                         const std::vector<std::pair<std::string, std::string>>& properties) const;

  /// `values` are those of the selected nodes. Returns how many it has set.
  Result<std::int64_t> set_property(const std::string& name, const NodeColumn& values,
                                    bool skips_equal = false);
  /// Between two selected nodes. Returns whether it has created the edge.
  Result<bool> create_edge(runtime::GraphWriter::NewRows& kind, Edge edge,
                           const Properties& properties);
  /// Warns of the skipped nodes.
  void finish();

 private:
  Status check_has_nodes() const;
  /// kNoElement if it no longer exists.
  Result<Element> node(Vertex vertex);

  runtime::Context& context_;
  const Selection& selection_;
  /// Unset until the node is looked up.
  std::vector<std::optional<Element>> nodes_;
  std::uint64_t skipped_ = 0;
};

}  // namespace braid::gds
