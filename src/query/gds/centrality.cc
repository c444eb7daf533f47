// SPDX-License-Identifier: Apache-2.0
// gds.pageRank, gds.degree and gds.betweenness.
#include <algorithm>
#include <cmath>
#include <numeric>

#include "query/gds/algorithm.h"
#include "query/gds/distribution.h"
#include "query/gds/native_spec.h"

namespace braid::gds {
namespace {

using algorithms::Folding;

Outcome scores_outcome(std::vector<double> scores, Value::Object summary = {}) {
  const auto summarize = [fields = std::move(summary)](const Outcome& outcome) {
    std::vector<double> all(outcome.values.size());
    for (Vertex vertex = 0; vertex < all.size(); ++vertex)
      all[vertex] = outcome.values.real(vertex);
    Value::Object out = fields;
    append_field(out, "centralityDistribution",
                 distribution_of(std::move(all), Summarized::scores));
    return out;
  };
  return {.values = NodeColumn(std::move(scores)), .summarize = summarize};
}

struct Scaler {
  enum class Kind : std::uint8_t { none, min_max, max, mean, log, std_score, center, l1, l2 };
  Kind kind = Kind::none;
  double offset = 0;

  static Scaler read(Config& outer) {
    const Datum given = outer.take("scaler");
    const Datum* const named = given.is(Type::map) ? given.find("scaler") : nullptr;
    Config config(given.is(Type::map) ? given : Datum::map({{"type", given}}), "the scaler");
    const std::size_t chosen = config.choice(
        named != nullptr ? "scaler" : "type",
        {"NONE", "MINMAX", "MAX", "MEAN", "LOG", "STDSCORE", "CENTER", "L1NORM", "L2NORM"});
    Scaler out{static_cast<Kind>(chosen)};
    if (out.kind == Kind::log) out.offset = config.number("offset", 0, -1e100, 1e100);
    if (const Status read = config.finish(); !read)
      outer.fail(read.error().with("option", "scaler"));
    outer.note("scaler", out.kind == Kind::log ? config.effective() : config.effective().values[0]);
    return out;
  }

  void apply(std::vector<double>& scores) const {
    if (kind == Kind::none || scores.empty()) return;
    const auto [least, most] = std::ranges::minmax(scores);
    const auto count = static_cast<double>(scores.size());
    const double sum = std::accumulate(scores.begin(), scores.end(), 0.0);
    const bool centers = kind == Kind::mean || kind == Kind::std_score || kind == Kind::center;
    double shift = centers && least != most ? sum / count : 0;
    if (kind == Kind::min_max || (centers && least == most)) shift = least;
    double squares = 0;
    for (const double score : scores) squares += (score - shift) * (score - shift);
    double divisor = 1;
    if (kind == Kind::min_max || kind == Kind::mean) divisor = most - least;
    if (kind == Kind::max) divisor = most;
    if (kind == Kind::std_score) divisor = std::sqrt(squares / count);
    if (kind == Kind::l1) divisor = sum;
    if (kind == Kind::l2) divisor = std::sqrt(squares);
    for (double& score : scores) {
      if (kind == Kind::log) {
        score = std::log(score + offset);
      } else {
        score = divisor == 0 ? 0 : (score - shift) / divisor;
      }
    }
  }
};

/// The weight of each node. Empty if all nodes are sources.
Result<std::vector<double>> read_sources(Config& config, const Selection& selection) {
  const Datum given = config.take("sourceNodes");
  std::vector<double> weights;
  Value::List shown;
  for (const Datum& entry : apoc::items_of(given)) {
    BRAID_ASSIGN(const auto source, algorithms::weighted_source(entry, "sourceNodes"));
    BRAID_ASSIGN(const Vertex vertex, selection.vertex_of(source.node, "sourceNodes"));
    weights.resize(selection.size());
    weights[vertex] = source.weight;
    const Value id = selection.element_id(vertex);
    shown.push_back(entry.is(Type::list) ? Value(Value::List{id, source.weight}) : id);
  }
  config.note("sourceNodes", std::move(shown));
  return weights;
}

Result<Plan> plan_page_rank(Config& config, const Selection& selection) {
  algorithms::Options options;
  options.damping = config.number("dampingFactor", 0.85, 0, std::nextafter(1.0, 0.0));
  options.iterations_max = static_cast<std::uint64_t>(config.integer("maxIterations", 20, 1));
  options.tolerance = config.number("tolerance", 1e-7, 0, 1e100);
  const Traversal traversal{algebra::Direction::incoming,
                            {Folding::Parallel::added, Folding::Loops::twice},
                            read_weight(config),
                            Traversal::Weights::clamped};
  const Scaler scaler = Scaler::read(config);
  BRAID_ASSIGN(const std::vector<double> sources, read_sources(config, selection));
  return Plan{[=, &selection](const Team& team, datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph incoming, selection.fold(traversal, team, memory));
    BRAID_ASSIGN(auto found, algorithms::additive_page_rank(incoming, sources, options, team));
    scaler.apply(found.values);
    return scores_outcome(
        std::move(found.values),
        make_fields({{"ranIterations", static_cast<std::int64_t>(found.iterations)},
                     {"didConverge", found.has_converged}}));
  }};
}

Result<Plan> plan_degree(Config& config, const Selection& selection) {
  const Traversal traversal{read_orientation(config),
                            {Folding::Parallel::kept, Folding::Loops::twice},
                            read_weight(config),
                            Traversal::Weights::lenient};
  return Plan{[=, &selection](const Team& team, datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold(traversal, team, memory));
    return scores_outcome(algorithms::weighted_degrees(graph));
  }};
}

/// Draws without replacement, with probabilities in proportion to the degrees.
std::vector<Vertex> sample_by_degree(const Digraph& graph, std::uint64_t count,
                                     std::uint64_t seed) {
  std::vector<Vertex> vertices = algorithms::all_vertices(graph.size());
  if (count >= graph.size()) return vertices;
  std::vector<double> waits(graph.size(), INFINITY);
  for (const Vertex vertex : vertices) {
    if (graph.degree(vertex) == 0) continue;
    waits[vertex] = -std::log1p(-algorithms::random_fraction(seed, vertex)) /
                    static_cast<double>(graph.degree(vertex));
  }
  std::ranges::stable_sort(vertices, {}, [&waits](Vertex vertex) { return waits[vertex]; });
  vertices.resize(count);
  return vertices;
}

Result<Plan> plan_betweenness(Config& config, const Selection& selection) {
  const auto samples =
      static_cast<std::uint64_t>(config.integer("samplingSize", selection.size(), 0));
  const auto seed = static_cast<std::uint64_t>(config.integer("samplingSeed", 0, INT64_MIN));
  const Traversal traversal{algebra::Direction::outgoing,
                            {Folding::Parallel::kept, Folding::Loops::dropped},
                            read_weight(config),
                            Traversal::Weights::positive};
  return Plan{[=, &selection](const Team& team, datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold(traversal, team, memory));
    BRAID_ASSIGN(std::vector<double> scores,
                 algorithms::dependencies(graph, sample_by_degree(graph, samples, seed), team));
    const double divisor = selection.is_undirected() ? 2 : 1;
    for (double& score : scores) score /= divisor;
    return scores_outcome(std::move(scores));
  }};
}

}  // namespace

std::vector<Algorithm> centrality_algorithms() {
  const Fields score = {{"score", Type::real}};
  const Signature::Field distribution = {"centralityDistribution", Type::map};
  return {{"pageRank",
           Shape::values,
           score,
           {{"ranIterations", Type::integer}, {"didConverge", Type::boolean}, distribution},
           plan_page_rank},
          {"degree", Shape::values, score, {distribution}, plan_degree},
          {"betweenness", Shape::values, score, {distribution}, plan_betweenness}};
}

}  // namespace braid::gds
