// SPDX-License-Identifier: Apache-2.0
// Finds the paths of an algebra::PathPattern for one input row, one path at a time.
// Layer: runtime. Threads: one.
#pragma once

#include <deque>
#include <memory>
#include <span>
#include <unordered_map>
#include <vector>

#include "query/runtime/stages/segment_reader.h"

namespace braid::runtime {

/// A stack of the edges, or nodes, that the current path must not repeat.
class UsedElements {
 public:
  explicit UsedElements(algebra::PathMode mode) : mode_(mode) {}

  std::size_t size() const { return stack_.size(); }
  std::size_t bytes() const { return 48 * positions_.size(); }
  void truncate(std::size_t size) { stack_.resize(size); }
  /// Whether the hops repeat one of the first `size` elements.
  bool overlaps(std::span<const Hop> hops, std::size_t size) const;
  /// Requires: no overlap.
  void push(std::span<const Hop> hops);

 private:
  /// The first ones are searched in place, and the others through `positions_`.
  static constexpr std::size_t kSearchedMax = 32;
  Element element_of(const Hop& hop) const {
    return mode_ == algebra::PathMode::acyclic ? hop.node : hop.edge;
  }

  algebra::PathMode mode_;
  std::vector<Element> stack_;
  /// An entry is stale unless the stack has the element there.
  std::unordered_map<Element, std::size_t> positions_;
};

class PathMatcher {
 public:
  PathMatcher(Context& context, const algebra::Expand& expand);
  virtual ~PathMatcher() = default;
  PathMatcher(const PathMatcher&) = delete;
  PathMatcher& operator=(const PathMatcher&) = delete;

  /// `to`: kNoElement for any node.
  Status start(const Batch& input, std::size_t row, Element from, Element to);
  /// Moves to the next path and returns its end; kNoElement after the last.
  virtual Result<Element> next() = 0;
  /// The current path, as EdgePattern::slot holds it.
  Result<Datum> value();

 protected:
  struct Repetition {
    std::uint32_t segment = 0;
    std::uint32_t number = 0;
  };

  /// `is_same_search`: the start and all that the readers have returned are those of the last row.
  virtual Status restart(bool is_same_search) = 0;
  /// Appends those of the current path, from its start on.
  virtual void list_repetitions(std::vector<Repetition>& out) const = 0;
  /// Evaluates conditions on the current path, or only on its end.
  Result<bool> passes(std::span<const Expression> conditions, Element end, bool reads_path = true);

  Context& context_;
  const algebra::Expand& expand_;
  const algebra::PathPattern& path_;
  /// In the direction of the search.
  std::deque<SegmentReader> readers_;
  Element from_ = kNoElement;
  Element to_ = kNoElement;
  UsedElements used_;
  datum::Reservation memory_;

 private:
  Batch row_;
  algebra::SlotSet argument_slots_;
  PathArguments arguments_;
  std::uint64_t graph_version_ = 0;
  std::vector<Repetition> repetitions_;
};

/// All paths, depth first. Requires: one segment.
std::unique_ptr<PathMatcher> make_path_lister(Context& context, const algebra::Expand& expand);
/// The shortest paths to each end, breadth first; one for Traversal::trails.
std::unique_ptr<PathMatcher> make_path_selector(Context& context, const algebra::Expand& expand);

}  // namespace braid::runtime
