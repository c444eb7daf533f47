// SPDX-License-Identifier: Apache-2.0
// The entries of a new index file whose keys have one head, such as the name of a property. Sorting
// each group alone takes less memory and time.
// Layer: index. Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/index/index_file.h"

namespace braid::index {

/// Entries may be added in any order. A row has one entry; if it is added again, one counts.
class KeyGroup {
 public:
  void add(std::string_view tail, std::uint32_t ordinal) {
    is_ordered_ = is_ordered_ && (ordinals_.empty() || ordinals_.back() < ordinal);
    tails_.append(tail);
    offsets_.push_back(tails_.size());
    ordinals_.push_back(ordinal);
  }
  /// The tail is the number's sort key. Requires: the head leaves room for all of it.
  void add_integer(std::int64_t number, std::uint32_t ordinal) {
    are_integers_ordered_ =
        are_integers_ordered_ && (integers_.empty() || integers_.back().ordinal < ordinal);
    integers_.push_back({number, ordinal});
  }

  void write(const std::string& head, IndexFileWriter& writer) &&;

 private:
  struct Integer {
    std::int64_t number = 0;
    std::uint32_t ordinal = 0;
  };

  std::string_view tail_at(std::size_t at) const {
    return {tails_.data() + offsets_[at], offsets_[at + 1] - offsets_[at]};
  }
  void sort_integers();
  void write_integers(const std::string& head, IndexFileWriter& writer);
  void order_by_row();
  std::vector<std::size_t> sorted() const;

  std::string tails_;
  std::vector<std::size_t> offsets_ = {0};
  std::vector<std::uint32_t> ordinals_;
  std::vector<Integer> integers_;
  // Whether the ordinals of each kind ascend strictly.
  bool is_ordered_ = true;
  bool are_integers_ordered_ = true;
};

}  // namespace braid::index
