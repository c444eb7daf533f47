// SPDX-License-Identifier: Apache-2.0
// A persistent sparse array, indexed by row number: a radix tree with path copying. A copy takes
// constant time and shares all nodes, and a write copies one path.
//
// A flat bit filter answers most reads of unset rows with one load. Copies share the filter and
// only set bits in it, so it is a superset of the rows of each copy. Nodes and filters are charged
// to the pool of the caches. Layer: table. Threads: any may read or copy. One thread writes a copy
// before it shares that copy, and keeps the original alive until then.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "base/env/cache_charge.h"
#include "storage/table/row_map_filter.h"

namespace braid::table {

/// Every row has the value `T{}` at first. T is cheap to copy and to compare.
template <class T>
class RowMap {
 public:
  /// `rows` limits the size of the filter. Higher rows are allowed.
  explicit RowMap(std::size_t rows = 0)
      : words_max_(static_cast<std::uint32_t>(std::bit_ceil(std::min(rows / 64 + 1, kWordsMax)))) {}

  /// Whether set() was never called.
  bool empty() const { return root_ == nullptr; }

  const T& operator[](std::uint32_t row) const {
    if (words_ == nullptr) return kUnset;
    const std::uint64_t word = words_[(row / 64) & word_mask_].load(std::memory_order_relaxed);
    return ((word >> (row % 64)) & 1U) == 0 ? kUnset : find(row);
  }

  void set(std::uint32_t row, T value) {
    if (filter_ == nullptr || filter_->is_full()) grow_filter();
    filter_->add(row);
    while ((row >> shift_) >= kFanOut) add_level();
    Link* link = &root_;
    for (unsigned shift = shift_; shift > 0; shift -= kBits)
      link = &writable<Inner>(*link)[(row >> shift) % kFanOut];
    writable<Leaf>(*link)[row % kFanOut] = std::move(value);
  }

  /// The first row in [begin, end) whose value is not `T{}`; otherwise `end`.
  std::uint32_t next(std::uint32_t begin, std::uint32_t end) const {
    for (std::uint64_t row = begin; !empty() && row < end && (row >> shift_) < kFanOut;) {
      const void* node = root_.get();
      unsigned shift = shift_;
      for (; shift > 0; shift -= kBits) {
        node = child(node, (row >> shift) % kFanOut);
        if (node == nullptr) break;
      }
      if (value_of(node, row % kFanOut) != kUnset) return static_cast<std::uint32_t>(row);
      row = ((row >> shift) + 1) << shift;
    }
    return end;
  }

  /// The rows whose values differ, ascending. Skips the nodes that both maps share.
  std::vector<std::uint32_t> differences(const RowMap& other) const {
    std::vector<std::uint32_t> rows;
    if (shift_ > other.shift_) return other.differences(*this);
    if (shift_ < other.shift_) {
      RowMap taller = *this;
      taller.add_level();
      return taller.differences(other);
    }
    compare(root_.get(), other.root_.get(), shift_, 0, rows);
    return rows;
  }

 private:
  static constexpr unsigned kBits = 5;
  static constexpr std::uint32_t kFanOut = 1U << kBits;
  static constexpr std::size_t kWordsMax = std::size_t{1} << 14U;
  static inline const T kUnset{};

  using Link = std::shared_ptr<void>;
  template <class Slot>
  struct Node {
    std::array<Slot, kFanOut> slots{};
    env::CacheCharge charge{sizeof(Node) + env::CacheCharge::kOverheadBytes};
  };
  using Inner = Node<Link>;
  using Leaf = Node<T>;

  static const void* child(const void* inner, std::size_t slot) {
    return inner == nullptr ? nullptr : static_cast<const Inner*>(inner)->slots[slot].get();
  }
  static const T& value_of(const void* leaf, std::size_t slot) {
    return leaf == nullptr ? kUnset : static_cast<const Leaf*>(leaf)->slots[slot];
  }
  template <class Kind>
  static auto& writable(Link& link) {
    if (link == nullptr) {
      link = std::make_shared<Kind>();
    } else if (link.use_count() > 1) {
      link = std::make_shared<Kind>(*static_cast<const Kind*>(link.get()));
    }
    return static_cast<Kind*>(link.get())->slots;
  }
  static void compare(const void* left, const void* right, unsigned shift, std::uint32_t first,
                      std::vector<std::uint32_t>& rows) {
    if (left == right) return;
    for (std::uint32_t i = 0; i < kFanOut; ++i) {
      if (shift == 0) {
        if (value_of(left, i) != value_of(right, i)) rows.push_back(first + i);
      } else if (child(left, i) != child(right, i)) {
        compare(child(left, i), child(right, i), shift - kBits, first + (i << shift), rows);
      }
    }
  }

  const T& find(std::uint32_t row) const {
    if ((row >> shift_) >= kFanOut) return kUnset;
    const void* node = root_.get();
    for (unsigned shift = shift_; shift > 0; shift -= kBits)
      node = child(node, (row >> shift) % kFanOut);
    return value_of(node, row % kFanOut);
  }
  void add_level() {
    shift_ += kBits;
    if (root_ == nullptr) return;
    Link top;
    writable<Inner>(top)[0] = root_;
    root_ = std::move(top);
  }
  void grow_filter() {
    std::shared_ptr<RowMapFilter> next = filter_;
    if (next == nullptr)
      next = std::make_shared<RowMapFilter>(RowMapFilter::kFirstWords, words_max_);
    while (next->is_full()) next = next->larger();
    add_rows(root_.get(), shift_, 0, *next);
    filter_ = std::move(next);
    words_ = filter_->words();
    word_mask_ = filter_->word_mask();
  }
  /// Adds the rows below the node that pass the current filter.
  void add_rows(const void* node, unsigned shift, std::uint32_t first, RowMapFilter& out) const {
    for (std::uint32_t i = 0; node != nullptr && i < kFanOut; ++i) {
      if (shift > 0) {
        add_rows(child(node, i), shift - kBits, first + (i << shift), out);
      } else if (&(*this)[first + i] != &kUnset) {
        out.add(first + i);
      }
    }
  }

  /// The data of `filter_`; null until the first write.
  const std::atomic<std::uint64_t>* words_ = nullptr;
  std::uint32_t word_mask_ = 0;
  /// `row >> shift_` is the row's slot in the root.
  unsigned shift_ = 0;
  Link root_;
  std::shared_ptr<RowMapFilter> filter_;
  std::uint32_t words_max_;
};

}  // namespace braid::table
