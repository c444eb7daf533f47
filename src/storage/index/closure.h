// SPDX-License-Identifier: Apache-2.0
// The transitive closure of one edge type, read in place (docs/formats/projections.md).
//
// For each direction, the strongly connected components are numbered in depth-first postorder, so
// the components that one reaches mostly form a few ranges. A component that would need many ranges
// links to its successors instead, which keeps the size linear in the size of the graph.
// Threads: immutable; any.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/table/image.h"

namespace braid::index {

class Closure {
 public:
  struct Node {
    /// An index into Schema::node_types().
    std::size_t type = 0;
    std::string_view id;
  };

  /// Validates the structure; `corrupt` otherwise. `owner` keeps `bytes` alive.
  static Result<std::shared_ptr<const Closure>> open(std::string_view bytes,
                                                     std::shared_ptr<const void> owner);
  /// The stored form of a node, by which nodes are sorted.
  static std::string key_of(const Node& node);

  /// The nodes that have an edge are numbered from 0, by type and then by id.
  std::uint32_t size() const { return key_ends_.size(); }
  std::optional<std::uint32_t> find(const Node& wanted) const;
  Node node(std::uint32_t number) const;
  /// Whether the node has an edge to itself.
  bool has_loop(std::uint32_t number) const { return loops_[number] != 0; }

  // A path has one edge or more, so a node reaches itself only on a cycle. Both functions add the
  // number of entries that they read to `work`.
  bool reaches(std::uint32_t from, std::uint32_t to, std::size_t& work) const;
  /// Each node once, in no particular order.
  std::vector<std::uint32_t> reachable(std::uint32_t from, state::Direction direction,
                                       std::size_t& work) const;

 private:
  /// An array of 32-bit numbers that need not be aligned.
  struct Words {
    std::string_view bytes;
    std::uint32_t size() const { return static_cast<std::uint32_t>(bytes.size() / 4); }
    std::uint32_t operator[](std::size_t i) const {
      std::uint32_t word = 0;
      std::memcpy(&word, bytes.data() + 4 * i, 4);
      return word;
    }
    // These two treat it as the end offsets of consecutive lists.
    std::uint32_t begin_of(std::size_t i) const { return i == 0 ? 0 : (*this)[i - 1]; }
    bool divides(std::size_t total, std::uint32_t length_min) const;
  };
  struct Labels {
    Words component_of, member_ends, members, range_ends, firsts, lasts, link_ends, links;
    bool is_valid(std::uint32_t nodes) const;
    /// Calls visit(first, last) for ranges that cover the components reached from `start`, until it
    /// returns false. Components below `lowest` may be left out.
    template <class Visit>
    void walk(std::uint32_t start, std::uint32_t lowest, std::size_t& work,
              const Visit& visit) const;
  };

  std::string_view key(std::uint32_t number) const;
  bool is_on_cycle(std::uint32_t number) const;

  std::shared_ptr<const void> owner_;
  std::string_view keys_;
  Words key_ends_;
  std::string_view loops_;
  /// By state::Direction.
  std::array<Labels, 2> labels_;
};

/// Encodes the closure of all tables of an edge type. The bytes depend only on the set of connected
/// pairs. Errors: those of `may_go_on`; `resource_limit` {edges_max} for more edges than that.
Result<std::string> build_closure(const table::Image& image, const schema::EdgeType& edge,
                                  const std::function<Status()>& may_go_on,
                                  std::uint64_t edges_max = UINT32_MAX / 2);

}  // namespace braid::index
