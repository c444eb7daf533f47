// SPDX-License-Identifier: Apache-2.0
// An ordered set of short keys, for queues and timers.
//
// A scan of domain entries steps over every removed entry until a cleanup, so a queue with one
// entry for each element slows down as it is used. This set is a B+ tree whose pages are entries.
// It only makes point lookups, and their number does not depend on what was erased. Pages are
// freed when they become empty and are never merged.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "txn/domain/entry_buffer.h"

namespace braid::domain {

/// Appends 1 to 9 bytes whose byte order is the order of the numbers.
void put_ordered(std::string& key, std::uint64_t number);
/// Removes such a number from the front of `key`. Malformed input gives an arbitrary number.
std::uint64_t take_ordered(std::string_view& key);

class OrderedSet {
 public:
  /// The pages are the entries "NAME#NUMBER". An empty set has none.
  OrderedSet(EntryBuffer& entries, std::string name) : entries_(entries), name_(std::move(name)) {}

  /// Does nothing if the key is present.
  Status insert(std::string_view key);
  /// Does nothing if the key is absent.
  Status erase(std::string_view key);
  /// The least key that is not less than `from`.
  Result<std::optional<std::string>> first(std::string_view from = {});
  using Visitor = std::function<bool(std::string_view)>;
  /// Visits the keys in order, starting at `from`, until `visit` returns false. The visitor must
  /// not change the set.
  Status scan(std::string_view from, const Visitor& visit);
  /// Writes the changed pages to the buffer. Call it before EntryBuffer::effect().
  void flush();

 private:
  struct Page {
    /// In an inner page, keys[i] is the lower bound of children[i]; the first is ignored.
    std::vector<std::string> keys;
    /// Empty in a leaf.
    std::vector<std::uint64_t> children;
    /// In the root: the highest page number in use.
    std::uint64_t last_number = 0;
    bool is_changed = false;
  };
  struct Step {
    Page* page;
    std::size_t index;
  };

  std::string entry_key(std::uint64_t number) const;
  Result<Page*> load(std::uint64_t number);
  /// Extends `path` from page `number` down to the place of `key` in a leaf.
  Status descend(std::uint64_t number, std::string_view key, std::vector<Step>& path);
  /// Moves the elements from `index` on to a new page, and returns its number.
  std::uint64_t split(Page& page, std::size_t index);

  EntryBuffer& entries_;
  std::string name_;
  std::map<std::uint64_t, Page> pages_;
};

}  // namespace braid::domain
