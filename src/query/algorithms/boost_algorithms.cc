// SPDX-License-Identifier: Apache-2.0
// The algorithms that come from the Boost Graph Library.
#define BOOST_ALLOW_DEPRECATED_HEADERS  // Boost 1.74 includes some of them itself

#include <utility>

#include <boost/graph/core_numbers.hpp>
#include <boost/graph/strong_components.hpp>
#include <boost/iterator/counting_iterator.hpp>
#include <boost/iterator/transform_iterator.hpp>
#include <boost/pending/disjoint_sets.hpp>

#include "query/algorithms/algorithms.h"

namespace braid::algorithms::bgl {

struct Arc {
  Vertex from = 0;
  std::size_t position = 0;
  friend bool operator==(const Arc&, const Arc&) = default;
};

struct MakeArc {
  Vertex from = 0;
  Arc operator()(std::size_t position) const { return {from, position}; }
};

/// Presents a Digraph to Boost without a copy. Boost can end an algorithm early only through an
/// exception. Instead, a stopped view has no more arcs, so the algorithm runs out of work.
struct View {
  struct traversal_category : boost::incidence_graph_tag, boost::vertex_list_graph_tag {};
  using directed_category = boost::directed_tag;
  using edge_parallel_category = boost::disallow_parallel_edge_tag;
  using vertex_descriptor = Vertex;
  using edge_descriptor = Arc;
  using vertex_iterator = boost::counting_iterator<Vertex>;
  using out_edge_iterator = boost::transform_iterator<
      MakeArc, boost::counting_iterator<std::size_t, boost::use_default, std::ptrdiff_t>>;
  using vertices_size_type = std::size_t;
  using degree_size_type = std::size_t;
  static Vertex null_vertex() { return kNoVertex; }

  const Digraph& graph;
  Budget& budget;
  /// The view stops when the budget fails.
  mutable bool is_stopped = false;
  mutable Status status = Unit{};
};

using Index = boost::typed_identity_property_map<Vertex>;

inline Index get(boost::vertex_index_t /*tag*/, const View& /*view*/) { return {}; }
inline std::size_t num_vertices(const View& view) { return view.graph.size(); }
inline std::pair<View::vertex_iterator, View::vertex_iterator> vertices(const View& view) {
  return {Vertex{0}, view.graph.size()};
}
inline Vertex source(const Arc& arc, const View& /*view*/) { return arc.from; }
inline Vertex target(const Arc& arc, const View& view) { return view.graph.targets[arc.position]; }
inline std::size_t out_degree(Vertex vertex, const View& view) {
  return view.is_stopped ? 0 : view.graph.degree(vertex);
}
inline std::pair<View::out_edge_iterator, View::out_edge_iterator> out_edges(Vertex vertex,
                                                                             const View& view) {
  if (!view.is_stopped) {
    view.status = view.budget.step(1 + view.graph.degree(vertex));
    view.is_stopped = !view.status;
  }
  const std::size_t begin = view.graph.begin(vertex);
  return {View::out_edge_iterator(begin, MakeArc{vertex}),
          View::out_edge_iterator(begin + out_degree(vertex, view), MakeArc{vertex})};
}

template <class T>
auto by_vertex(std::vector<T>& values) {
  return boost::make_iterator_property_map(values.data(), Index());
}

}  // namespace braid::algorithms::bgl

template <>
struct boost::property_map<braid::algorithms::bgl::View, boost::vertex_index_t> {
  using type = braid::algorithms::bgl::Index;
  using const_type = type;
};

namespace braid::algorithms {

Result<std::vector<Vertex>> weak_components(const Digraph& graph, Budget& budget) {
  datum::Reservation memory(budget);
  BRAID_TRY(memory.grow(3 * sizeof(Vertex) * graph.size()));
  std::vector<Vertex> ranks(graph.size());
  std::vector<Vertex> parents = all_vertices(graph.size());
  boost::disjoint_sets sets(bgl::by_vertex(ranks), bgl::by_vertex(parents));
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex) {
    BRAID_TRY(budget.step(1 + graph.degree(vertex)));
    for (const Vertex other : graph.neighbors(vertex)) sets.union_set(vertex, other);
  }
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex) parents[vertex] = sets.find_set(vertex);
  renumber_groups(parents);
  return parents;
}

Result<std::vector<Vertex>> strong_components(const Digraph& graph, Budget& budget) {
  constexpr std::uint64_t kBytesPerVertex = 128;  // mostly for the stack of the depth-first search
  datum::Reservation memory(budget);
  BRAID_TRY(memory.grow(kBytesPerVertex * graph.size()));
  std::vector<Vertex> components(graph.size());
  if (components.empty()) return components;
  std::vector<boost::default_color_type> colors(graph.size());
  const bgl::View view{graph, budget};
  boost::strong_components(view, bgl::by_vertex(components),
                           boost::color_map(bgl::by_vertex(colors)));
  BRAID_TRY(Status(view.status));
  renumber_groups(components);
  return components;
}

Result<std::vector<std::uint64_t>> core_numbers(const Digraph& graph, Budget& budget) {
  datum::Reservation memory(budget);
  BRAID_TRY(memory.grow(4 * sizeof(std::uint64_t) * graph.size()));
  std::vector<std::uint64_t> cores(graph.size());
  bgl::View view{graph, budget};
  boost::core_numbers(view, bgl::by_vertex(cores));
  BRAID_TRY(Status(view.status));
  return cores;
}

}  // namespace braid::algorithms
