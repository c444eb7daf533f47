// SPDX-License-Identifier: Apache-2.0
// The audit tree: a Merkle tree (RFC 6962) whose leaves are the chain hashes of the records. Its
// root stands for all of them, and a few of its hashes prove one (docs/formats/proof.md).
//
// Invariants
//   L15  The tree up to a position is a function of the records up to it: not of segments, groups
//        or sessions, nor of what came later.
// Nothing of it is stored: it is made from the log when somebody asks.
// Threads: functions of their arguments; a TreeHasher belongs to one thread.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/log/log.h"

namespace braid::log {

/// Some neighbouring leaves; the record at position p is leaf p - 1.
struct LeafRange {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  friend bool operator==(const LeafRange&, const LeafRange&) = default;
};

/// The subtrees beside the way from `leaf` up to the root of a tree of `size` leaves, in this
/// order. Requires: leaf < size.
std::vector<LeafRange> ranges_beside(std::uint64_t leaf, std::uint64_t size);

/// The subtrees of a tree of `size` leaves that end at `boundary`, or do not reach over it: they
/// are all of the tree, and the ones before `boundary` are all of the tree that ended there. The
/// one that ends there comes first, then those beside the way up. Requires: 0 < boundary <= size.
std::vector<LeafRange> ranges_around(std::uint64_t boundary, std::uint64_t size);

/// The root of leaves that come one by one.
class TreeHasher {
 public:
  void add(std::string_view leaf);
  base::Digest root() const;

 private:
  std::uint64_t count_ = 0;
  /// The roots of the complete subtrees so far, the largest first: one for each bit of count_.
  std::vector<base::Digest> complete_;
};

/// The root of each range, as a tree of its own; reads the log once. `history_reclaimed` if it does
/// not go back to its first record any more. Requires: nothing beyond the log's end.
Result<std::vector<base::Digest>> roots_of(const CommitLog& log,
                                           const std::vector<LeafRange>& ranges);

/// The hash that somebody keeps to have all records up to `position` proven: of the graph, the
/// position and the root.
base::Digest audit_head(const GraphId& graph, Position position, const base::Digest& root);

}  // namespace braid::log
