// SPDX-License-Identifier: Apache-2.0
// The nodes and edges that a call selects. Vertices are numbered in the order of their element ids,
// and arcs are sorted by target, so no result depends on how the rows are stored.
// Layer: algorithms. Threads: one.
#pragma once

#include <functional>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "query/algorithms/edge_list.h"
#include "query/algorithms/node_column.h"
#include "query/algorithms/options.h"
#include "query/algorithms/selected_tables.h"
#include "query/runtime/graph/edge_reader.h"

namespace braid::algorithms {

using runtime::Element;
class Dijkstra;
class UndirectedTypes;

/// Adds them to the read set. The node tables are in the order of their element ids.
Result<SelectedTables> read_tables(runtime::GraphView& view, const Options& options);
/// For a node of those tables.
Result<bool> is_selected(runtime::GraphView& view, const Options& options, Element element);
Result<double> weight_of(runtime::GraphView& view, Kind kind, const Options& options,
                         Element element);
/// With the statement's own changes. kNoElement if the table has no such node.
Result<Element> find_node(runtime::GraphView& view, runtime::TableReader& table,
                          std::string_view id);
/// Calls `use` with the position of each of these nodes or edges, and with its property.
Status read_property(runtime::GraphView& view, datum::Type type, std::span<const Element> elements,
                     std::string_view name,
                     const std::function<Status(std::size_t, const datum::Datum&)>& use);
/// The error for a value that NodeColumn::push_back() has refused.
Error not_numeric(std::string_view property, std::string_view element_id, const NodeColumn& column,
                  const datum::Datum& value);

struct SelectedEdges {
  /// By ascending source.
  std::vector<Edge> edges;
  /// One for each edge, if they were asked for.
  std::vector<Element> elements;
};

/// It includes the statement's own changes, and is valid until the next change.
class SelectedNodes {
 public:
  explicit SelectedNodes(runtime::GraphView& view);
  /// Selects by Options::labels. `tables` come from read_tables().
  Status read(const SelectedTables& tables, const Options& options);

  Vertex size() const { return static_cast<Vertex>(nodes_.size()); }
  const std::vector<Element>& elements() const { return nodes_; }
  // These return kNoVertex if the node is not selected.
  Vertex vertex_of(Element element) const;
  Vertex find(std::string_view element_id) const;

  /// The edges of Options::types between these nodes. `memory` grows by their size.
  Result<SelectedEdges> read_edges(const SelectedTables& tables, const Options& options,
                                   bool wants_elements, datum::Reservation& memory) const;

 private:
  Status add_nodes(runtime::TableReader& table, const Options& options);

  runtime::GraphView& view_;
  std::vector<Element> nodes_;
  /// By the position of the table and the row number.
  std::vector<std::vector<Vertex>> stored_vertices_;
  std::unordered_map<Element, Vertex> created_vertices_;
  datum::Reservation memory_;
};

/// The selection of a call, in the form that its algorithm needs. docs/user/queries/algorithms.md
/// says what each one makes of loops and parallel edges.
class Subgraph {
 public:
  /// Adds the tables to the statement's read set.
  static Result<std::unique_ptr<const Subgraph>> read(runtime::GraphView& view, Kind kind,
                                                      const Options& options, const Team& team);
  /// An empty subgraph.
  explicit Subgraph(runtime::GraphView& view);

  const SelectedNodes& nodes() const { return nodes_; }
  /// Options::direction, or `both` if that is not fixed and all edges are of undirected types.
  algebra::Direction direction() const { return direction_; }
  /// For PageRank, its arcs are reversed.
  const Digraph& digraph() const { return digraph_; }
  /// For each vertex that the search has reached, the lightest edge from its parent.
  /// Requires: Kind::shortest_path.
  void find_tree_edges(const Dijkstra& search, std::vector<Element>& out) const;

 private:
  Status read_directions(const UndirectedTypes& undirected);
  Status read_weights(Kind kind, const Options& options, datum::Reservation& memory);
  Status fold_edges(Kind kind, const Options& options, const Team& team);

  runtime::GraphView& view_;
  SelectedNodes nodes_;
  Digraph digraph_;
  // These are kept only if paths are wanted.
  SelectedEdges edges_;
  std::vector<double> weights_;
  /// Empty unless only some of the edges lead both ways.
  std::vector<bool> is_undirected_;
  algebra::Direction direction_ = algebra::Direction::outgoing;
  datum::Reservation edge_memory_;
  datum::Reservation memory_;
};

}  // namespace braid::algorithms
