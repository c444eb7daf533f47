// SPDX-License-Identifier: Apache-2.0
#include "storage/search/vector_beam.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>
#include <vector>

#include "base/util/hash.h"

namespace braid::search {
namespace {

/// Of each kind.
constexpr std::size_t kSampleQueries = 200;
constexpr std::size_t kSampleNeighbours = 10;
constexpr std::size_t kStoredMissesMax = kSampleQueries * kSampleNeighbours / 200;  // recall 0.995
/// Recall 0.985. The margin above 0.95 covers the error of so small a sample.
constexpr std::size_t kMixtureMissesMax = kSampleQueries * kSampleNeighbours * 3 / 200;
constexpr std::uint32_t kBeamMin = 32;

struct BeamSample {
  /// The nodes that the query is made from. They do not count as its neighbours.
  std::uint32_t first = 0;
  std::uint32_t second = 0;
  std::vector<float> query;
  /// The exact distance to its tenth neighbour.
  float radius = std::numeric_limits<float>::infinity();

  bool is_made_from(std::size_t node) const { return node == first || node == second; }
};
using BeamSamples = std::vector<BeamSample>;

/// The midpoint of the two vectors; for the cosine, of their directions.
BeamSample beam_sample(const VectorGraph& graph, Metric metric, std::size_t first,
                       std::size_t second) {
  const std::size_t dimensions = graph.distance().dimensions;
  BeamSample out{static_cast<std::uint32_t>(first), static_cast<std::uint32_t>(second),
                 std::vector<float>(dimensions)};
  for (const float* const vector : {graph.nodes()[first], graph.nodes()[second]}) {
    const float norm = std::sqrt(-Distance(Metric::dot, dimensions)(vector, vector));
    const float weight = metric == Metric::cosine && std::isnormal(norm) ? 1 / norm : 0.5F;
    for (std::size_t i = 0; i < dimensions; ++i) out.query[i] += weight * vector[i];
  }
  return out;
}

/// Reads each vector once.
Status find_sample_radii(const VectorGraph& graph, BeamSamples& samples, const MayGoOn& may_go_on) {
  std::vector<const float*> queries;
  for (const BeamSample& sample : samples) queries.push_back(sample.query.data());
  std::vector nearest(samples.size(), std::vector(kSampleNeighbours, samples[0].radius));
  for (std::size_t node = 0; node < graph.nodes().size(); ++node) {
    if (node % 64 == 0) BRAID_TRY(may_go_on());
    graph.distance().to_each(graph.nodes()[node], queries, [&](std::size_t i, float value) {
      if (value >= samples[i].radius || samples[i].is_made_from(node)) return;
      *std::ranges::max_element(nearest[i]) = value;
      samples[i].radius = std::ranges::max(nearest[i]);
    });
  }
  return Unit{};
}

// Each sample is searched for as if its first node were not in the graph, since the links of that
// would lead straight to its neighbours. Nothing if most searches cost more than a scan.
Result<std::optional<std::size_t>> count_misses(const VectorGraph& graph,
                                                std::span<const BeamSample> samples,
                                                std::size_t beam, std::size_t misses_max,
                                                const MayGoOn& may_go_on) {
  std::size_t misses = 0;
  std::size_t scans = 0;
  std::size_t visits = 0;
  for (const BeamSample& sample : samples) {
    BRAID_TRY(may_go_on());
    const auto hits =
        graph.search({sample.query.data(), beam, graph.nodes().size(), {}, sample.first}, visits);
    if (!hits) {
      if (++scans > samples.size() / 2) return std::optional<std::size_t>();
      continue;
    }
    const auto found = static_cast<std::size_t>(std::ranges::count_if(*hits, [&](const Hit& hit) {
      return hit.value <= sample.radius && !sample.is_made_from(hit.row);
    }));
    misses += kSampleNeighbours - std::min(found, kSampleNeighbours);
    if (misses > misses_max) break;
  }
  return std::optional(misses);
}

// Separate graphs would each contribute only their very nearest rows, which are rarely missed. To
// match that, a graph of several fragments gets up to twice the beam while it misses any.
Result<std::uint32_t> beam_for_stored(const VectorGraph& graph, std::span<const BeamSample> samples,
                                      const MayGoOn& may_go_on) {
  std::uint32_t best = 0;
  std::uint32_t beam_max = UINT32_MAX;
  for (std::uint32_t beam = kBeamMin; beam <= beam_max; beam += beam / 4) {
    BRAID_ASSIGN(const auto misses,
                 count_misses(graph, samples, beam, kStoredMissesMax, may_go_on));
    if (!misses) break;
    if (*misses > kStoredMissesMax) continue;
    best = beam;
    if (*misses == 0 || graph.members().size() == 1) break;
    beam_max = std::min(beam_max, 2 * beam);
  }
  return best;
}

}  // namespace

Result<std::uint32_t> measure_beam(const VectorGraph& graph, Metric metric,
                                   const MayGoOn& may_go_on) {
  const std::size_t count = graph.nodes().size();
  BeamSamples samples;
  for (std::size_t i = 0; i < 2 * kSampleQueries; ++i) {
    const std::size_t first = (i % kSampleQueries) * count / kSampleQueries;
    const std::size_t second = i < kSampleQueries ? first : base::xxh3_128("", i).low % count;
    samples.push_back(beam_sample(graph, metric, first, second));
  }
  BRAID_TRY(find_sample_radii(graph, samples, may_go_on));
  BRAID_ASSIGN(std::uint32_t beam,
               beam_for_stored(graph, std::span(samples).first(kSampleQueries), may_go_on));
  for (; beam != 0; beam += beam / 4) {
    BRAID_ASSIGN(const auto misses, count_misses(graph, std::span(samples).last(kSampleQueries),
                                                 beam, kMixtureMissesMax, may_go_on));
    if (!misses) break;
    if (*misses <= kMixtureMissesMax) return beam;
  }
  return std::uint32_t{0};
}

}  // namespace braid::search
