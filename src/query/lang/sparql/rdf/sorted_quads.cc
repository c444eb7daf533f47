// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/sorted_quads.h"

#include <algorithm>
#include <numeric>

namespace braid::rdf {

QuadOrder QuadOrder::for_pattern(const IdQuad& pattern) {
  QuadOrder order{0, 0};
  if (pattern[0] == 0 && pattern[1] != 0) {
    order.first = 1;
  } else if (pattern[1] == 0 && pattern[2] != 0) {
    order.first = 2;
  } else if (pattern[0] == 0) {
    order.first = 3;
  }
  while (order.length < 4 && pattern[order.position(order.length)] != 0) ++order.length;
  return order;
}

SortedQuads::SortedQuads(QuadSpan input, std::size_t position) : quads_(input.size()) {
  constexpr std::size_t kBucketsPerQuadMax = 4;
  if (input.empty()) return;
  const auto term_of = [position](const WeightedQuad& entry) { return entry.quad[position]; };
  const std::size_t highest = term_of(*std::ranges::max_element(input, {}, term_of));
  while ((highest >> shift_) > kBucketsPerQuadMax * input.size()) ++shift_;
  offsets_.resize((highest >> shift_) + 3);
  bool has_weights = false;
  for (const WeightedQuad& entry : input) {
    ++offsets_[(term_of(entry) >> shift_) + 2];
    has_weights = has_weights || entry.weight != 1;
  }
  std::partial_sum(offsets_.begin(), offsets_.end(), offsets_.begin());
  for (const WeightedQuad& entry : input)
    quads_[offsets_[(term_of(entry) >> shift_) + 1]++] = entry;
  for (std::size_t i = 1; shift_ != 0 && i < offsets_.size(); ++i) {
    const auto bucket = std::span(quads_).subspan(offsets_[i - 1], offsets_[i] - offsets_[i - 1]);
    if (!std::ranges::is_sorted(bucket, {}, term_of)) std::ranges::stable_sort(bucket, {}, term_of);
  }
  if (!has_weights) return;
  sums_.resize(quads_.size() + 1);
  for (std::size_t i = 0; i < quads_.size(); ++i) sums_[i + 1] = sums_[i] + quads_[i].weight;
}

QuadSpan SortedQuads::range(const IdQuad& pattern, QuadOrder order) const {
  if (order.length == 0) return quads_;
  const std::size_t bucket = pattern[order.first] >> shift_;
  if (bucket + 1 >= offsets_.size() || offsets_[bucket] == offsets_[bucket + 1]) return {};
  const QuadSpan quads = all().subspan(offsets_[bucket], offsets_[bucket + 1] - offsets_[bucket]);
  if (order.length > 2) {
    const auto [begin, end] = std::ranges::equal_range(quads, pattern, order, &WeightedQuad::quad);
    return {begin, end};
  }
  // One or two terms are compared as a single number.
  const auto key_of = [first = order.first,
                       last = order.position(order.length - 1)](const WeightedQuad& entry) {
    return (std::uint64_t{entry.quad[first]} << 32U) | entry.quad[last];
  };
  const auto [begin, end] = std::ranges::equal_range(quads, key_of({pattern}), {}, key_of);
  return {begin, end};
}

std::int64_t SortedQuads::weight_of(QuadSpan part) const {
  if (sums_.empty() || part.empty()) return std::ssize(part);
  const auto begin = static_cast<std::size_t>(part.data() - quads_.data());
  return sums_[begin + part.size()] - sums_[begin];
}

QuadSpan QuadCursor::merge_next() {
  const auto head_of = [](QuadSpan range) { return range.front().quad; };
  for (QuadSpan& other : others_) {
    if (order_(head_of(other), head_of(first_))) std::swap(other, first_);
  }
  const IdQuad limit = head_of(*std::ranges::min_element(others_, order_, head_of));
  std::int32_t weight = first_.front().weight;
  QuadSpan found = first_.first(1);
  if (limit != head_of(first_)) {
    found = {first_.begin(), std::ranges::lower_bound(first_, limit, order_, &WeightedQuad::quad)};
  } else {
    for (QuadSpan& other : others_) {
      if (head_of(other) != limit) continue;
      weight += other.front().weight;
      other = other.subspan(1);
    }
    std::erase_if(others_, [](QuadSpan other) { return other.empty(); });
  }
  first_ = first_.subspan(found.size());
  if (first_.empty() && !others_.empty()) {
    first_ = others_.back();
    others_.pop_back();
  }
  return weight > 0 ? found : QuadSpan();
}

}  // namespace braid::rdf
