// SPDX-License-Identifier: Apache-2.0
// The term numbers of one request. A request may number terms before it needs a QuadIndex, and
// those numbers stay valid. The index is shared, so it never receives the request's terms.
// Layer: sparql. Threads: one.
#pragma once

#include <bitset>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "query/lang/sparql/rdf/quad_index.h"

namespace braid::rdf {

class RequestTerms {
 public:
  /// At most once.
  void attach(QuadIndexPointer attached);
  /// Null before attach().
  const QuadIndex* index() const { return index_.get(); }

  std::uint32_t intern(const Term& value);
  const Term& at(std::uint32_t id) const {
    return id < kIndexed ? local_.at(id) : index_->term(id - kIndexed);
  }
  std::uint64_t size_bytes() const { return local_.size_bytes(); }

  /// The number that the index uses. A term that the index lacks gets one that matches no quad.
  std::uint32_t to_index(std::uint32_t id) const {
    if (id >= kIndexed) return id - kIndexed;
    return id < index_ids_.size() ? index_ids_[id] : kIndexed;
  }
  IdQuad to_index(const IdQuad& quad) const {
    return {to_index(quad[0]), to_index(quad[1]), to_index(quad[2]), to_index(quad[3])};
  }
  std::uint32_t from_index(std::uint32_t id) const {
    if (!may_be_local_[id % may_be_local_.size()]) return id + kIndexed;
    const auto found = local_ids_.find(id);
    return found == local_ids_.end() ? id + kIndexed : found->second;
  }
  IdQuad from_index(const IdQuad& quad) const {
    return {from_index(quad[0]), from_index(quad[1]), from_index(quad[2]),
            quad[3] == kDefaultGraphId ? kDefaultGraphId : from_index(quad[3])};
  }

 private:
  /// Added to the numbers of the index.
  static constexpr std::uint32_t kIndexed = std::uint32_t{1} << 31U;

  std::uint32_t find_in_index(const Term& value) const;

  QuadIndexPointer index_;
  TermNumbers local_;
  // These translate the terms that were numbered before attach().
  std::vector<std::uint32_t> index_ids_;
  std::unordered_map<std::uint32_t, std::uint32_t> local_ids_;
  std::bitset<1024> may_be_local_;
};

}  // namespace braid::rdf
