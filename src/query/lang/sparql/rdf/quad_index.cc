// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/quad_index.h"

#include <algorithm>

namespace braid::rdf {

std::uint32_t QuadIndex::find(const Term& value) const {
  for (const auto& run : runs_) {
    if (const std::uint32_t id = run->terms.find(value)) return id;
  }
  return 0;
}

QuadCursor QuadIndex::range(const IdQuad& pattern) const {
  const QuadOrder order = QuadOrder::for_pattern(pattern);
  QuadCursor cursor(order.first);
  for (const auto& run : runs_) {
    // A small run has most predicates but few objects, so this usually saves the longer search.
    const bool lacks_object = order.first == 1 && order.length > 1 && run != runs_.front() &&
                              run->sorted[2].range(pattern, {2, 1}).empty();
    if (!lacks_object) cursor.add(run->sorted[order.first].range(pattern, order));
  }
  return cursor;
}

std::int64_t QuadIndex::count(const IdQuad& pattern) const {
  const QuadOrder order = QuadOrder::for_pattern(pattern);
  std::int64_t total = 0;
  for (const auto& run : runs_) {
    const SortedQuads& sorted = run->sorted[order.first];
    total += sorted.weight_of(sorted.range(pattern, order));
  }
  return total;
}

// A large group is sampled in proportion to its size, which the harmonic mean corrects. EXPLAIN
// shows the result, so removed quads must not count: the caller may have no access to them.
double QuadIndex::group_size(const IdQuad& pattern, const std::array<bool, 3>& is_known) const {
  constexpr std::size_t kSamplesMax = 8;
  const QuadOrder order = QuadOrder::for_pattern(pattern);
  double sampled_quads = 0;
  double groups = 0;
  for (const auto& run : runs_) {
    const QuadSpan quads = run->sorted[order.first].range(pattern, order);
    const std::size_t samples = std::min(kSamplesMax, quads.size());
    for (std::size_t sample = 0; sample < samples; ++sample) {
      IdQuad key = quads[((2 * sample) + 1) * quads.size() / (2 * samples)].quad;
      if (runs_.size() > 1 && count(key) == 0) continue;
      for (std::size_t i = 0; i < key.size(); ++i) {
        if (i >= is_known.size() || !is_known[i]) key[i] = 0;
      }
      const double share = static_cast<double>(quads.size()) / static_cast<double>(samples);
      sampled_quads += share;
      groups += share / static_cast<double>(count(key));
    }
  }
  return groups > 0 ? sampled_quads / groups : static_cast<double>(count(pattern));
}

std::int64_t QuadIndex::multiplicity(const IdQuad& quad) const {
  std::int64_t total = count(quad);
  for (const auto& run : runs_) total += run->duplicates.weight_of(run->duplicates.range(quad, {}));
  return total;
}

RowQuads::Row QuadIndex::row(const RowQuads::Key& key) const {
  for (auto run = runs_.rbegin(); run != runs_.rend(); ++run) {
    if (const auto found = (*run)->rows.find(key)) return *found;
  }
  return {key};
}

bool QuadIndex::has_graph(std::uint32_t graph) const {
  std::int64_t total = 0;
  for (const auto& run : runs_) {
    if (const auto found = run->graphs.find(graph); found != run->graphs.end())
      total += found->second;
  }
  return total > 0;
}

std::set<std::uint32_t> QuadIndex::named_graphs() const {
  std::set<std::uint32_t> graphs;
  for (const auto& run : runs_) {
    for (const auto& entry : run->graphs) {
      if (has_graph(entry.first)) graphs.insert(entry.first);
    }
  }
  return graphs;
}

}  // namespace braid::rdf
