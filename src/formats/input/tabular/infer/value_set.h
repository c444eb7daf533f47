// SPDX-License-Identifier: Apache-2.0
// The distinct values of a column, as 64-bit hashes.
//
// To save memory, a set keeps only the hashes up to a limit. A value is then in all sets or in none
// below their common limit, so the samples can still be compared.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string_view>
#include <vector>

namespace braid::tabular::infer {

class ValueSet {
 public:
  void add(std::string_view text);
  /// The hash of the value that was added last.
  std::uint64_t last() const { return last_; }
  /// Keeps about half of the values.
  void halve();
  std::size_t memory_bytes() const { return hashes_.capacity() * sizeof(std::uint64_t); }
  /// How many values were added, with repetitions.
  std::uint64_t count() const { return count_; }
  /// How many of them were the empty string.
  std::uint64_t empty_count() const { return empty_count_; }
  /// Whether every value is the text of an I64.
  bool has_only_integers() const { return has_only_integers_; }
  bool has_integers() const { return least_ <= greatest_; }
  bool is_sampled() const { return limit_ != UINT64_MAX; }
  /// Whether both received the same values in the same order.
  bool is_same_sequence(const ValueSet& other) const {
    return count_ == other.count_ && sequence_ == other.sequence_;
  }

  /// Sorts the values and removes repetitions. The methods below require it.
  void compact();
  bool has_duplicates() const { return has_duplicates_; }
  std::size_t size() const { return hashes_.size(); }
  /// The number of distinct values; an estimate if this is a sample.
  std::uint64_t distinct() const;
  void remove(std::string_view text);
  /// Adds the values of `other`, which do not count as repetitions.
  void unite(const ValueSet& other);
  /// The part of the values that `other` has; 1 if there are none to compare.
  double share_in(const ValueSet& other) const;
  /// Of integers: whether they extend over half of the range of those of `other`.
  bool spans_half_of(const ValueSet& other) const;
  /// Of integers: whether a number up to the largest is unlikely to be among them by chance.
  bool is_sparse() const;
  /// Of integers: whether some between the least and the greatest are missing.
  bool has_gaps() const { return greatest_ - least_ >= static_cast<double>(distinct()); }
  /// The values that `other` is known to lack.
  ValueSet without(const ValueSet& other) const;
  /// How many values `other` is known to have.
  std::size_t count_shared(const ValueSet& other) const;

 private:
  std::vector<std::uint64_t> hashes_;
  std::size_t sorted_ = 0;
  std::uint64_t limit_ = UINT64_MAX;
  std::uint64_t count_ = 0;
  std::uint64_t empty_count_ = 0;
  std::uint64_t sequence_ = 0;
  std::uint64_t last_ = 0;
  double least_ = std::numeric_limits<double>::max();
  double greatest_ = 0;
  bool has_duplicates_ = false;
  bool has_only_integers_ = true;
};

/// Halves the largest sets until all fit. Returns their memory.
std::uint64_t limit_value_sets(const std::vector<ValueSet*>& sets, std::uint64_t bytes_max);

}  // namespace braid::tabular::infer
