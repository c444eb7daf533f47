// SPDX-License-Identifier: Apache-2.0
// Sorts many texts that begin alike, as ids and keys do, by comparing numbers.
//
// Threads: a pure function.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/coding.h"
#include "base/util/radix_sort.h"

namespace braid::base {

/// Orders the numbers below `count` by `text_at(number)`, a view. Eight bytes of each text are
/// looked at as a number, behind what all of them have in common; where those are equal, the next
/// eight, and so on.
template <class TextAt>
class TextOrder {
 public:
  TextOrder(std::size_t count, const TextAt& text_at)
      : text_at_(text_at), heads_(count), spare_(count > kFew ? count : 0) {
    for (std::size_t i = 0; i < count; ++i) heads_[i].number = i;
    if (count > 1) runs_.push_back({0, count, 0});
  }

  std::vector<std::size_t> sorted() && {
    while (!runs_.empty()) {
      const Run run = runs_.back();
      runs_.pop_back();
      sort(std::span(heads_).subspan(run.begin, run.size), run.from);
    }
    spare_ = std::vector<Head>();
    std::vector<std::size_t> out;
    out.reserve(heads_.size());
    for (const Head& head : heads_) out.push_back(head.number);
    return out;
  }

 private:
  // A text that ends within its head is filled up with zeros: that is its order, but among texts
  // which only zeros tell apart, where the shorter one comes first.
  struct Head {
    std::uint64_t word = 0;
    std::size_t number = 0;
  };
  static constexpr std::size_t kHeadBytes = 8;
  // Texts of which nothing before `from` differs.
  struct Run {
    std::size_t begin = 0;
    std::size_t size = 0;
    std::size_t from = 0;
  };
  // So few are compared as they are.
  static constexpr std::size_t kFew = 8;

  std::string_view text(const Head& head) const { return text_at_(head.number); }

  void sort(std::span<Head> heads, std::size_t from) {
    if (heads.size() <= kFew) {
      std::sort(heads.begin(), heads.end(), [&](const Head& left, const Head& right) {
        const int order = text(left).compare(text(right));
        return order != 0 ? order < 0 : left.number < right.number;
      });
      return;
    }
    from = common_end(heads, from);
    const bool have_ended = std::all_of(
        heads.begin(), heads.end(), [&](const Head& head) { return text(head).size() <= from; });
    if (have_ended) {
      std::sort(heads.begin(), heads.end(), [&](const Head& left, const Head& right) {
        return std::pair(text(left).size(), left.number) <
               std::pair(text(right).size(), right.number);
      });
      return;
    }
    sort_by_heads(heads, from);
  }

  // Where the first difference may be.
  std::size_t common_end(std::span<const Head> heads, std::size_t from) const {
    const std::string_view first = text(heads.front());
    std::size_t end = first.size();
    for (const Head& head : heads) {
      const std::string_view other = text(head).substr(0, end);
      std::size_t at = std::min(from, other.size());
      while (at < other.size() && other[at] == first[at]) ++at;
      end = at;
      if (end <= from) return from;
    }
    return end;
  }

  void sort_by_heads(std::span<Head> heads, std::size_t from) {
    for (Head& head : heads) {
      const std::string_view all = text(head);
      char bytes[kHeadBytes] = {};
      if (all.size() >= from + kHeadBytes) {
        std::copy_n(all.data() + from, kHeadBytes, bytes);
      } else if (all.size() > from) {
        all.copy(bytes, kHeadBytes, from);
      }
      head.word = big_endian_u64({bytes, kHeadBytes});
    }
    const auto key = [](const Head& head) { return head.word; };
    radix_sort(heads, std::span(spare_), key);
    for (std::size_t begin = 0; begin < heads.size();) {
      std::size_t end = begin + 1;
      while (end < heads.size() && key(heads[end]) == key(heads[begin])) ++end;
      if (end - begin > kFew) {
        const auto at = static_cast<std::size_t>(&heads[begin] - heads_.data());
        runs_.push_back({at, end - begin, from + kHeadBytes});
      } else if (end - begin > 1) {
        sort(heads.subspan(begin, end - begin), from);
      }
      begin = end;
    }
  }

  const TextAt& text_at_;
  std::vector<Head> heads_;
  std::vector<Head> spare_;
  std::vector<Run> runs_;
};

/// The numbers in the order of their texts; of equal texts, the lower number comes first.
template <class TextAt>
std::vector<std::size_t> order_of_texts(std::size_t count, const TextAt& text_at) {
  return TextOrder<TextAt>(count, text_at).sorted();
}

}  // namespace braid::base
