// SPDX-License-Identifier: Apache-2.0
// Expand over several edges: depth first for trails, and breadth first for shortest paths and
// reachability.
#include <algorithm>
#include <unordered_set>

#include "query/runtime/graph/element_map.h"
#include "query/runtime/stages/path_matcher.h"
#include "query/runtime/stages/path_stage.h"
#include "query/runtime/stages/stage.h"

namespace braid::runtime {
namespace {

class PathSearch : public PathStage {
 public:
  PathSearch(Context& context, const Operator& op)
      : PathStage(context, op), needs_paths_(is_needed(pattern_.slot)) {}

 protected:
  /// Replaces `hops_` by the permitted steps from a node at this distance from the start.
  Status load_hops(Element node, std::size_t distance) {
    hops_.clear();
    if (distance >= pattern_.hops_max) return Unit{};
    return load_hops_from(node, distance + 1 == pattern_.hops_max ? end_ : kNoElement);
  }

  bool is_result(Element node, std::size_t distance) const {
    return distance >= pattern_.hops_min && (!expand_.is_closing || node == end_);
  }

  /// `edges`: from the start on.
  Status emit(Element node, std::span<const Element> edges, std::size_t distance) {
    BRAID_TRY(context_.budget.step(distance));
    nodes_.push_back(node);
    if (!needs_paths_) return Unit{};
    if (pattern_.traversal == algebra::Traversal::reachable) {
      paths_.push_back(Datum::integer(static_cast<std::int64_t>(distance)));
      return Unit{};
    }
    Datum::List list;
    list.reserve(edges.size());
    for (const Element edge : edges) list.push_back(Datum::packed(Type::edge, edge));
    if (expand_.is_reversed) std::reverse(list.begin(), list.end());
    Datum path = Datum::list(std::move(list));
    BRAID_TRY(path.charge(context_.budget));
    paths_.push_back(std::move(path));
    return Unit{};
  }

  /// Emits up to `room` paths, and returns how many.
  Result<std::size_t> emit_from(PathMatcher& matcher, std::size_t room) {
    for (std::size_t made = 0; made < room; ++made) {
      BRAID_ASSIGN(const Element node, matcher.next());
      if (node == kNoElement) return made;
      nodes_.push_back(node);
      if (!needs_paths_) continue;
      BRAID_ASSIGN(Datum path, matcher.value());
      paths_.push_back(std::move(path));
    }
    return room;
  }

  const bool needs_paths_;

 private:
  Status prepare() final {
    nodes_.clear();
    paths_ = {};
    return reader_.expect(input_.size, pattern_.hops_max > 3 ? 0 : op_.estimated_rows);
  }

  void attach(Batch& out) final {
    out.set(pattern_.to, Column(Type::node, std::exchange(nodes_, {})));
    if (needs_paths_) out.set(pattern_.slot, std::exchange(paths_, {}));
  }

  std::vector<Element> nodes_;
  Column paths_;
};

class PathPatternSearch final : public PathSearch {
 public:
  PathPatternSearch(Context& context, const Operator& op) : PathSearch(context, op) {
    const bool needs_only_ends = expand_.may_drop_duplicates && !needs_paths_ &&
                                 pattern_.path->segments.front().repetitions_min <= 1 &&
                                 pattern_.path->bounds.empty() &&
                                 context.switches().search_breadth_first;
    const bool lists_all = pattern_.traversal == algebra::Traversal::trails && !needs_only_ends;
    matcher_ =
        lists_all ? make_path_lister(context, expand_) : make_path_selector(context, expand_);
  }

 private:
  Status start(std::size_t row) override {
    BRAID_ASSIGN(const Element node, begin_row(row));
    has_start_ = node != kNoElement;
    return has_start_ ? matcher_->start(input_, row, node, end_) : Unit{};
  }

  Result<std::size_t> produce(std::size_t room) override {
    return emit_from(*matcher_, has_start_ ? room : 0);
  }

  std::unique_ptr<PathMatcher> matcher_;
  bool has_start_ = false;
};

class TrailSearch final : public PathSearch {
 public:
  using PathSearch::PathSearch;

 private:
  /// The first edges of the trail are searched in place, and the others in a set.
  static constexpr std::size_t kSearchedEdges = 32;
  struct Step {
    Hop hop;
    std::size_t distance = 0;
  };

  Status start(std::size_t row) override {
    waiting_.clear();
    shorten(0);
    BRAID_ASSIGN(const Element node, begin_row(row));
    if (node != kNoElement) waiting_.push_back({{node}});
    return Unit{};
  }

  void shorten(std::size_t size) {
    for (; trail_.size() > size; trail_.pop_back()) {
      if (trail_.size() > kSearchedEdges) later_edges_.erase(trail_.back());
    }
  }

  bool is_on_trail(Element edge) const {
    const auto first = std::span(trail_).first(std::min(trail_.size(), kSearchedEdges));
    return std::find(first.begin(), first.end(), edge) != first.end() ||
           (!later_edges_.empty() && later_edges_.contains(edge));
  }

  Result<std::size_t> produce(std::size_t room) override {
    std::size_t made = 0;
    while (made < room && !waiting_.empty()) {
      const Step step = waiting_.back();
      waiting_.pop_back();
      if (step.distance > 0) {
        shorten(step.distance - 1);
        trail_.push_back(step.hop.edge);
        if (trail_.size() > kSearchedEdges) later_edges_.insert(step.hop.edge);
      }
      if (is_result(step.hop.node, step.distance)) {
        BRAID_TRY(emit(step.hop.node, trail_, step.distance));
        ++made;
      }
      if (step.distance == pattern_.hops_max) continue;
      BRAID_TRY(load_hops(step.hop.node, step.distance));
      for (auto hop = hops_.rbegin(); hop != hops_.rend(); ++hop) {
        if (!is_on_trail(hop->edge)) waiting_.push_back({*hop, step.distance + 1});
      }
      BRAID_TRY(memory_.resize(waiting_.capacity() * sizeof(Step) + trail_.size() * 48));
    }
    return made;
  }

  std::vector<Step> waiting_;
  std::vector<Element> trail_;
  std::unordered_set<Element> later_edges_;
};

class BreadthFirstSearch final : public PathSearch {
 public:
  using PathSearch::PathSearch;

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX;
  struct Visit {
    Element node = kNoElement;
    std::uint32_t distance = 0;
    /// The first of the links over which it is reached at that distance.
    std::uint32_t link = kNone;
  };
  struct Link {
    Element edge = kNoElement;
    std::uint32_t from_visit = 0;
    std::uint32_t next = kNone;
  };

  Status start(std::size_t row) override {
    visits_.clear();
    links_.clear();
    visit_of_.clear();
    route_.clear();
    expanded_ = returned_ = 0;
    has_way_back_ = is_listing_cycles_ = false;
    BRAID_ASSIGN(const Element node, begin_row(row));
    if (node == kNoElement) return Unit{};
    visit_of_.insert(node, 0);
    visits_.push_back({node});
    has_loop_ = is_end_reached_ = false;
    length_ = kNone;
    back_depth_ = 0;
    back_frontier_.assign(1, end_);
    distance_to_end_.clear();
    is_two_sided_ = expand_.is_closing && node != end_ && context_.switches().search_from_both_ends;
    if (is_two_sided_) distance_to_end_.insert(end_, 0);
    return Unit{};
  }

  /// Searches backwards from the end while that side has fewer nodes to expand, or until the two
  /// searches meet. Returns whether a path can still exist.
  Result<bool> approach_from_end() {
    const auto frontier = std::span(visits_).subspan(expanded_);
    const std::uint32_t depth = frontier.front().distance;
    bool has_met = std::any_of(frontier.begin(), frontier.end(), [&](const Visit& visit) {
      return distance_to_end_.find(visit.node) != ElementMap::kAbsent;
    });
    while (!has_met) {
      if (back_frontier_.empty() || depth + back_depth_ >= pattern_.hops_max) return false;
      if (back_frontier_.size() >= frontier.size()) return true;
      ++back_depth_;
      for (const Element node : std::exchange(back_frontier_, {})) {
        BRAID_TRY(load_hops_to(node));
        for (const Hop& hop : hops_) {
          if (distance_to_end_.find(hop.node) != ElementMap::kAbsent) continue;
          distance_to_end_.insert(hop.node, back_depth_);
          back_frontier_.push_back(hop.node);
          has_met = has_met || visit_of_.find(hop.node) != ElementMap::kAbsent;
        }
      }
      BRAID_TRY(memory_.grow(back_frontier_.size() * 64));
    }
    length_ = depth + back_depth_;
    return true;
  }

  bool is_on_shortest_path(Element node, std::uint32_t distance) {
    return length_ == kNone || distance_to_end_.find(node) == length_ - distance;
  }

  /// Visits all nodes that are one step further from the start.
  Status advance() {
    const bool wants_all = pattern_.traversal == algebra::Traversal::all_shortest;
    const bool is_by_pair = pattern_.traversal == algebra::Traversal::reachable;
    if (is_two_sided_ && length_ == kNone && expanded_ < visits_.size()) {
      BRAID_ASSIGN(const bool may_arrive, approach_from_end());
      if (!may_arrive) expanded_ = visits_.size();
    }
    for (const std::size_t level_end = visits_.size(); expanded_ < level_end; ++expanded_) {
      if (is_end_reached_ && !wants_all) break;
      const Visit from = visits_[expanded_];
      if (!is_on_shortest_path(from.node, from.distance)) continue;
      BRAID_TRY(load_hops(from.node, from.distance));
      for (const Hop& hop : hops_) {
        if (!is_on_shortest_path(hop.node, from.distance + 1)) continue;
        const auto fresh = static_cast<std::uint32_t>(visits_.size());
        std::uint32_t visit = visit_of_.insert(hop.node, fresh);
        has_way_back_ = has_way_back_ || visit == 0;
        const bool is_loop = expanded_ == 0 && visit == 0 && pattern_.hops_min > 0;
        if (is_by_pair && is_loop && !std::exchange(has_loop_, true)) visit = fresh;
        if (visit == fresh) visits_.push_back({hop.node, from.distance + 1});
        is_end_reached_ = is_end_reached_ || hop.node == end_;
        const bool is_linked = wants_all ? visits_[visit].distance > from.distance
                                         : visit == fresh && !is_by_pair && needs_paths_;
        if (!is_linked) continue;
        links_.push_back({hop.edge, static_cast<std::uint32_t>(expanded_), visits_[visit].link});
        visits_[visit].link = static_cast<std::uint32_t>(links_.size() - 1);
      }
    }
    BRAID_TRY(check_row_count(visits_.size() + links_.size()));
    return memory_.resize((visits_.size() + distance_to_end_.size()) * 64 +
                          links_.capacity() * sizeof(Link));
  }

  /// Completes `route_` from this link back to the start.
  void follow(std::uint32_t link) {
    for (; link != kNone; link = visits_[links_[link].from_visit].link) route_.push_back(link);
  }

  /// Moves to the next shortest path to the same node; `route_` is empty after the last.
  void next_route() {
    while (!route_.empty()) {
      const std::uint32_t other = links_[route_.back()].next;
      route_.pop_back();
      if (other != kNone) return follow(other);
    }
  }

  Result<std::size_t> produce(std::size_t room) override {
    std::size_t made = 0;
    std::vector<Element> edges;
    while (made < room) {
      if (returned_ == visits_.size() && !is_end_reached_) BRAID_TRY(advance());
      if (returned_ == visits_.size()) break;
      const Visit& visit = visits_[returned_];
      if (is_result(visit.node, visit.distance)) {
        if (route_.empty()) follow(visit.link);
        edges.clear();
        for (auto at = route_.rbegin(); at != route_.rend(); ++at)
          edges.push_back(links_[*at].edge);
        BRAID_TRY(emit(visit.node, edges, visit.distance));
        ++made;
        next_route();
      }
      if (route_.empty()) ++returned_;
    }
    if (made == room || !has_way_back_ || !pattern_.path) return made;
    BRAID_ASSIGN(const std::size_t cycles, produce_cycles(room - made));
    return made + cycles;
  }

  /// The shortest paths from the start to itself.
  Result<std::size_t> produce_cycles(std::size_t room) {
    const Element node = visits_.front().node;
    if (!pattern_.path->has_cycles || (expand_.is_closing && node != end_)) return std::size_t{0};
    if (cycles_ == nullptr) cycles_ = make_path_selector(context_, expand_);
    if (!std::exchange(is_listing_cycles_, true))
      BRAID_TRY(cycles_->start(input_, row_, node, node));
    return emit_from(*cycles_, room);
  }

  std::vector<Visit> visits_;
  std::vector<Link> links_;
  ElementMap visit_of_;
  /// How many visits have had their edges followed, and their paths returned.
  std::size_t expanded_ = 0;
  std::size_t returned_ = 0;
  /// The links of the next path to return, from its end backwards.
  std::vector<std::uint32_t> route_;
  bool has_loop_ = false;
  bool is_end_reached_ = false;
  /// Whether some step has led to the start.
  bool has_way_back_ = false;
  bool is_listing_cycles_ = false;
  std::unique_ptr<PathMatcher> cycles_;

  // The search from a known end. Once it has given the length, only shortest paths are followed.
  bool is_two_sided_ = false;
  ElementMap distance_to_end_;
  std::vector<Element> back_frontier_;
  std::uint32_t back_depth_ = 0;
  std::uint32_t length_ = kNone;
};

}  // namespace

StagePointer make_path_search(Context& context, const Operator& op) {
  const auto& path = algebra::as<algebra::Expand>(op)->pattern.path;
  if (path && !path->is_only_for_cycles) return std::make_unique<PathPatternSearch>(context, op);
  if (StagePointer stage = make_reachability(context, op)) return stage;
  if (algebra::as<algebra::Expand>(op)->pattern.traversal == algebra::Traversal::trails) {
    return std::make_unique<TrailSearch>(context, op);
  }
  return std::make_unique<BreadthFirstSearch>(context, op);
}

}  // namespace braid::runtime
