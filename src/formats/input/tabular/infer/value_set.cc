// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/value_set.h"

#include <algorithm>
#include <charconv>
#include <functional>
#include <iterator>
#include <queue>
#include <utility>

#include "base/util/hash.h"
#include "base/util/radix_sort.h"
#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular::infer {

void ValueSet::add(std::string_view text) {
  std::int64_t number = 0;
  if (is_plain_integer(text) &&
      std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc()) {
    least_ = std::min(least_, static_cast<double>(number));
    greatest_ = std::max(greatest_, static_cast<double>(number));
  } else {
    has_only_integers_ = false;
  }
  constexpr std::size_t kUnsortedMin = 4'096;
  constexpr std::uint64_t kOddFactor = 0x9E3779B97F4A7C15;
  const std::uint64_t hash = base::xxh3_128(text).low;
  ++count_;
  if (text.empty()) ++empty_count_;
  last_ = hash;
  sequence_ = sequence_ * kOddFactor + hash;
  if (hash > limit_) return;
  hashes_.push_back(hash);
  if (hashes_.size() >= std::max(2 * sorted_, kUnsortedMin)) compact();
}

void ValueSet::compact() {
  const auto middle = hashes_.begin() + static_cast<std::ptrdiff_t>(sorted_);
  base::radix_sort(std::span(hashes_).subspan(sorted_), std::identity());
  std::inplace_merge(hashes_.begin(), middle, hashes_.end());
  const auto end = std::unique(hashes_.begin(), hashes_.end());
  has_duplicates_ = has_duplicates_ || end != hashes_.end();
  hashes_.erase(end, hashes_.end());
  sorted_ = hashes_.size();
}

void ValueSet::halve() {
  compact();
  limit_ /= 2;
  hashes_ = std::vector<std::uint64_t>(hashes_.begin(),
                                       std::upper_bound(hashes_.begin(), hashes_.end(), limit_));
  sorted_ = hashes_.size();
}

ValueSet ValueSet::without(const ValueSet& other) const {
  ValueSet rest;
  rest.has_only_integers_ = has_only_integers_;
  rest.limit_ = std::min(limit_, other.limit_);
  std::set_difference(hashes_.begin(),
                      std::upper_bound(hashes_.begin(), hashes_.end(), rest.limit_),
                      other.hashes_.begin(), other.hashes_.end(), std::back_inserter(rest.hashes_));
  rest.sorted_ = rest.hashes_.size();
  return rest;
}

std::size_t ValueSet::count_shared(const ValueSet& other) const {
  if (other.size() < size()) return other.count_shared(*this);
  std::size_t count = 0;
  if (size() < other.size() / 16) {
    auto at = other.hashes_.begin();
    for (const std::uint64_t hash : hashes_) {
      at = std::lower_bound(at, other.hashes_.end(), hash);
      if (at != other.hashes_.end() && *at == hash) ++count;
    }
    return count;
  }
  // The order of two hashes cannot be predicted, so the merge has no branch.
  for (std::size_t left = 0, right = 0; left < size() && right < other.size();) {
    const std::uint64_t own = hashes_[left];
    const std::uint64_t theirs = other.hashes_[right];
    count += static_cast<std::size_t>(own == theirs);
    left += static_cast<std::size_t>(own <= theirs);
    right += static_cast<std::size_t>(theirs <= own);
  }
  return count;
}

std::uint64_t ValueSet::distinct() const {
  return size() * (UINT64_MAX / std::max<std::uint64_t>(limit_, 1));
}

void ValueSet::remove(std::string_view text) {
  sorted_ -= std::erase(hashes_, base::xxh3_128(text).low);
}

void ValueSet::unite(const ValueSet& other) {
  std::vector<std::uint64_t> all;
  std::ranges::set_union(hashes_, other.hashes_, std::back_inserter(all));
  limit_ = std::min(limit_, other.limit_);
  hashes_.assign(all.begin(), std::ranges::upper_bound(all, limit_));
  sorted_ = hashes_.size();
  count_ += other.count_;
  least_ = std::min(least_, other.least_);
  greatest_ = std::max(greatest_, other.greatest_);
  has_only_integers_ = has_only_integers_ && other.has_only_integers_;
}

double ValueSet::share_in(const ValueSet& other) const {
  const auto comparable = std::ranges::upper_bound(hashes_, other.limit_) - hashes_.begin();
  if (comparable == 0) return 1;
  return static_cast<double>(count_shared(other)) / static_cast<double>(comparable);
}

bool ValueSet::spans_half_of(const ValueSet& other) const {
  return (greatest_ - least_) * 2 >= other.greatest_ - other.least_;
}

bool ValueSet::is_sparse() const {
  constexpr double kLargeNumber = 10'000;
  return greatest_ >= kLargeNumber && greatest_ - least_ > 100 * static_cast<double>(distinct());
}

std::uint64_t limit_value_sets(const std::vector<ValueSet*>& sets, std::uint64_t bytes_max) {
  constexpr std::size_t kSampleBytesMin = 4'096;
  std::uint64_t bytes = 0;
  for (const ValueSet* set : sets) bytes += set->memory_bytes();
  if (bytes <= bytes_max) return bytes;
  // The size of each set, and its distance from the end, so that the first of equal sets wins.
  std::priority_queue<std::pair<std::size_t, std::size_t>> largest;
  for (std::size_t i = 0; i < sets.size(); ++i)
    largest.emplace(sets[i]->memory_bytes(), sets.size() - i);
  while (bytes > bytes_max && largest.top().first > kSampleBytesMin) {
    const auto [size_bytes, from_end] = largest.top();
    largest.pop();
    ValueSet& set = *sets[sets.size() - from_end];
    set.halve();
    bytes = bytes - size_bytes + set.memory_bytes();
    largest.emplace(set.memory_bytes(), from_end);
  }
  return bytes;
}

}  // namespace braid::tabular::infer
