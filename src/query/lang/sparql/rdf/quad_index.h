// SPDX-License-Identifier: Apache-2.0
// The quads of one snapshot as numbers, sorted so that each pattern is a range.
// Layer: sparql. Threads: a QuadIndex is immutable; any thread may read it.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <span>
#include <vector>

#include "query/lang/sparql/rdf/term.h"

namespace braid::rdf {

/// Subject, predicate, object and graph. In a pattern, 0 matches any term and any graph.
using IdQuad = std::array<std::uint32_t, 4>;
inline constexpr std::uint32_t kDefaultGraphId = 1;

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

/// Numbers terms consecutively. References to its terms stay valid, also if it is moved.
class TermNumbers {
 public:
  explicit TermNumbers(std::uint32_t first = kDefaultGraphId + 1) : first_(first) {}

  /// 0 if the term has no number.
  std::uint32_t find(const Term& term) const { return slots_[slot_of(term, hash_of(term))].id; }
  std::uint32_t add(const Term& term);
  const Term& at(std::uint32_t id) const { return terms_[id - first_]; }
  std::uint32_t begin_id() const { return first_; }
  std::uint32_t end_id() const { return first_ + static_cast<std::uint32_t>(terms_.size()); }
  /// Forgets the terms from this number on.
  void truncate(std::uint32_t id);
  std::uint64_t size_bytes() const { return bytes_; }

 private:
  struct Slot {
    std::uint32_t hash = 0;
    std::uint32_t id = 0;
  };
  static std::uint32_t hash_of(const Term& term);
  std::size_t slot_of(const Term& term, std::uint32_t hash) const;
  void rehash();

  std::uint32_t first_;
  std::deque<Term> terms_;
  std::vector<Slot> slots_ = std::vector<Slot>(16);
  std::uint64_t bytes_ = 0;
};

class QuadIndex {
 public:
  static constexpr std::uint64_t kBytesPerQuad = 5 * sizeof(IdQuad);

  /// `quads` may have duplicates. `graphs` are the named graphs that may be empty.
  QuadIndex(TermNumbers numbers, std::vector<IdQuad> quads, std::vector<std::uint32_t> graphs);

  const TermNumbers& terms() const { return terms_; }
  /// Sorted.
  const std::vector<std::uint32_t>& named_graphs() const { return graphs_; }
  /// The matching quads, and perhaps others that differ in their graph.
  std::span<const IdQuad> range(const IdQuad& pattern) const;
  std::uint64_t size_bytes() const {
    return terms_.size_bytes() + (sorted_[0].size() * kBytesPerQuad);
  }

 private:
  /// A stable counting sort into sorted_[position].
  void sort_by(std::size_t position, const std::vector<IdQuad>& quads);

  TermNumbers terms_;
  std::vector<std::uint32_t> graphs_;
  /// By QuadOrder::first.
  std::array<std::vector<IdQuad>, 4> sorted_;
  /// Where the quads of each leading term begin.
  std::array<std::vector<std::uint32_t>, 4> offsets_;
};

}  // namespace braid::rdf
