// SPDX-License-Identifier: Apache-2.0
// Finds the single repetitions of a path segment that start at a node. They do not depend on the
// rest of the path, so the conditions are evaluated once for each node.
// Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <vector>

#include "query/runtime/graph/element_map.h"
#include "query/runtime/stages/stage.h"

namespace braid::runtime {

/// What the conditions of all segments get from an input row.
struct PathArguments {
  Batch row;
  /// The edges of Expand::distinct_from, sorted.
  std::vector<Element> excluded;
};

class SegmentReader {
 public:
  /// Numbers of repetitions.
  struct Range {
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
  };

  /// `position` counts the segments in the direction of the search. After a change of `arguments`,
  /// call clear().
  SegmentReader(Context& context, const algebra::Expand& expand, std::size_t position,
                const PathArguments& arguments);

  const algebra::PathSegment& segment() const { return segment_; }
  /// The edges in one repetition.
  std::size_t width() const { return readers_.size(); }
  /// Adds the slots that its conditions may read from the input.
  void add_inputs(algebra::SlotSet& out) const;

  Result<Range> read(Element node);
  /// Valid until the next read().
  std::span<const Hop> hops(std::uint32_t repetition) const {
    return std::span(hops_).subspan(repetition * width(), width());
  }
  /// Whether the next segment may start at this node.
  Result<bool> may_end_at(Element node);

  std::size_t size() const { return hops_.size() + ranges_.size(); }
  void clear();

 private:
  Status take_step(std::size_t step);
  bool may_follow(std::span<const Hop> prefix, Hop hop) const;
  Status filter(std::size_t steps);
  Status count_memory();

  Context& context_;
  const PathArguments& arguments_;
  const algebra::PathSegment& segment_;
  const algebra::PathMode mode_;
  /// The segment that describes the junction after this one; null at the end of the path.
  const algebra::PathSegment* junction_ = nullptr;
  // In the direction of the search.
  Slots slots_;
  std::vector<EdgeReader> readers_;
  /// By the number of steps after which they are evaluated.
  std::vector<std::vector<const Expression*>> conditions_;

  ElementMap range_of_;
  std::vector<Range> ranges_;
  std::vector<Hop> hops_;
  /// Incomplete repetitions of equal length. Each begins with a hop that holds only its start.
  std::vector<Hop> prefixes_;
  std::vector<Hop> shorter_;
  std::vector<Hop> neighbors_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
