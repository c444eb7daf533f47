// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "query/lang/sparql/plan.h"

namespace braid::sparql {
namespace {

/// The average number of quads that agree in the known positions. A large group is sampled in
/// proportion to its size, which the harmonic mean corrects.
double sampled_matches(const rdf::QuadIndex& index, rdf::IdQuad key,
                       const std::array<bool, 3>& is_known) {
  constexpr std::size_t kSamplesMax = 8;
  const auto quads = index.range(key);
  if (quads.empty()) return 0;
  const std::size_t samples = std::min(kSamplesMax, quads.size());
  double weight = 0;
  for (std::size_t sample = 0; sample < samples; ++sample) {
    const rdf::IdQuad& quad = quads[((2 * sample) + 1) * quads.size() / (2 * samples)];
    for (std::size_t i = 0; i < 3; ++i) key[i] = is_known[i] ? quad[i] : 0;
    weight += 1 / static_cast<double>(index.range(key).size());
  }
  return static_cast<double>(samples) / weight;
}

}  // namespace

double estimate_matches(Runtime& runtime, const Pattern& pattern, const Variables& bound) {
  rdf::IdQuad key{};
  std::array<bool, 3> is_known{};
  for (std::size_t i = 0; i < 3; ++i) {
    const Node node = pattern.nodes[i];
    key[i] = runtime.id_of(node, runtime.initial_row());
    is_known[i] = key[i] != 0 || (node.is_variable() && bound.contains(node.index));
  }
  const bool is_path = pattern.kind == Pattern::Kind::kPath;
  if (is_known[0] && is_known[2]) return is_path ? 2 : 0.5;
  if (is_path) return is_known[0] || is_known[2] ? 50 : 1e12;
  const rdf::StoredQuads& stored = runtime.context().store.stored();
  if (stored.index()) return sampled_matches(*stored.index(), key, is_known);
  if (is_known[0]) return is_known[1] ? 2 : 10;
  if (stored.is_local(key) || (is_known[1] && is_known[2] && key[2] == 0)) return 20;
  return is_known[2] ? kScanEstimate : kScanEstimate * 100;
}

}  // namespace braid::sparql
