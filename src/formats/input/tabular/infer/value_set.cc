// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/value_set.h"

#include <algorithm>
#include <iterator>

#include "base/util/hash.h"
#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular {

void ValueSet::add(std::string_view text) {
  has_only_integers_ = has_only_integers_ && is_plain_integer(text) &&
                       (text.size() < 19 || (text.size() == 19 && text <= "9223372036854775807"));
  constexpr std::size_t kUnsortedMin = 4'096;
  constexpr std::uint64_t kOddFactor = 0x9E3779B97F4A7C15;
  const std::uint64_t hash = base::xxh3_128(text).low;
  ++count_;
  sequence_ = sequence_ * kOddFactor + hash;
  if (hash > limit_) return;
  hashes_.push_back(hash);
  if (hashes_.size() >= std::max(2 * sorted_, kUnsortedMin)) compact();
}

void ValueSet::compact() {
  const auto middle = hashes_.begin() + static_cast<std::ptrdiff_t>(sorted_);
  std::sort(middle, hashes_.end());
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
  rest.limit_ = std::min(limit_, other.limit_);
  std::set_difference(hashes_.begin(),
                      std::upper_bound(hashes_.begin(), hashes_.end(), rest.limit_),
                      other.hashes_.begin(), other.hashes_.end(), std::back_inserter(rest.hashes_));
  rest.sorted_ = rest.hashes_.size();
  return rest;
}

std::size_t ValueSet::count_shared(const ValueSet& other) const {
  const auto end = std::upper_bound(hashes_.begin(), hashes_.end(), other.limit_);
  return static_cast<std::size_t>(end - hashes_.begin()) - without(other).size();
}

}  // namespace braid::tabular
