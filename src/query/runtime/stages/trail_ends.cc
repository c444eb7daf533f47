// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/trail_ends.h"

#include <algorithm>
#include <numeric>

#include "query/runtime/batch.h"

namespace braid::runtime {

TrailEnds::TrailEnds(const algebra::EdgePattern& pattern, ReadHops read_hops, datum::Budget& budget)
    : hops_min_(pattern.hops_min),
      hops_max_(pattern.hops_max),
      is_undirected_(pattern.direction == algebra::Direction::both),
      read_hops_(std::move(read_hops)),
      budget_(budget),
      memory_(budget) {}

void TrailEnds::start(Element node) {
  numbers_.clear();
  nodes_.clear();
  arcs_.clear();
  ends_.clear();
  queue_.clear();
  work_ = 0;
  pruned_ends_.reset();
  prefix_.assign(1, {{kNoElement, number_of(node)}});
}

bool TrailEnds::has_end(Element node) {
  const std::uint32_t number = numbers_.find(node);
  return number != ElementMap::kAbsent && nodes_[number].is_end;
}

inline std::uint32_t TrailEnds::number_of(Element node) {
  const std::uint32_t number = numbers_.insert(node, static_cast<std::uint32_t>(nodes_.size()));
  if (number == nodes_.size()) nodes_.push_back({node});
  return number;
}

Status TrailEnds::read(std::uint32_t node) {
  // With the hash table, the queue, the ends and the reversed arcs.
  constexpr std::size_t kNodeBytes = sizeof(Node) + 64;
  constexpr std::size_t kArcBytes = sizeof(Arc) + 4;
  if (nodes_[node].begin != kNone) return Unit{};
  BRAID_ASSIGN(const std::span<const Hop> hops, read_hops_(nodes_[node].element));
  BRAID_TRY(check_row_count(arcs_.size() + hops.size()));
  nodes_[node].begin = static_cast<std::uint32_t>(arcs_.size());
  for (const Hop& hop : hops) arcs_.push_back({hop.edge, number_of(hop.node)});
  nodes_[node].end = static_cast<std::uint32_t>(arcs_.size());
  return memory_.resize(nodes_.capacity() * kNodeBytes + arcs_.capacity() * kArcBytes);
}

inline std::span<const TrailEnds::Arc> TrailEnds::arcs_of(const Node& node) const {
  if (node.begin == kNone) return {};
  return std::span(arcs_).subspan(node.begin, node.end - node.begin);
}

inline void TrailEnds::add_end(std::uint32_t node) {
  if (!std::exchange(nodes_[node].is_end, true)) ends_.push_back(nodes_[node].element);
}

inline bool TrailEnds::is_in_prefix(Element edge) const {
  return std::ranges::any_of(prefix_,
                             [edge](const PrefixStep& step) { return step.arc.edge == edge; });
}

inline const TrailEnds::Visit* TrailEnds::visit_of(std::uint32_t node) const {
  const std::uint32_t at = nodes_[node].visit;
  return at < queue_.size() && queue_[at].node == node ? &queue_[at] : nullptr;
}

inline void TrailEnds::enqueue(Visit visit) {
  nodes_[visit.node].visit = static_cast<std::uint32_t>(queue_.size());
  queue_.push_back(visit);
}

Status TrailEnds::advance() {
  if (!queue_.empty()) return expand_next();
  if (pruned_ends_ && ends_.size() == nodes_.size()) {
    prefix_.clear();
    return Unit{};
  }
  // prune() passes over the arcs about once for each edge of a prefix.
  const bool is_due = work_ > hops_min_ * arcs_.size() && pruned_ends_ != ends_.size();
  return is_due ? prune() : extend_prefix();
}

Status TrailEnds::extend_prefix() {
  PrefixStep& last = prefix_.back();
  BRAID_TRY(read(last.arc.to));
  const std::span<const Arc> arcs = arcs_of(nodes_[last.arc.to]);
  while (last.tried < arcs.size()) {
    const Arc arc = arcs[last.tried++];
    ++work_;
    if ((nodes_[arc.to].useful_depths >> prefix_.size() & 1U) == 0 || is_in_prefix(arc.edge))
      continue;
    prefix_.push_back({arc});
    expanded_ = 0;
    if (prefix_.size() == hops_min_) enqueue({arc.to});
    return Unit{};
  }
  prefix_.pop_back();
  return budget_.step(1 + arcs.size());
}

Status TrailEnds::expand_next() {
  const Visit from = queue_[expanded_++];
  BRAID_TRY(read(from.node));
  const std::span<const Arc> arcs = arcs_of(nodes_[from.node]);
  const std::uint32_t root = queue_.front().node;
  // The edges that a trail may have after the next one.
  const std::uint32_t left = hops_max_ - hops_min_ - from.distance;
  for (const Arc& arc : arcs) {
    const Node& node = nodes_[arc.to];
    if (node.to_undecided > left || (left == 0 && node.is_end)) continue;
    const Element first_edge = from.distance == 0 ? arc.edge : from.first_edge;
    const Visit* const known = visit_of(arc.to);
    if (known == nullptr) {
      if (is_in_prefix(arc.edge)) continue;
      add_end(arc.to);
      if (left > 0) enqueue({arc.to, from.distance + 1, first_edge});
    } else if (!nodes_[root].is_end && known->distance <= left) {
      // The arc closes a cycle through the root if it leads there, or, without a direction, if the
      // paths to its ends begin differently.
      const bool closes = arc.to == root ? arc.edge != from.first_edge
                                         : is_undirected_ && first_edge != known->first_edge;
      if (closes && !is_in_prefix(arc.edge)) add_end(root);
    }
  }
  work_ += arcs.size();
  if (expanded_ == queue_.size()) {
    queue_.clear();
    prefix_.pop_back();
  }
  return budget_.step(1 + arcs.size());
}

Status TrailEnds::prune() {
  if (!pruned_ends_) BRAID_TRY(add_distant_ends());
  pruned_ends_ = ends_.size();
  work_ = 0;
  if (ends_.size() == nodes_.size()) return Unit{};
  BRAID_TRY(measure_distances_to_undecided());
  for (std::uint32_t depth = hops_min_ - 1; depth > 0; --depth) {
    const std::uint64_t bit = std::uint64_t{1} << depth;
    const auto is_useful = [&](const Arc& arc) {
      const Node& next = nodes_[arc.to];
      return depth + 1 == hops_min_ ? next.to_undecided <= hops_max_ - hops_min_
                                    : (next.useful_depths & bit << 1U) != 0;
    };
    for (Node& node : nodes_) {
      if (std::ranges::none_of(arcs_of(node), is_useful)) node.useful_depths &= ~bit;
    }
    BRAID_TRY(budget_.step(arcs_.size()));
  }
  return Unit{};
}

// It also reads every arc that a trail can use, so no node or arc is added afterwards.
Status TrailEnds::add_distant_ends() {
  enqueue({0});
  for (std::size_t at = 0; at < queue_.size(); ++at) {
    const Visit from = queue_[at];
    if (from.distance >= hops_min_) add_end(from.node);
    if (from.distance == hops_max_) continue;
    BRAID_TRY(read(from.node));
    for (const Arc& arc : arcs_of(nodes_[from.node])) {
      if (visit_of(arc.to) == nullptr) enqueue({arc.to, from.distance + 1});
    }
  }
  queue_.clear();
  return budget_.step(arcs_.size());
}

Status TrailEnds::measure_distances_to_undecided() {
  std::vector<std::uint32_t> reached;
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    nodes_[node].to_undecided = nodes_[node].is_end ? kNone : 0;
    if (!nodes_[node].is_end) reached.push_back(node);
  }
  if (hops_min_ == hops_max_) return Unit{};
  // The sources of the arcs, sorted by target.
  std::vector<std::uint32_t> offsets(nodes_.size() + 1);
  for (const Arc& arc : arcs_) ++offsets[arc.to];
  std::partial_sum(offsets.begin(), offsets.end(), offsets.begin());
  std::vector<std::uint32_t> sources(arcs_.size());
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    for (const Arc& arc : arcs_of(nodes_[node])) sources[--offsets[arc.to]] = node;
  }
  for (std::size_t at = 0; at < reached.size(); ++at) {
    const std::uint32_t node = reached[at];
    if (nodes_[node].to_undecided == hops_max_ - hops_min_) break;
    for (std::uint32_t i = offsets[node]; i < offsets[node + 1]; ++i) {
      if (nodes_[sources[i]].to_undecided != kNone) continue;
      nodes_[sources[i]].to_undecided = nodes_[node].to_undecided + 1;
      reached.push_back(sources[i]);
    }
  }
  return budget_.step(arcs_.size());
}

}  // namespace braid::runtime
