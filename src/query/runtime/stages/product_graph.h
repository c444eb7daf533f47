// SPDX-License-Identifier: Apache-2.0
// The product of the graph and a path pattern, explored breadth first from one node. A state is a
// node with a place in the pattern. Each match is one walk from state 0 to a final state, but such
// a walk may repeat edges and nodes.
// Layer: runtime. Threads: one.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <queue>
#include <utility>
#include <vector>

#include "query/runtime/stages/segment_reader.h"

namespace braid::runtime {

class ProductGraph {
 public:
  static constexpr std::uint32_t kNone = ElementMap::kAbsent;
  static constexpr std::uint64_t kInfinite = UINT64_MAX;

  struct State {
    Element node = kNoElement;
    /// In edges, from state 0.
    std::uint64_t distance = 0;
    /// That of a final state is the number of segments.
    std::uint32_t segment = 0;
    std::uint32_t repetitions = 0;
    /// The links that lead here have equal lengths, and ascend by the distance of their sources.
    std::uint32_t first_link = kNone;
    std::uint32_t last_link = kNone;
  };
  struct Link {
    std::uint32_t source = 0;
    /// Of the source's segment; kNone for the move to the next segment.
    std::uint32_t repetition = kNone;
    std::uint32_t next = kNone;
  };

  ProductGraph(std::deque<SegmentReader>& readers, std::uint64_t length_max, datum::Budget& budget);

  void restart(Element start);
  /// Adds the links from one state. Requires: !is_complete().
  Status explore();
  bool is_complete() const { return queue_.empty(); }
  /// Walks below this length have all their links.
  std::uint64_t horizon() const { return is_complete() ? kInfinite : (queue_.top().first + 1) / 2; }
  std::size_t size() const { return links_.size(); }

  const State& state(std::uint32_t number) const { return states_[number]; }
  const Link& link(std::uint32_t number) const { return links_[number]; }
  std::span<const Hop> hops(const Link& link) const {
    if (link.repetition == kNone) return {};
    return readers_[states_[link.source].segment].hops(link.repetition);
  }
  /// The final states so far, by distance.
  const std::vector<std::uint32_t>& ends() const { return ends_; }
  /// The final state of a node, or kNone.
  std::uint32_t end_at(Element node) { return numbers_[{readers_.size(), 0}].find(node); }

 private:
  /// Twice the distance of a state, plus 1 to repeat its segment or 0 to leave it; and its number.
  using Task = std::pair<std::uint64_t, std::uint32_t>;

  /// Whether the states tell apart all numbers of repetitions. Otherwise they count only up to the
  /// minimum, and the length of the path enforces the maximum.
  bool counts_all(const algebra::PathSegment& segment) const;
  void add_state(const State& target);
  void add_link(Link added, const State& target, ElementMap& numbers);

  std::deque<SegmentReader>& readers_;
  const std::uint64_t length_max_;
  std::size_t variable_segments_ = 0;
  std::vector<State> states_;
  std::vector<Link> links_;
  std::vector<std::uint32_t> ends_;
  /// Of the states, by segment and repetitions.
  std::map<std::pair<std::size_t, std::uint32_t>, ElementMap> numbers_;
  std::priority_queue<Task, std::vector<Task>, std::greater<>> queue_;
  datum::Budget& budget_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
