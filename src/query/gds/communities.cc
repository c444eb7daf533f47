// SPDX-License-Identifier: Apache-2.0
// Components, communities, triangles and cores. All but strong components and label propagation
// ignore the direction of edges.
#include <algorithm>
#include <limits>
#include <numeric>

#include <fmt/format.h>

#include "query/gds/partition.h"

namespace braid::gds {
namespace {

using algebra::Direction;
using algorithms::Folding;

constexpr std::string_view kIntegerType = "I64?";

Result<Plan> plan_weak_components(Config& config, const Selection& selection) {
  Traversal traversal{.folding = {Folding::Parallel::kept}, .weight = read_weight(config)};
  if (traversal.weight) BRAID_TRY(selection.check_edge_property(*traversal.weight));
  const double threshold = config.number("threshold", 0, -1e100, 1e100);
  if (!traversal.weight && threshold != 0)
    config.refuse("threshold", "given with `relationshipWeightProperty`");
  if (threshold > 0) {
    traversal.threshold = threshold;
  } else {
    traversal.weight.reset();
  }
  BRAID_ASSIGN(const auto partition, PartitionOptions::read(config, selection, "component"));
  const auto compute = [=, &selection](const Team& team,
                                       datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold(traversal, team, memory));
    BRAID_ASSIGN(auto groups, algorithms::weak_components(graph, team.budget()));
    const Vertex count = algorithms::renumber_groups(groups);
    return partition.outcome(groups, partition.ids_of(groups, count, /*by_lowest=*/true));
  };
  return Plan{compute, kIntegerType, partition.seed_property()};
}

Result<Plan> plan_strong_components(Config& config, const Selection& selection) {
  BRAID_ASSIGN(const auto partition,
               PartitionOptions::read(config, selection, "component", /*has_seeds=*/false));
  const auto compute = [=, &selection](const Team& team,
                                       datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold({}, team, memory));
    BRAID_ASSIGN(auto groups, algorithms::strong_components(graph, team.budget()));
    const Vertex count = algorithms::renumber_groups(groups);
    return partition.outcome(groups, partition.ids_of(groups, count));
  };
  return Plan{compute, kIntegerType};
}

Outcome hierarchy_outcome(algorithms::Hierarchy found, const PartitionOptions& partition,
                          bool wants_levels) {
  std::vector<Vertex>& groups = found.levels.back();
  const Vertex count = algorithms::renumber_groups(groups);
  const std::vector<std::int64_t> ids = partition.ids_of(groups, count);
  Outcome out = partition.outcome(
      groups, ids,
      make_fields(
          {{"ranLevels", std::int64_t{std::ssize(found.levels)}},
           {"modularity", found.modularities.back()},
           {"modularities", Value::List(found.modularities.begin(), found.modularities.end())},
           {"nodeCount", std::int64_t{std::ssize(groups)}},
           {"didConverge", found.has_converged}}));
  if (!wants_levels) return out;
  const auto offsets = found.offsets(ids.empty() ? 0 : std::ranges::max(ids) + 1);
  std::vector<std::int64_t> levels;
  levels.reserve(groups.size() * found.levels.size());
  for (Vertex vertex = 0; vertex < groups.size(); ++vertex) {
    for (std::size_t level = 0; level < offsets.size(); ++level)
      levels.push_back(offsets[level] + found.levels[level][vertex]);
    levels.back() = out.values.integers(vertex).front();
  }
  out.levels = NodeColumn(std::move(levels), found.levels.size());
  for (Vertex vertex = 0; vertex < groups.size(); ++vertex) {
    if (!out.values.has(vertex)) out.levels.remove(vertex);
  }
  return out;
}

template <bool kIsLeiden>
Result<Plan> plan_modularity(Config& config, const Selection& selection) {
  algorithms::Options options;
  options.levels_max = static_cast<std::uint64_t>(config.integer("maxLevels", 10, 1));
  options.gain_min = config.number("tolerance", 1e-4, 0, 1e100);
  if (kIsLeiden) {
    options.resolution = config.number("gamma", 1, 0, 1e6);
    options.theta = config.number("theta", options.theta, 0, 1e6);
    options.seed = static_cast<std::uint64_t>(config.integer("randomSeed", 0, INT64_MIN));
  } else {
    options.iterations_max = static_cast<std::uint64_t>(config.integer("maxIterations", 10, 1));
  }
  const bool wants_levels = config.flag("includeIntermediateCommunities");
  const Traversal traversal{
      Direction::both, {Folding::Parallel::added, Folding::Loops::once}, read_weight(config)};
  BRAID_ASSIGN(const auto partition, PartitionOptions::read(config, selection, "community"));
  const auto compute = [=, &selection](const Team& team,
                                       datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold(traversal, team, memory));
    const auto method = kIsLeiden ? algorithms::leiden : algorithms::louvain;
    BRAID_ASSIGN(auto found, method(graph, partition.seeded_groups(), options, team));
    return hierarchy_outcome(std::move(found), partition, wants_levels);
  };
  return Plan{compute, wants_levels ? "[I64]?" : kIntegerType, partition.seed_property()};
}

Result<Plan> plan_label_propagation(Config& config, const Selection& selection) {
  algorithms::Options options;
  options.iterations_max = static_cast<std::uint64_t>(config.integer("maxIterations", 10, 1));
  const Traversal traversal{
      Direction::outgoing, {Folding::Parallel::kept, Folding::Loops::twice}, read_weight(config)};
  BRAID_ASSIGN(const NodeColumn weights,
               read_numbers(selection, config.text("nodeWeightProperty")));
  std::vector<double> influence;
  for (Vertex vertex = 0; vertex < weights.size(); ++vertex) {
    const double weight = influence.emplace_back(weights.has(vertex) ? weights.real(vertex) : 1);
    if (weight >= 0 && weight <= algorithms::kWeightMax) continue;
    return datum::invalid_argument(
        fmt::format("the weight of the node `{}` is {}; it must be from 0 to {}",
                    selection.element_id(vertex), weight, algorithms::kWeightMax));
  }
  BRAID_ASSIGN(const auto partition, PartitionOptions::read(config, selection, "community"));
  const auto compute = [=, &selection](const Team& team,
                                       datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold(traversal, team, memory));
    std::vector<Vertex> start = partition.seeded_groups();
    if (start.empty()) start = algorithms::all_vertices(graph.size());
    BRAID_ASSIGN(const auto found,
                 algorithms::propagate_labels(graph, std::move(start), influence, options, team));
    std::vector<Vertex> groups = found.values;
    const Vertex count = algorithms::renumber_groups(groups);
    return partition.outcome(
        groups, partition.ids_of_labels(found.values, groups, count),
        make_fields({{"ranIterations", static_cast<std::int64_t>(found.iterations)},
                     {"didConverge", found.has_converged}}));
  };
  return Plan{compute, kIntegerType, partition.seed_property()};
}

Outcome counted_outcome(NodeColumn values, std::string_view name, Value value) {
  Value::Object fields = make_fields(
      {{name, std::move(value)}, {"nodeCount", static_cast<std::int64_t>(values.size())}});
  return {.values = std::move(values), .summarize = [fields](const Outcome&) { return fields; }};
}

/// The graph without the arcs of the vertices that have more than `degree_max`.
Digraph without_hubs(const Digraph& graph, std::size_t degree_max) {
  Digraph out;
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex) {
    for (const Vertex other : graph.neighbors(vertex)) {
      if (std::max(graph.degree(vertex), graph.degree(other)) <= degree_max) out.add_arc(other);
    }
    out.finish_vertex();
  }
  return out;
}

Result<Plan> plan_triangles(Config& config, const Selection& selection) {
  const auto degree_max = static_cast<std::size_t>(config.integer("maxDegree", INT64_MAX, 2));
  const auto compute = [=, &selection](const Team& team,
                                       datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold({Direction::both}, team, memory));
    const bool has_limit = degree_max < graph.size();
    if (has_limit) BRAID_TRY(memory.grow(2 * graph.bytes()));
    const Digraph limited = has_limit ? without_hubs(graph, degree_max) : Digraph();
    BRAID_ASSIGN(const auto counts, algorithms::count_triangles(has_limit ? limited : graph, team));
    std::vector<std::int64_t> values(counts.begin(), counts.end());
    const std::int64_t corners = std::accumulate(values.begin(), values.end(), std::int64_t{0});
    for (Vertex vertex = 0; vertex < graph.size(); ++vertex) {
      if (graph.degree(vertex) > degree_max) values[vertex] = -1;
    }
    return counted_outcome(NodeColumn(std::move(values)), "globalTriangleCount", corners / 3);
  };
  return Plan{compute, kIntegerType};
}

/// The rows of gds.triangles. It finds each triangle at the arc between its two lowest vertices.
class TriangleRows {
 public:
  TriangleRows(Selection selection, Digraph graph, datum::Budget& budget)
      : selection_(std::move(selection)), graph_(std::move(graph)), budget_(&budget) {}

  Result<bool> operator()(Datum::List& row) {
    for (; arc_ < graph_.targets.size(); ++arc_, tried_ = 0) {
      while (graph_.end(first_) <= arc_) ++first_;
      const Vertex second = graph_.targets[arc_];
      if (second < first_) continue;
      // Searching the longer list keeps the edges of a hub cheap.
      auto fewer = graph_.neighbors(first_);
      auto more = graph_.neighbors(second);
      if (fewer.size() > more.size()) std::swap(fewer, more);
      while (tried_ < fewer.size()) {
        BRAID_TRY(budget_->step());
        const Vertex third = fewer[tried_++];
        if (third <= second || !std::ranges::binary_search(more, third)) continue;
        row = {id(first_), id(second), id(third)};
        return true;
      }
    }
    return false;
  }

 private:
  Datum id(Vertex vertex) const { return selection_.ids().id(selection_.projected()[vertex]); }

  Selection selection_;
  Digraph graph_;
  datum::Budget* budget_;
  Vertex first_ = 0;
  std::size_t arc_ = 0;
  std::size_t tried_ = 0;
};

Status stream_triangles(const Call& call) {
  Config config = call.config();
  BRAID_ASSIGN(Selection selection, read_selection(call, config));
  const auto degree_max = static_cast<std::size_t>(config.integer("maxDegree", INT64_MAX, 2));
  BRAID_TRY(config.finish());
  BRAID_TRY(selection.ids().check_distinct());
  datum::Budget& budget = call.routine.budget;
  BRAID_ASSIGN(Digraph graph, selection.fold({Direction::both}, Team(budget), call.routine.memory));
  if (degree_max < graph.size()) {
    BRAID_TRY(budget.check_room(2 * graph.bytes()));
    graph = without_hubs(graph, degree_max);
  }
  call.routine.stream = TriangleRows(std::move(selection), std::move(graph), budget);
  return Unit{};
}

Result<Plan> plan_clustering(Config& config, const Selection& selection) {
  BRAID_ASSIGN(const NodeColumn given,
               read_numbers(selection, config.text("triangleCountProperty")));
  return Plan{[=, &selection](const Team& team, datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold({Direction::both}, team, memory));
    // A node that was left out of the count has no coefficient.
    const auto is_counted = [&given](Vertex vertex) {
      return given.has(vertex) && given.real(vertex) >= 0 && given.real(vertex) < 0x1p62;
    };
    std::vector<std::uint64_t> triangles;
    for (Vertex vertex = 0; vertex < given.size(); ++vertex)
      triangles.push_back(is_counted(vertex) ? static_cast<std::uint64_t>(given.real(vertex)) : 0);
    if (triangles.empty()) {
      BRAID_ASSIGN(triangles, algorithms::count_triangles(graph, team));
    }
    std::vector<double> shares = algorithms::clustering(graph, triangles);
    const double mean = std::accumulate(shares.begin(), shares.end(), 0.0) /
                        std::max(1.0, static_cast<double>(shares.size()));
    for (Vertex vertex = 0; vertex < given.size(); ++vertex) {
      if (!is_counted(vertex)) shares[vertex] = std::numeric_limits<double>::quiet_NaN();
    }
    return counted_outcome(NodeColumn(std::move(shares)), "averageClusteringCoefficient", mean);
  }};
}

Result<Plan> plan_cores(Config& /*config*/, const Selection& selection) {
  const auto compute = [&selection](const Team& team,
                                    datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold({Direction::both}, team, memory));
    BRAID_ASSIGN(const auto cores, algorithms::core_numbers(graph, team.budget()));
    std::vector<std::int64_t> values(cores.begin(), cores.end());
    const std::int64_t degeneracy = values.empty() ? 0 : std::ranges::max(values);
    return counted_outcome(NodeColumn(std::move(values)), "degeneracy", degeneracy);
  };
  return Plan{compute, kIntegerType};
}

}  // namespace

std::vector<Algorithm> community_algorithms() {
  using enum Type;
  const auto with = [](Fields fields, const Fields& more) {
    fields.insert(fields.end(), more.begin(), more.end());
    return fields;
  };
  const Fields component = {{"componentId", integer}};
  const Fields components = {{"componentCount", integer}, {"componentDistribution", map}};
  const Fields community = {{"communityId", integer}};
  const Fields communities = {{"communityCount", integer}, {"communityDistribution", map}};
  const Fields levels = with(community, {{"intermediateCommunityIds", list}});
  const Fields modularity =
      with(communities, {{"ranLevels", integer}, {"modularity", real}, {"modularities", list}});
  const Signature::Field nodes = {"nodeCount", integer};
  const Signature::Field converged = {"didConverge", boolean};
  constexpr Shape kValues = Shape::values;
  // clang-format off
  return {
      {"wcc", kValues, component, components, plan_weak_components},
      {"scc", kValues, component, components, plan_strong_components},
      {"louvain", kValues, levels, modularity, plan_modularity<false>},
      {"leiden", kValues, levels, with(modularity, {nodes, converged}), plan_modularity<true>},
      {"labelPropagation", kValues, community,
       with(communities, {{"ranIterations", integer}, converged}), plan_label_propagation},
      {"triangleCount", kValues, {{"triangleCount", integer}},
       {{"globalTriangleCount", integer}, nodes}, plan_triangles},
      {"localClusteringCoefficient", kValues, {{"localClusteringCoefficient", real}},
       {{"averageClusteringCoefficient", real}, nodes}, plan_clustering},
      {"kcore", kValues, {{"coreValue", integer}}, {{"degeneracy", integer}}, plan_cores}};
  // clang-format on
}

void add_triangle_listing(Registry& registry) {
  registry.add(
      {"gds.triangles", {kGraphName, kConfiguration}, 1, {{"nodeA"}, {"nodeB"}, {"nodeC"}}},
      stream_triangles);
}

}  // namespace braid::gds
