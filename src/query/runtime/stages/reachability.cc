// SPDX-License-Identifier: Apache-2.0
// An Expand over several edges that needs only the nodes that it reaches. It reads the stored
// closure of a @transitive edge type, or searches breadth first.
#include <algorithm>
#include <optional>
#include <vector>

#include "query/runtime/graph/element_map.h"
#include "query/runtime/stages/path_stage.h"
#include "query/runtime/stages/stage.h"
#include "query/runtime/stages/trail_ends.h"
#include "storage/index/closure.h"
#include "storage/schema/transitive.h"

namespace braid::runtime {
namespace {

class Reachability final : public PathStage {
 public:
  Reachability(Context& context, const Operator& op, const schema::EdgeType* edge)
      : PathStage(context, op),
        edge_(edge),
        counts_cycles_(pattern_.traversal != algebra::Traversal::reachable) {}

 private:
  struct Visit {
    Element node = kNoElement;
    std::uint32_t distance = 0;
    /// The first edge of the path that found it.
    Element first_edge = kNoElement;
  };

  Status prepare() override {
    out_.clear();
    lengths_.clear();
    queue_.clear();
    may_share_search_ = expand_.is_closing && has_fixed_steps();
    if (!has_asked_ && edge_ != nullptr && context_.source.closure_of) {
      BRAID_ASSIGN(closure_, context_.source.closure_of(*edge_));
      has_asked_ = true;
    }
    return closure_ == nullptr ? reader_.expect(input_.size, 0) : Status(Unit{});
  }

  Status start(std::size_t row) override {
    found_.clear();
    numbers_.clear();
    is_row_done_ = true;
    BRAID_ASSIGN(const Element from, begin_row(row));
    if (from == kNoElement) return Unit{};
    if (may_share_search_ && from != end_ && !queue_.empty() && queue_.front().node == from) {
      // Rows with the same start share one search.
      const std::uint32_t place = seen_.find(end_);
      is_row_done_ = place != ElementMap::kAbsent && report(queue_[place]);
      return Unit{};
    }
    queue_.clear();
    expanded_ = cycle_length_ = 0;
    is_row_done_ = false;
    has_found_start_ = pattern_.hops_min == 0;
    if (has_found_start_ && report({from})) return Unit{};
    if (closure_ != nullptr) return look_up(from);
    seen_.clear();
    seen_.insert(from, 0);
    if (pattern_.hops_max > 0) queue_.push_back({from});
    return Unit{};
  }

  /// Records a node that is reached. Returns whether the row needs no more.
  bool report(const Visit& visit) {
    if (!expand_.is_closing || visit.node == end_) found_.push_back(visit);
    return visit.node == end_;
  }

  std::optional<std::uint32_t> number_of(Element node) const {
    return closure_->find({table_position(node), context_.graph.table_of(node).id(node)});
  }

  Status look_up(Element node) {
    const auto from = number_of(node);
    if (!from) return Unit{};
    const bool is_outgoing = pattern_.direction == algebra::Direction::outgoing;
    const bool omits_start = has_found_start_ || (!counts_cycles_ && !closure_->has_loop(*from));
    std::size_t work = 1;
    if (!expand_.is_closing) {
      numbers_ = closure_->reachable(
          *from, is_outgoing ? state::Direction::kOut : state::Direction::kIn, work);
      if (omits_start) std::erase(numbers_, *from);
      // Resolved ids are cached once the results are many compared with the size of the cache.
      listed_ += numbers_.size();
      if (listed_ > closure_->size()) elements_.resize(closure_->size(), kNoElement);
      BRAID_TRY(memory_.resize((numbers_.size() + elements_.size()) * sizeof(Element)));
    } else if (const auto to = number_of(end_); to && !(omits_start && to == from)) {
      if (closure_->reaches(is_outgoing ? *from : *to, is_outgoing ? *to : *from, work))
        found_.push_back({end_});
    }
    return context_.budget.step(work);
  }

  Result<Element> element_of(std::uint32_t number) {
    if (!elements_.empty() && elements_[number] != kNoElement) return elements_[number];
    const index::Closure::Node node = closure_->node(number);
    BRAID_ASSIGN(const Element element, context_.graph.table_at(node.type).adopt(node.id, nullptr));
    if (!elements_.empty()) elements_[number] = element;
    return element;
  }

  /// An edge to a known node closes a cycle through the start if it leads there, or, without a
  /// direction, if the paths to its ends begin differently.
  void note_cycle(const Visit& from, const Hop& hop, const Visit& to) {
    if (!counts_cycles_ && from.distance + to.distance > 0) return;
    const bool is_undirected = pattern_.direction == algebra::Direction::both;
    const Element first_edge = from.distance == 0 ? hop.edge : from.first_edge;
    if (to.distance == 0 ? hop.edge == from.first_edge
                         : !is_undirected || first_edge == to.first_edge)
      return;
    const std::uint32_t length = from.distance + 1 + to.distance;
    if (length <= pattern_.hops_max && (cycle_length_ == 0 || length < cycle_length_))
      cycle_length_ = length;
  }

  Status expand_next() {
    const Visit from = queue_[expanded_++];
    BRAID_TRY(load_hops_from(from.node));
    for (const Hop& hop : hops_) {
      const auto fresh = static_cast<std::uint32_t>(queue_.size());
      const std::uint32_t place = seen_.insert(hop.node, fresh);
      if (place == fresh) {
        queue_.push_back(
            {hop.node, from.distance + 1, from.distance == 0 ? hop.edge : from.first_edge});
        is_row_done_ = report(queue_.back()) || is_row_done_;
      } else if (!has_found_start_) {
        note_cycle(from, hop, queue_[place]);
      }
    }
    const bool ends_level =
        expanded_ == queue_.size() || queue_[expanded_].distance > from.distance;
    if (ends_level && cycle_length_ > 0 && !std::exchange(has_found_start_, true)) {
      is_row_done_ = report({queue_.front().node, cycle_length_}) || is_row_done_;
    }
    if (ends_level && from.distance + 1 == pattern_.hops_max) expanded_ = queue_.size();
    std::reverse(found_.begin(), found_.end());
    BRAID_TRY(check_row_count(queue_.size()));
    return memory_.resize(queue_.size() * 64);
  }

  Result<std::size_t> produce(std::size_t room) override {
    const std::size_t before = out_.size();
    while (out_.size() - before < room) {
      if (!found_.empty()) {
        out_.push_back(found_.back().node);
        lengths_.push_back(found_.back().distance);
        found_.pop_back();
      } else if (!numbers_.empty()) {
        BRAID_ASSIGN(const Element node, element_of(numbers_.back()));
        out_.push_back(node);
        numbers_.pop_back();
      } else if (!is_row_done_ && expanded_ < queue_.size()) {
        BRAID_TRY(expand_next());
      } else {
        break;
      }
    }
    return out_.size() - before;
  }

  void attach(Batch& out) override {
    out.set(pattern_.to, Column(Type::node, std::exchange(out_, {})));
    if (is_needed(pattern_.slot)) out.set(pattern_.slot, Column(Type::integer, lengths_));
    lengths_.clear();
  }

  /// Null unless a closure can answer.
  const schema::EdgeType* const edge_;
  /// Whether a node reaches itself over any cycle, and not only over a loop.
  const bool counts_cycles_;
  bool may_share_search_ = false;
  bool has_found_start_ = false;
  bool is_row_done_ = false;
  /// Results of the input row that are not in `out_` yet.
  std::vector<Visit> found_;
  std::vector<Element> out_;
  std::vector<std::int64_t> lengths_;

  // With a closure.
  bool has_asked_ = false;
  std::shared_ptr<const index::Closure> closure_;
  std::vector<std::uint32_t> numbers_;
  std::vector<Element> elements_;
  std::size_t listed_ = 0;

  // Without one.
  ElementMap seen_;
  std::vector<Visit> queue_;
  /// Of the shortest cycle through the start so far; 0 if there is none.
  std::uint32_t cycle_length_ = 0;
  std::size_t expanded_ = 0;
};

/// For trails of at least two edges.
class TrailEndStage final : public PathStage {
 public:
  TrailEndStage(Context& context, const Operator& op)
      : PathStage(context, op),
        search_(pattern_, [this](Element node) { return hops_from(node); }, context.budget) {}

 private:
  Result<std::span<const Hop>> hops_from(Element node) {
    BRAID_TRY(load_hops_from(node));
    return std::span<const Hop>(hops_);
  }

  Status prepare() override {
    out_.clear();
    shared_start_ = kNoElement;
    may_share_search_ = has_fixed_steps();
    return reader_.expect(input_.size, 0);
  }

  Status start(std::size_t row) override {
    BRAID_ASSIGN(const Element from, begin_row(row));
    is_row_done_ = from == kNoElement;
    returned_ = 0;
    if (is_row_done_ || from == shared_start_) return Unit{};
    search_.start(from);
    if (may_share_search_) shared_start_ = from;
    return Unit{};
  }

  Result<std::size_t> produce(std::size_t room) override {
    const std::size_t before = out_.size();
    while (!is_row_done_ && out_.size() - before < room) {
      if (expand_.is_closing ? search_.has_end(end_) : returned_ < search_.ends().size()) {
        out_.push_back(expand_.is_closing ? end_ : search_.ends()[returned_++]);
        is_row_done_ = expand_.is_closing;
      } else if (search_.is_done()) {
        is_row_done_ = true;
      } else {
        BRAID_TRY(search_.advance());
      }
    }
    return out_.size() - before;
  }

  void attach(Batch& out) override {
    out.set(pattern_.to, Column(Type::node, std::exchange(out_, {})));
  }

  TrailEnds search_;
  /// Consecutive rows with this start continue one search.
  Element shared_start_ = kNoElement;
  bool may_share_search_ = false;
  bool is_row_done_ = false;
  std::size_t returned_ = 0;
  std::vector<Element> out_;
};

}  // namespace

StagePointer make_reachability(Context& context, const Operator& op) {
  const algebra::Expand& expand = *algebra::as<algebra::Expand>(op);
  const algebra::EdgePattern& pattern = expand.pattern;
  using algebra::Traversal;
  if (pattern.traversal == Traversal::nearest)
    return std::make_unique<Reachability>(context, op, nullptr);
  const bool is_any_trail = pattern.traversal == Traversal::trails && expand.may_drop_duplicates;
  const bool needs_path = std::ranges::count(op.dropped, pattern.slot) == 0;
  if ((!is_any_trail && pattern.traversal != Traversal::reachable) || needs_path) return nullptr;
  const bool may_search = is_any_trail && context.switches().search_breadth_first;
  if (pattern.hops_min > 1) {
    // Short trails to a known end are listed faster, because their last edge is looked up.
    if (!may_search || (expand.is_closing && pattern.hops_max <= 3) ||
        pattern.hops_min > std::min(pattern.hops_max, TrailEnds::kHopsMinMax)) {
      return nullptr;
    }
    return std::make_unique<TrailEndStage>(context, op);
  }
  const bool permits_all_steps =
      expand.distinct_from.empty() && pattern.each_edge.empty() && pattern.each_node.empty();
  const schema::EdgeType* edge = nullptr;
  if (permits_all_steps && pattern.hops_max == algebra::kUnboundedHops &&
      pattern.direction != algebra::Direction::both) {
    edge = schema::transitive_type(context.graph.schema(), expand.tables);
  }
  if (edge == nullptr && !may_search) return nullptr;
  return std::make_unique<Reachability>(context, op, edge);
}

}  // namespace braid::runtime
