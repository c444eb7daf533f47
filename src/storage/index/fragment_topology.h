// SPDX-License-Identifier: Apache-2.0
// The edges of fragments between nodes of fragments, by row number. A topology that has a file is
// read in place at first, so that the cost of a query depends on the nodes that it visits. Once
// those reads have cost about as much as unpacking the arrays, it is unpacked. A topology whose
// file is missing or damaged is built from the fragments.
// Layer: index. Threads: immutable to its users; any thread.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "base/env/mutex.h"
#include "braid/result.h"
#include "storage/index/topology_file.h"
#include "storage/state/keys.h"

namespace braid::index {

using table::RowNumber;

class EdgesByType;

class FragmentTopology {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// `edges`, `sources` and `targets`: the fragments of the edge table and of its endpoint tables
  /// in `image`. Errors: those of `may_go_on` and of reading.
  static Result<std::shared_ptr<const FragmentTopology>> of(
      const table::Image& image, const std::shared_ptr<const table::FragmentRows>& edges,
      const std::shared_ptr<const table::FragmentRows>& sources,
      const std::shared_ptr<const table::FragmentRows>& targets, const table::MayGoOn& may_go_on);

  /// Of arrays whose offsets begin at these nodes, by direction.
  static std::shared_ptr<const FragmentTopology> of(TopologyArrays arrays,
                                                    std::array<RowNumber, 2> first_nodes);

  /// Of a file that is verified as a whole.
  static std::shared_ptr<const FragmentTopology> of(TopologyFile file, const NodeSpans& spans);

  /// Null unless its file has the edges of each type.
  const EdgesByType* by_type() const { return by_type_.get(); }

  /// Whether of() or patch_core() will find a file. Does not verify it.
  static bool is_stored(const table::Image& image, const schema::EdgeType& type);

  /// Edges of a node, as parallel arrays in the order of I5; none for a node beyond the fragments.
  struct Range {
    std::span<const RowNumber> nodes;
    std::span<const RowNumber> edges;
  };
  /// The edges that lead to `other`, or all if that is kNoRow. The result may point into `buffer`.
  Result<Range> read(state::Direction direction, RowNumber node, RowNumber other,
                     std::vector<RowNumber>& buffer) const {
    if (!is_unpacked()) return read_in_place(direction, node, other, buffer);
    const Range all = range(direction, node);
    if (other == table::kNoRow) return all;
    const auto [begin, end] = std::equal_range(all.nodes.begin(), all.nodes.end(), other);
    const auto edge = all.edges.begin() + (begin - all.nodes.begin());
    return Range{{begin, end}, {edge, edge + (end - begin)}};
  }
  Result<std::uint32_t> degree(state::Direction direction, RowNumber node) const;

  /// Once true, it stays true.
  bool is_unpacked() const { return is_unpacked_.load(std::memory_order_acquire); }
  /// Whether a read may still have to download from its files.
  bool needs_back_end() const { return !is_unpacked() && file_->is_partial(); }
  /// Verifies the whole file. Each array is then decoded on its first use.
  Status unpack() const BRAID_EXCLUDES(mutex_);
  /// Calls unpack() if that is cheaper than reading this many more nodes in place.
  Status expect(std::size_t node_count) const;

  // These five require is_unpacked().
  Range range(state::Direction direction, RowNumber node) const {
    const std::span<const std::uint32_t> begins = offsets(direction);
    node -= first_node(direction);
    if (std::size_t{node} + 1 >= begins.size()) return {};
    const std::uint32_t begin = begins[node];
    const std::uint32_t size = begins[std::size_t{node} + 1] - begin;
    return {nodes(direction).subspan(begin, size), edges(direction).subspan(begin, size)};
  }
  /// Where the range of each node from first_node() on begins, followed by where the last one ends.
  std::span<const std::uint32_t> offsets(state::Direction direction) const {
    return array(side_of(direction) + kOffsets);
  }
  std::span<const RowNumber> nodes(state::Direction direction) const {
    return array(side_of(direction) + kNodes);
  }
  std::span<const RowNumber> edges(state::Direction direction) const {
    return array(side_of(direction) + kEdges);
  }
  bool has_loop(RowNumber node) const { return node < loops_.size() && loops_[node]; }

  RowNumber first_node(state::Direction direction) const {
    return first_nodes_[static_cast<std::size_t>(direction)];
  }
  // These two are 0 unless it has only selected edges.
  std::size_t nodes_with_edges(state::Direction direction) const {
    return nodes_with_edges_[static_cast<std::size_t>(direction)];
  }
  std::size_t array_bytes() const { return array_bytes_; }

  /// Whether two edges go the same way between the same nodes.
  bool has_parallel() const { return facts_.has_parallel; }
  /// Whether an edge joins two rows of the same number.
  bool has_loops() const { return !facts_.loops.empty(); }
  /// Live edges an end of which is no live node of a fragment.
  const std::vector<RowNumber>& unresolved() const { return facts_.unresolved; }

  explicit FragmentTopology(Token) {}

 private:
  struct Tables {
    std::shared_ptr<const table::FragmentRows> edges, sources, targets;
    Result<TopologyArrays> build(const table::MayGoOn& may_go_on) const;
  };
  struct LazyArray {
    /// Set after the other members.
    std::atomic<bool> is_ready{false};
    std::span<const std::uint32_t> values;
    std::shared_ptr<char> memory;
    env::Mutex mutex;
  };

  /// The first array of a direction.
  static std::size_t side_of(state::Direction direction) {
    return direction == state::Direction::kOut ? 0 : std::size_t{kArraysPerSide};
  }
  std::span<const std::uint32_t> array(std::size_t which) const {
    if (!arrays_[which].is_ready.load(std::memory_order_acquire)) prepare(which);
    return arrays_[which].values;
  }
  void prepare(std::size_t which) const;
  /// Counts a read in place. False if unpacking is cheaper by now.
  bool charge(std::uint64_t edge_count) const;
  Result<Range> read_in_place(state::Direction direction, RowNumber node, RowNumber other,
                              std::vector<RowNumber>& buffer) const;

  std::optional<TopologyFile> file_;
  std::shared_ptr<const EdgesByType> by_type_;
  TopologyFacts facts_;
  std::array<RowNumber, 2> first_nodes_{};
  std::array<std::size_t, 2> nodes_with_edges_{};
  std::size_t array_bytes_ = 0;
  /// The cost of unpacking, less that of the reads so far.
  mutable std::atomic<std::int64_t> allowance_{0};
  mutable env::Mutex mutex_;
  // These three are written under the mutex, and not after `is_unpacked_` is set.
  mutable Tables tables_;
  mutable std::optional<TopologyArrays> built_;
  mutable std::vector<bool> loops_;
  mutable std::atomic<bool> is_unpacked_{false};
  mutable std::array<LazyArray, kTopologyArrays> arrays_;
};

}  // namespace braid::index
