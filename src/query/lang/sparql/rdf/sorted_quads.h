// SPDX-License-Identifier: Apache-2.0
// Quads of term numbers, sorted so that a pattern is a range, and the merge of such ranges.
// Layer: sparql. Threads: values.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace braid::rdf {

/// Subject, predicate, object and graph. In a pattern, 0 matches any term and any graph.
using IdQuad = std::array<std::uint32_t, 4>;

inline bool fits_pattern(const IdQuad& pattern, const IdQuad& quad) {
  return (pattern[0] == 0 || pattern[0] == quad[0]) && (pattern[1] == 0 || pattern[1] == quad[1]) &&
         (pattern[2] == 0 || pattern[2] == quad[2]) && (pattern[3] == 0 || pattern[3] == quad[3]);
}

/// Order n sorts by position n first and continues cyclically through subject, predicate and
/// object.
struct QuadOrder {
  std::size_t first = 0;
  /// How many positions are compared.
  std::size_t length = 4;

  /// The order in which the pattern's known terms come first, limited to those.
  static QuadOrder for_pattern(const IdQuad& pattern);
  std::size_t position(std::size_t rank) const { return kPositions[first][rank]; }
  bool operator()(const IdQuad& left, const IdQuad& right) const {
    for (std::size_t rank = 0; rank < length; ++rank) {
      const std::size_t at = position(rank);
      if (left[at] != right[at]) return left[at] < right[at];
    }
    return false;
  }
  static constexpr std::size_t kPositions[4][4] = {
      {0, 1, 2, 3}, {1, 2, 0, 3}, {2, 0, 1, 3}, {3, 0, 1, 2}};
};

/// A negative weight cancels a positive one of the same quad.
struct WeightedQuad {
  IdQuad quad{};
  std::int32_t weight = 1;
};
using QuadSpan = std::span<const WeightedQuad>;

class SortedQuads {
 public:
  SortedQuads() = default;
  /// A stable sort by one position.
  SortedQuads(QuadSpan input, std::size_t position);

  QuadSpan all() const { return quads_; }
  /// Requires: all() is in this order.
  QuadSpan range(const IdQuad& pattern, QuadOrder order) const;
  /// The sum of the weights of a range(), in constant time.
  std::int64_t weight_of(QuadSpan part) const;

 private:
  std::vector<WeightedQuad> quads_;
  /// Where each bucket begins. The bucket of a quad is its leading term >> shift_.
  std::vector<std::uint32_t> offsets_;
  unsigned shift_ = 0;
  /// Prefix sums of the weights. Empty if every weight is 1.
  std::vector<std::int64_t> sums_;
};

/// Merges sorted ranges, and returns the quads whose weights add up to 1.
/// Requires: the weights of every other quad add up to 0.
class QuadCursor {
 public:
  /// `order` is the QuadOrder::first of the ranges.
  explicit QuadCursor(std::size_t order) : order_{order} {}

  void add(QuadSpan range) {
    if (first_.empty()) {
      first_ = range;
    } else if (!range.empty()) {
      others_.push_back(range);
    }
  }
  bool has_more() const { return !first_.empty(); }
  /// The next quads; perhaps none. Their weights have no meaning.
  QuadSpan next() { return others_.empty() ? std::exchange(first_, {}) : merge_next(); }

 private:
  QuadSpan merge_next();

  QuadOrder order_;
  /// Apart from the others, so that a single range needs no allocation.
  QuadSpan first_;
  std::vector<QuadSpan> others_;
};

}  // namespace braid::rdf
