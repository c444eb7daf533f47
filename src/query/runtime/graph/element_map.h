// SPDX-License-Identifier: Apache-2.0
// A hash map from nodes to numbers that is cleared in constant time, for repeated searches.
// Layer: runtime. Threads: one.
#pragma once

#include <utility>
#include <vector>

#include "query/runtime/graph/element.h"

namespace braid::runtime {

class ElementMap {
 public:
  static constexpr std::uint32_t kAbsent = UINT32_MAX;

  /// The number of the element, which is `number` if the element is new.
  std::uint32_t insert(Element element, std::uint32_t number) {
    if (2 * size_ >= entries_.size()) grow();
    Entry& entry = entry_of(element);
    if (entry.generation != generation_) {
      entry = {element, number, generation_};
      ++size_;
    }
    return entry.number;
  }

  std::uint32_t find(Element element) const {
    if (size_ == 0) return kAbsent;
    const Entry& entry = entries_[position_of(element)];
    return entry.generation == generation_ ? entry.number : kAbsent;
  }
  std::size_t size() const { return size_; }

  void clear() {
    size_ = 0;
    if (++generation_ == 0) *this = {};
  }

 private:
  struct Entry {
    Element element = kNoElement;
    std::uint32_t number = 0;
    /// The entry is free unless this is the map's.
    std::uint32_t generation = 0;
  };

  Entry& entry_of(Element element) { return entries_[position_of(element)]; }
  std::size_t position_of(Element element) const {
    for (std::size_t at = static_cast<std::uint64_t>(element) * 0x9E3779B97F4A7C15U >> 32U;; ++at) {
      at &= entries_.size() - 1;
      if (entries_[at].generation != generation_ || entries_[at].element == element) return at;
    }
  }

  void grow() {
    const std::size_t size = entries_.empty() ? 64 : 2 * entries_.size();
    for (const Entry& entry : std::exchange(entries_, std::vector<Entry>(size))) {
      if (entry.generation == generation_) entry_of(entry.element) = entry;
    }
  }

  std::vector<Entry> entries_;
  std::size_t size_ = 0;
  std::uint32_t generation_ = 1;
};

}  // namespace braid::runtime
