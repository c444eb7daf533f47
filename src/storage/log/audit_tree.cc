// SPDX-License-Identifier: Apache-2.0
#include "storage/log/audit_tree.h"

#include <algorithm>
#include <bit>

#include "base/util/assert.h"
#include "base/util/coding.h"

namespace braid::log {
namespace {

constexpr std::string_view kHead = "braid audit head 1\n";
// Leaves and nodes begin differently: no node can be shown as a leaf.
constexpr std::string_view kLeaf("\0", 1);
constexpr std::string_view kNode("\1", 1);

base::Digest node_of(const base::Digest& left, const base::Digest& right) {
  return base::sha256({kNode, base::as_view(left), base::as_view(right)});
}

/// Goes down from `subtree` to its half with `leaf`, and returns the other one.
LeafRange descend(LeafRange& subtree, std::uint64_t leaf) {
  const std::uint64_t left = std::bit_floor(subtree.end - subtree.begin - 1);
  const std::uint64_t middle = subtree.begin + left;
  const bool is_left = leaf < middle;
  const LeafRange other =
      is_left ? LeafRange{middle, subtree.end} : LeafRange{subtree.begin, middle};
  (is_left ? subtree.end : subtree.begin) = middle;
  return other;
}

}  // namespace

std::vector<LeafRange> ranges_beside(std::uint64_t leaf, std::uint64_t size) {
  BRAID_ASSERT(leaf < size);
  std::vector<LeafRange> ranges;
  LeafRange subtree{0, size};
  while (subtree.end - subtree.begin > 1) ranges.push_back(descend(subtree, leaf));
  std::reverse(ranges.begin(), ranges.end());
  return ranges;
}

std::vector<LeafRange> ranges_around(std::uint64_t boundary, std::uint64_t size) {
  BRAID_ASSERT(0 < boundary && boundary <= size);
  std::vector<LeafRange> ranges;
  LeafRange subtree{0, size};
  while (subtree.end > boundary) ranges.push_back(descend(subtree, boundary - 1));
  ranges.push_back(subtree);
  std::reverse(ranges.begin(), ranges.end());
  return ranges;
}

void TreeHasher::add(std::string_view leaf) {
  base::Digest subtree = base::sha256({kLeaf, leaf});
  for (std::uint64_t before = count_; (before & 1U) != 0; before >>= 1U) {
    subtree = node_of(complete_.back(), subtree);
    complete_.pop_back();
  }
  complete_.push_back(subtree);
  ++count_;
}

base::Digest TreeHasher::root() const {
  if (complete_.empty()) return base::sha256("");
  base::Digest root = complete_.back();
  for (auto left = complete_.rbegin() + 1; left != complete_.rend(); ++left) {
    root = node_of(*left, root);
  }
  return root;
}

Result<std::vector<base::Digest>> roots_of(const CommitLog& log,
                                           const std::vector<LeafRange>& ranges) {
  LeafRange all{UINT64_MAX, 0};
  for (const LeafRange& range : ranges) {
    all = {std::min(all.begin, range.begin), std::max(all.end, range.end)};
  }
  std::vector<TreeHasher> hashers(ranges.size());
  if (all.begin < all.end) {
    BRAID_ASSERT(all.end <= log.tail().last.value);
    BRAID_TRY(log.read(Position{all.begin + 1}, Position{all.end}, [&](const Record& record) {
      const std::uint64_t leaf = record.position.value - 1;  // L15
      for (std::size_t i = 0; i < ranges.size(); ++i) {
        const bool is_inside = ranges[i].begin <= leaf && leaf < ranges[i].end;
        if (is_inside) hashers[i].add(base::as_view(record.hash));
      }
      return Status(Unit{});
    }));
  }
  std::vector<base::Digest> roots;
  roots.reserve(hashers.size());
  for (const TreeHasher& hasher : hashers) roots.push_back(hasher.root());
  return roots;
}

base::Digest audit_head(const GraphId& graph, Position position, const base::Digest& root) {
  base::ByteWriter covered;
  covered.raw(kHead);
  covered.array(graph.ulid.bytes);
  covered.u64(position.value);
  covered.array(root);
  return base::sha256(covered.view());
}

}  // namespace braid::log
