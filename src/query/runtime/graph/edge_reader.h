// SPDX-License-Identifier: Apache-2.0
// Finds the edges of a node in some edge tables: by single lookups at first, and through the
// topology of a table once that pays off (table_reader.h).
// Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "query/plan/relation.h"
#include "query/runtime/graph/adjacency_lists.h"
#include "query/runtime/graph/graph_view.h"
#include "query/runtime/schemaless/lazy_view.h"

namespace braid::runtime {

struct Hop {
  Element node = kNoElement;
  Element edge = kNoElement;
};

/// Builds it if necessary, and numbers the edge table and both of its ends.
Result<std::shared_ptr<const index::Topology>> topology_of(GraphView& graph, TableReader& edges);

class EdgeReader {
 public:
  /// `types` and `far_labels` restrict the edges of a schemaless graph, and outlive the reader.
  EdgeReader(GraphView& graph, std::span<const TableId> tables, algebra::Direction direction,
             std::span<const std::string> types, const algebra::LabelTest* far_labels = nullptr);

  /// Announces that the edges of so many nodes are about to be read, and how many edges the
  /// plan expects in all.
  Status expect(std::size_t nodes, double estimated_edges);
  /// Names the nodes of the following append() calls, so that their edges can be downloaded
  /// together. The column must stay until the next call.
  void expect(const Column* nodes) { expected_ = nodes; }
  /// Appends the edges of `node`; only those that lead to `end`, unless that is kNoElement. Those
  /// between two nodes cost no more than the smaller degree.
  Status append(Element node, Element end, std::vector<Hop>& out);

  /// Empty if append() has more to do than to copy from these. `is_reversed`: from the other ends.
  /// They record no reads, and show the snapshot with its hidden edges.
  AdjacencyLists lists(bool is_reversed = false) const;
  // These two require that lists() has returned some.
  /// Whether the lists may have edges that are hidden, or that the statement has deleted.
  bool has_dropped() const;
  /// Whether, apart from those, the lists of these nodes are still what append() finds.
  bool lists_all_edges_of(std::span<const Element> nodes);

 private:
  struct Route {
    TableReader* edges = nullptr;
    TableReader* near = nullptr;
    TableReader* far = nullptr;
    state::Direction direction = state::Direction::kOut;
    /// The route in the other direction returns the loops.
    bool skips_loops = false;
    std::shared_ptr<const index::Topology> topology = {};
    LookupMeter meter = {};
    /// For Selected::types and Selected::all.
    std::array<LazyView<index::Topology>, 2> selections = {};
    /// How many of the created edges `linked_` has.
    std::size_t created = 0;
  };
  /// Which restrictions the edges of a topology are known to meet.
  enum class Selected : std::uint8_t { types, all, none };

  /// The most that the read set and the changes of the statement allow.
  Selected selectable(const Route& route) const;
  /// The topology to read; null while edges are looked up singly.
  std::pair<const index::Topology*, Selected> narrowest(const Route& route) const;
  /// Announces that so many edges would have to be tested.
  Status expect_tests(Route& route, std::size_t edges);
  Status expect_selection(Route& route, Selected level, std::size_t edges, double cost);
  bool are_types_read(const Route& route) const;
  /// Filters the hops from `begin` on.
  Status keep_wanted(const Route& route, Element node, std::size_t begin, Selected known,
                     std::vector<Hop>& out);

  /// Reads that download the edges of `node` and of the expected nodes after it.
  env::ReadAhead::Reads plan_reads(Element node) const;
  std::function<Status()> read_of(const Route& route, Element node) const;

  Status count_lookups(Route& route, std::size_t lookups);
  Result<bool> is_end_smaller(const Route& route, Element node, Element end);
  Status append_between(Route& route, Element node, Element end, std::vector<Hop>& out);
  Status append_stored(Route& route, Element node, Element end, std::vector<Hop>& out);
  Status append_numbered(Route& route, Element node, Element end, std::vector<Hop>& out);
  Status append_created(const Route& route, Element node, Element end, std::vector<Hop>& out);

  GraphView& graph_;
  std::span<const std::string> types_;
  /// Null if there are none.
  const algebra::LabelTest* far_labels_ = nullptr;
  /// Null until the first hop is tested.
  LabelReader* type_reader_ = nullptr;
  LabelReader* label_reader_ = nullptr;
  /// Of the hops that append_stored() has just added.
  Selected appended_ = Selected::none;
  std::vector<Route> routes_;
  const Column* expected_ = nullptr;
  std::vector<table::RowNumber> buffer_;
  std::vector<Element> created_;
  /// The nodes for which the statement has created an edge that this reader finds.
  ElementMap linked_;
};

}  // namespace braid::runtime
