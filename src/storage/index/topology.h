// SPDX-License-Identifier: Apache-2.0
// Which nodes an edge type connects, by the numbers of rows (table/numbered_rows.h): what queries
// that walk over many nodes use. It is read from its file, or else built from the fragments, and
// kept for as long as these stay; delta rows are laid over it for each image.
//
// Invariants
//   I5  neighbors(d, n) is exactly the live edges of the table whose source (kOut) or destination
//       (kIn) is n, each with its other end, ascending by that end and then by edge.
// Layer: index. Threads: immutable; any thread.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "base/env/mutex.h"
#include "braid/result.h"
#include "storage/index/topology_file.h"
#include "storage/state/keys.h"
#include "storage/table/numbered_rows.h"

namespace braid::index {

using table::RowNumber;

struct Neighbor {
  RowNumber node = table::kNoRow;
  RowNumber edge = table::kNoRow;
  friend auto operator<=>(const Neighbor&, const Neighbor&) = default;
};

/// The edges of fragments between nodes of fragments.
class FragmentTopology {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// `edges`, `sources` and `targets`: the fragments of the edge type's table and of its ends' as
  /// `image` sees them. `may_go_on`: asked now and then; an error of it ends the work. Errors: of
  /// it, of reading, `corrupt`.
  static Result<std::shared_ptr<const FragmentTopology>> of(
      const table::Image& image, const std::shared_ptr<const table::FragmentRows>& edges,
      const std::shared_ptr<const table::FragmentRows>& sources,
      const std::shared_ptr<const table::FragmentRows>& targets,
      const std::function<Status()>& may_go_on);

  /// Whether of() will find a file. Does not verify it.
  static bool is_stored(const table::Image& image, const schema::EdgeType& type);

  /// Edges of a node, as parallel arrays in the order of I5; none for a node beyond the fragments.
  struct Range {
    std::span<const RowNumber> nodes;
    std::span<const RowNumber> edges;
  };
  Range range(state::Direction direction, RowNumber node) const {
    const std::span<const std::uint32_t> begins = offsets(direction);
    if (std::size_t{node} + 1 >= begins.size()) return {};
    const std::uint32_t begin = begins[node];
    const std::uint32_t size = begins[std::size_t{node} + 1] - begin;
    return {nodes(direction).subspan(begin, size), edges(direction).subspan(begin, size)};
  }
  // Each array of a stored topology is unpacked when it is first used.
  /// Where the range of each node begins, followed by where the last one ends.
  std::span<const std::uint32_t> offsets(state::Direction direction) const {
    return array(direction, kOffsets);
  }
  std::span<const RowNumber> nodes(state::Direction direction) const {
    return array(direction, kNodes);
  }
  std::span<const RowNumber> edges(state::Direction direction) const {
    return array(direction, kEdges);
  }
  /// Whether two edges go the same way between the same nodes.
  bool has_parallel() const { return built_.facts.has_parallel; }
  /// Whether an edge joins two rows of the same number.
  bool has_loops() const { return !loops_.empty(); }
  bool has_loop(RowNumber node) const { return node < loops_.size() && loops_[node]; }
  /// Live edges an end of which is no live node of a fragment.
  const std::vector<RowNumber>& unresolved() const { return built_.facts.unresolved; }

  explicit FragmentTopology(Token) {}

 private:
  struct LazyArray {
    /// Set after the other members.
    std::atomic<bool> is_ready{false};
    std::span<const std::uint32_t> values;
    std::shared_ptr<char> memory;
    env::Mutex mutex;
  };

  std::span<const std::uint32_t> array(state::Direction direction, std::size_t which) const {
    if (direction != state::Direction::kOut) which += kArraysPerSide;
    if (!arrays_[which].is_ready.load(std::memory_order_acquire)) prepare(which);
    return arrays_[which].values;
  }
  void prepare(std::size_t which) const;

  std::optional<TopologyFile> file_;
  /// If there is a file, only the facts.
  TopologyArrays built_;
  mutable std::array<LazyArray, kTopologyArrays> arrays_;
  std::vector<bool> loops_;
};

class Topology {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// All of one image; `base` of the same fragments.
  static Result<std::shared_ptr<const Topology>> of(
      std::shared_ptr<const FragmentTopology> base,
      std::shared_ptr<const table::NumberedRows> edges, const table::NumberedRows& sources,
      const table::NumberedRows& targets);

  /// Appends the edges of a node (I5).
  void neighbors(state::Direction direction, RowNumber node, std::vector<Neighbor>& out) const;
  /// The topology of the fragments, if no later change affects it; otherwise nullptr.
  const FragmentTopology* plain() const { return is_plain_ ? base_.get() : nullptr; }

  explicit Topology(Token) {}

 private:
  struct Extra {
    RowNumber node;
    Neighbor neighbor;
    friend auto operator<=>(const Extra&, const Extra&) = default;
  };
  void add(RowNumber source, RowNumber target, RowNumber edge);

  std::shared_ptr<const FragmentTopology> base_;
  std::shared_ptr<const table::NumberedRows> edges_;
  /// Edges of the base whose ends are others now, ascending.
  std::vector<RowNumber> moved_;
  /// Sorted.
  std::vector<Extra> out_;
  std::vector<Extra> in_;
  bool is_plain_ = false;
};

}  // namespace braid::index
