// SPDX-License-Identifier: Apache-2.0
// The blame of the rows that a commit wrote, stored so that it outlasts the versions that it was
// traced through (docs/formats/records.md#origins-of-merged-values). It names only commits: ids,
// property names and values cannot be read from it, so neither expiry nor erasure has to change it.
// Threads: values.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/domain.h"
#include "storage/manifest/root.h"

namespace braid::history {

struct Origin {
  Position commit;
  /// 0 if no merge brought the value in.
  Position merge;
  bool is_complete = true;
  /// False if `commit` is a merge that stands for an unknown author.
  bool has_actor = true;
  friend auto operator<=>(const Origin&, const Origin&) = default;
};

/// Hashes that identify one property of one row.
struct OriginKey {
  std::uint64_t property = 0;
  std::uint64_t row = 0;
  friend auto operator<=>(const OriginKey&, const OriginKey&) = default;
};

/// A binary trie over the bits of the keys, which branches only until the origins are equal.
class MergeOrigins {
 public:
  struct Entry {
    OriginKey key;
    Origin origin;
  };
  static MergeOrigins build(std::vector<Entry> entries);
  /// `corrupt`.
  static Result<MergeOrigins> parse(std::string_view text);
  /// Null for an empty text.
  static Result<std::shared_ptr<const MergeOrigins>> parse_shared(std::string_view text);
  std::string text() const;

  bool empty() const { return nodes_.empty(); }
  std::uint64_t memory_bytes() const;
  /// Arbitrary for a key that was not among the entries. Requires: not empty.
  const Origin& find(const OriginKey& key) const;

 private:
  /// In preorder, so the child for a clear bit follows its parent.
  struct Node {
    /// The bit that an inner node tests, or the index of a leaf's origin.
    std::uint32_t value = 0;
    /// The child for a set bit; 0 in a leaf.
    std::uint32_t set_child = 0;
  };

  std::vector<Origin> origins_;
  std::vector<Node> nodes_;
};

/// MergeOrigins::text() by the position of the commit.
using OriginTexts = std::map<Position, std::string>;

/// Nullopt if the commit has not been traced.
Result<std::optional<std::string>> stored_origins(const manifest::Root& root, Position commit);
Result<bool> has_stored_origins(const manifest::Root& root);
DomainRequest store_origins(const OriginTexts& texts);

}  // namespace braid::history
