// SPDX-License-Identifier: Apache-2.0
// The nodes and edges that a call selects, as a Digraph. Vertices are numbered in the order of
// their element ids, and arcs are sorted by target, so no result depends on how the rows are
// stored. Layer: algorithms. Threads: one.
#pragma once

#include <memory>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "query/algorithms/digraph.h"
#include "query/algorithms/options.h"
#include "query/algorithms/selected_tables.h"
#include "query/runtime/graph/edge_reader.h"

namespace braid::algorithms {

using runtime::Element;

/// Adds them to the read set. The node tables are in the order of their element ids.
Result<SelectedTables> read_tables(runtime::GraphView& view, const Options& options);
/// For a node of those tables.
Result<bool> is_selected(runtime::GraphView& view, const Options& options, Element element);
Result<double> weight_of(runtime::GraphView& view, Kind kind, const Options& options,
                         Element element);

class Subgraph {
 public:
  /// Includes the statement's own changes, and adds the tables to its read set.
  ///
  /// For PageRank and Louvain, loops are kept and the weights of parallel edges are added. For the
  /// other kinds, loops are dropped and the lightest of parallel edges is kept.
  static Result<std::unique_ptr<const Subgraph>> read(runtime::GraphView& view, Kind kind,
                                                      const Options& options);
  /// An empty subgraph.
  Subgraph(runtime::GraphView& view, Kind kind, Options options);

  const Options& options() const { return options_; }
  const Digraph& digraph() const { return digraph_; }
  Element node(Vertex vertex) const { return nodes_[vertex]; }
  /// Requires: Kind::shortest_path, and that the arc exists.
  Element edge(Vertex from, Vertex to) const;
  // These return kNoVertex if the node is not selected.
  Vertex vertex_of(Element element) const;
  Vertex find(std::string_view element_id) const;

 private:
  struct Candidate {
    Vertex target = 0;
    double weight = 1;
    Element edge = runtime::kNoElement;
  };

  Status add_nodes(runtime::TableReader& table);
  Status add_edges(const std::vector<TableId>& tables);
  void add_arcs(std::vector<Candidate>& candidates);
  bool sums_weights() const { return kind_ == Kind::page_rank || kind_ == Kind::louvain; }

  runtime::GraphView& view_;
  Kind kind_;
  Options options_;
  Digraph digraph_;
  std::vector<Element> nodes_;
  /// One for each arc, if paths are wanted.
  std::vector<Element> edges_;
  /// By the position of the table and the row number.
  std::vector<std::vector<Vertex>> stored_vertices_;
  std::unordered_map<Element, Vertex> created_vertices_;
  datum::Reservation node_memory_;
  datum::Reservation edge_memory_;
};

}  // namespace braid::algorithms
