// SPDX-License-Identifier: Apache-2.0
// A dictionary of RDF terms.
// Layer: sparql. Threads: values.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "query/lang/sparql/rdf/term.h"

namespace braid::rdf {

inline constexpr std::uint32_t kDefaultGraphId = 1;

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

}  // namespace braid::rdf
