// SPDX-License-Identifier: Apache-2.0
// A hash map from ids to rows that keeps its entries in insertion order. Adding an entry
// invalidates references to the others.
// Layer: table. Threads: one.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/assert.h"
#include "storage/table/change_set.h"
#include "storage/table/text_index.h"

namespace braid::table {

class RowsById {
 public:
  using Entry = std::pair<std::string, std::optional<RowImage>>;

  std::size_t size() const { return entries_.size(); }
  auto begin() const { return entries_.begin(); }
  auto end() const { return entries_.end(); }
  /// The caller must not change the id.
  Entry& operator[](std::size_t position) { return entries_[position]; }

  auto find(std::string_view id) const {
    if (entries_.empty()) return end();
    const auto position = index_->find(TextIndex::hash_of(id),
                                       [&](std::uint32_t at) { return entries_[at].first == id; });
    return position ? begin() + *position : end();
  }
  bool contains(std::string_view id) const { return find(id) != end(); }
  const std::optional<RowImage>& at(std::string_view id) const {
    const auto found = find(id);
    BRAID_ASSERT(found != end());
    return found->second;
  }

  /// Requires: it has no entry with this id.
  void add(std::string id) {
    reserve(size() + 1);
    entries_.emplace_back(std::move(id), std::nullopt);
    index_entry(size() - 1);
  }
  void reserve(std::size_t count) {
    if (count <= capacity_) return;
    capacity_ = std::max(count, 2 * capacity_);
    entries_.reserve(capacity_);
    index_.emplace(capacity_);
    for (std::size_t position = 0; position < size(); ++position) index_entry(position);
  }

 private:
  void index_entry(std::size_t position) {
    index_->find_or_add(TextIndex::hash_of(entries_[position].first),
                        static_cast<std::uint32_t>(position), [](std::uint32_t) { return false; });
  }

  std::vector<Entry> entries_;
  std::optional<TextIndex> index_;
  std::size_t capacity_ = 0;
};

}  // namespace braid::table
