// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/product_graph.h"

#include <algorithm>

namespace braid::runtime {

ProductGraph::ProductGraph(std::deque<SegmentReader>& readers, std::uint64_t length_max,
                           datum::Budget& budget)
    : readers_(readers), length_max_(length_max), budget_(budget), memory_(budget) {
  for (const SegmentReader& reader : readers) {
    if (reader.segment().repetitions_min < reader.segment().repetitions_max) ++variable_segments_;
  }
}

bool ProductGraph::counts_all(const algebra::PathSegment& segment) const {
  return segment.repetitions_max != algebra::kUnboundedHops &&
         (variable_segments_ > 1 || segment.repetitions_min >= segment.repetitions_max);
}

void ProductGraph::restart(Element start) {
  constexpr std::size_t kKeptMapsMax = 16;
  states_.clear();
  links_.clear();
  ends_.clear();
  queue_ = {};
  if (numbers_.size() > kKeptMapsMax) numbers_.clear();
  for (auto& entry : numbers_) entry.second.clear();
  add_state({start});
}

void ProductGraph::add_state(const State& target) {
  const auto number = static_cast<std::uint32_t>(states_.size());
  states_.push_back(target);
  if (target.segment == readers_.size()) return ends_.push_back(number);
  const algebra::PathSegment& segment = readers_[target.segment].segment();
  if (target.repetitions >= segment.repetitions_min) queue_.emplace(2 * target.distance, number);
  if (target.repetitions < segment.repetitions_max &&
      target.distance + segment.steps.size() <= length_max_) {
    queue_.emplace(2 * target.distance + 1, number);
  }
}

void ProductGraph::add_link(Link added, const State& target, ElementMap& numbers) {
  const std::uint32_t number =
      numbers.insert(target.node, static_cast<std::uint32_t>(states_.size()));
  if (number == states_.size()) add_state(target);
  State& known = states_[number];
  const auto position = static_cast<std::uint32_t>(links_.size());
  (known.first_link == kNone ? known.first_link : links_[known.last_link].next) = position;
  known.last_link = position;
  links_.push_back(added);
}

// A task stays in the queue if its conditions fail with an error, so the graph remains usable.
Status ProductGraph::explore() {
  constexpr std::size_t kBytesPerState = 96;
  constexpr std::size_t kBytesPerMap = 1200;
  const auto [rank, source] = queue_.top();
  const State from = states_[source];
  SegmentReader& reader = readers_[from.segment];
  const std::size_t size_before = size();
  if (rank % 2 == 0) {
    BRAID_ASSIGN(const bool may_leave, reader.may_end_at(from.node));
    queue_.pop();
    const State target{from.node, from.distance, from.segment + 1};
    if (may_leave) add_link({source}, target, numbers_[{target.segment, 0}]);
  } else {
    BRAID_ASSIGN(const SegmentReader::Range found, reader.read(from.node));
    queue_.pop();
    State target{kNoElement, from.distance + reader.width(), from.segment, from.repetitions + 1};
    if (!counts_all(reader.segment()))
      target.repetitions =
          std::min(target.repetitions, std::max(reader.segment().repetitions_min, 1U));
    ElementMap& numbers = numbers_[{target.segment, target.repetitions}];
    for (std::uint32_t repetition = found.begin; repetition < found.end; ++repetition) {
      target.node = reader.hops(repetition).back().node;
      add_link({source, repetition}, target, numbers);
    }
  }
  BRAID_TRY(budget_.step(1 + size() - size_before));
  BRAID_TRY(check_row_count(size()));
  return memory_.resize(states_.capacity() * kBytesPerState + links_.capacity() * sizeof(Link) +
                        numbers_.size() * kBytesPerMap);
}

}  // namespace braid::runtime
