// SPDX-License-Identifier: Apache-2.0
// gds.knn and gds.nodeSimilarity.
#include <algorithm>

#include "base/util/ascii.h"
#include "query/gds/algorithm.h"
#include "query/gds/distribution.h"

namespace braid::gds {
namespace {

using algorithms::Measure;
using algorithms::SimilarPair;

Outcome pairs_outcome(algorithms::Similarities found) {
  const Value::Object counts =
      make_fields({{"nodesCompared", static_cast<std::int64_t>(found.vertices_compared)},
                   {"nodePairsConsidered", static_cast<std::int64_t>(found.comparisons)},
                   {"ranIterations", std::int64_t{1}},
                   {"didConverge", true}});
  const auto summarize = [counts](const Outcome& outcome) {
    std::vector<double> all;
    for (const SimilarPair& pair : outcome.pairs) all.push_back(pair.similarity);
    Value::Object out = counts;
    append_field(out, "similarityPairs", std::int64_t{std::ssize(all)});
    append_field(out, "similarityDistribution",
                 distribution_of(std::move(all), Summarized::similarities));
    return out;
  };
  return {.pairs = std::move(found.pairs), .summarize = summarize};
}

/// By the name of the property.
using Metrics = std::map<std::string, std::optional<Measure>>;

Metrics read_metrics(Config& config) {
  constexpr std::string_view kKey = "nodeProperties";
  const Datum given = config.take(kKey);
  std::map<std::string, std::string> names;
  bool is_valid = true;
  for (const Datum& item : apoc::items_of(given)) {
    if (item.is(Type::string)) {
      names[std::string(item.text())] = "DEFAULT";
    } else if (item.is(Type::map)) {
      for (const auto& [name, metric] : item.entries())
        names[name] = base::upper_case(metric.is(Type::string) ? metric.text() : "");
    } else {
      is_valid = false;
    }
  }
  Metrics metrics;
  Value::Object shown;
  for (const auto& [name, metric] : names) {
    metrics[name] = algorithms::measure_named(metric);
    is_valid = is_valid && (metrics[name] || metric == "DEFAULT");
    append_field(shown, name, metric);
  }
  if (!is_valid || metrics.empty()) {
    config.refuse(kKey,
                  "a property, a map from properties to JACCARD, OVERLAP, COSINE, EUCLIDEAN, "
                  "PEARSON or DEFAULT, or a list of these");
  }
  config.note(kKey, std::move(shown));
  return metrics;
}

Result<Plan> plan_nearest_neighbors(Config& config, const Selection& selection) {
  const Metrics metrics = read_metrics(config);
  algorithms::Options options;
  options.top_k = static_cast<std::uint64_t>(config.integer("topK", 10, 1));
  options.cutoff = config.number("similarityCutoff", 0, 0, 1);
  options.seed = static_cast<std::uint64_t>(config.integer("randomSeed", 0, INT64_MIN));
  // These only trade the accuracy of GDS's approximation for time.
  config.number("sampleRate", 0.5, 0, 1);
  config.number("deltaThreshold", 0.001, 0, 1);
  config.number("perturbationRate", 0, 0, 1);
  config.integer("maxIterations", 100, 1);
  config.integer("randomJoins", 10, 0);
  config.choice("initialSampler", {"UNIFORM", "RANDOMWALK"});
  return Plan{[=, &selection](const Team& team, datum::Reservation& memory) -> Result<Outcome> {
    std::vector<NodeColumn> columns;
    columns.reserve(metrics.size());
    std::vector<algorithms::Feature> features;
    for (const auto& [name, measure] : metrics) {
      BRAID_ASSIGN(const NodeProperty* const property, selection.property(name));
      const NodeColumn* column = property->values.get();
      if (selection.size() != column->size()) {
        BRAID_TRY(memory.grow(column->bytes()));
        column = &columns.emplace_back(column->gather(selection.projected()));
      }
      features.push_back({column, measure});
      BRAID_TRY(algorithms::check_feature(
          features.back(), name, [&](Vertex vertex) { return selection.element_id(vertex); }));
    }
    BRAID_ASSIGN(auto found, algorithms::nearest_neighbors(features, options, team));
    return pairs_outcome(std::move(found));
  }};
}

/// Keeps the `count` best pairs, with the best first.
void keep_best_pairs(std::vector<SimilarPair>& pairs, std::size_t count, bool prefers_lowest) {
  std::ranges::stable_sort(pairs, {}, [prefers_lowest](const SimilarPair& pair) {
    return prefers_lowest ? pair.similarity : -pair.similarity;
  });
  pairs.resize(std::min(count, pairs.size()));
}

Result<Plan> plan_node_similarity(Config& config, const Selection& selection) {
  algorithms::Options options;
  algorithms::NeighborhoodRules rules;
  const auto read_count = [&config](const char* key, std::int64_t otherwise, std::int64_t least) {
    return static_cast<std::uint64_t>(config.integer(key, otherwise, least));
  };
  options.cutoff = config.number("similarityCutoff", algorithms::kPositiveCutoff, 0, 1);
  options.measure =
      static_cast<Measure>(config.choice("similarityMetric", {"JACCARD", "OVERLAP", "COSINE"}));
  rules.degree_min = read_count("degreeCutoff", 1, 1);
  rules.degree_max = read_count("upperDegreeCutoff", INT32_MAX, 1);
  const std::uint64_t top = read_count("topN", 0, 0);
  const std::uint64_t bottom = read_count("bottomN", 0, 0);
  // Clients send both counts, with the default for the one that they do not mean.
  constexpr std::int64_t kDefaultK = 10;
  const bool has_top_k = !config.take("topK").is_null();
  const bool has_bottom_k = !config.take("bottomK").is_null();
  const std::uint64_t top_k = read_count("topK", kDefaultK, 1);
  const std::uint64_t bottom_k = read_count("bottomK", kDefaultK, 1);
  rules.prefers_lowest = bottom != 0 || bottom_k != kDefaultK || (has_bottom_k && !has_top_k);
  if (rules.prefers_lowest && (top != 0 || top_k != kDefaultK))
    config.refuse(top != 0 ? "topN" : "topK", "left out if `bottomK` or `bottomN` is given");
  options.top_k = rules.prefers_lowest ? bottom_k : top_k;
  // Nodes of different components share no neighbor, so this matters only for the similarity 0.
  if (config.flag("useComponents") && options.cutoff == 0)
    config.refuse("useComponents", "false if `similarityCutoff` is 0");
  using algorithms::Folding;
  Traversal traversal{.folding = {Folding::Parallel::lightest, Folding::Loops::once},
                      .weight = read_weight(config)};
  if (traversal.weight) traversal.folding.parallel = Folding::Parallel::added;
  return Plan{[=, &selection](const Team& team, datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold(traversal, team, memory));
    BRAID_ASSIGN(auto found, algorithms::node_similarity(graph, options, rules, team));
    if (top + bottom != 0) keep_best_pairs(found.pairs, top + bottom, rules.prefers_lowest);
    return pairs_outcome(std::move(found));
  }};
}

}  // namespace

std::vector<Algorithm> similarity_algorithms() {
  using enum Type;
  const Fields common = {
      {"nodesCompared", integer}, {"similarityPairs", integer}, {"similarityDistribution", map}};
  Fields iterated = {
      {"ranIterations", integer}, {"didConverge", boolean}, {"nodePairsConsidered", integer}};
  iterated.insert(iterated.end(), common.begin(), common.end());
  return {{"knn", Shape::pairs, {}, iterated, plan_nearest_neighbors},
          {"nodeSimilarity", Shape::pairs, {}, common, plan_node_similarity}};
}

}  // namespace braid::gds
