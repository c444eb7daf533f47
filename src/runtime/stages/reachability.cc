// SPDX-License-Identifier: Apache-2.0
// An unbounded Expand over a @transitive edge type whose paths are not needed. It reads the stored
// closure, or searches breadth first if the snapshot has none.
#include "runtime/stages/reachability.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "index/closure.h"
#include "runtime/stages/element_map.h"
#include "schema/transitive.h"

namespace braid::runtime {
namespace {

class Reachability final : public RowExpander {
 public:
  Reachability(Context& context, const Operator& op, const schema::EdgeType& edge)
      : RowExpander(context, op),
        expand_(details<algebra::Expand>()),
        pattern_(expand_.pattern),
        edge_(edge),
        counts_cycles_(pattern_.traversal == algebra::Traversal::trails),
        memory_(context.budget),
        reader_(context.graph, expand_.tables, pattern_.direction, pattern_.types) {
    starts_small_ = true;
  }

 private:
  Status prepare() override {
    out_.clear();
    if (!has_asked_ && context_.source.closure_of) {
      BRAID_ASSIGN(closure_, context_.source.closure_of(edge_));
      has_asked_ = true;
    }
    return closure_ == nullptr ? reader_.expect(input_.size, 0) : Status(Unit{});
  }

  Status start(std::size_t row) override {
    found_.clear();
    numbers_.clear();
    queue_.clear();
    expanded_ = 0;
    BRAID_ASSIGN(const Element from, node_at(*input_.column(pattern_.from), row));
    if (expand_.is_closing) {
      BRAID_ASSIGN(end_, node_at(*input_.column(pattern_.to), row));
    }
    if (from == kNoElement || (expand_.is_closing && end_ == kNoElement)) return Unit{};
    has_found_start_ = pattern_.hops_min == 0;
    if (has_found_start_ && report(from)) return Unit{};
    if (closure_ != nullptr) return look_up(from);
    seen_.clear();
    seen_.insert(from, 0);
    queue_.push_back(from);
    return Unit{};
  }

  /// Records a node that is reached. Returns whether the row needs no more.
  bool report(Element node) {
    if (!expand_.is_closing || node == end_) found_.push_back(node);
    return node == end_;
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
        found_.push_back(end_);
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

  Status expand_next() {
    const bool may_find_start = counts_cycles_ || expanded_ == 0;
    hops_.clear();
    BRAID_TRY(reader_.append(queue_[expanded_++], kNoElement, hops_));
    for (const Hop& hop : hops_) {
      const auto fresh = static_cast<std::uint32_t>(queue_.size());
      const std::uint32_t place = seen_.insert(hop.node, fresh);
      if (place == fresh) {
        queue_.push_back(hop.node);
      } else if (place != 0 || !may_find_start || std::exchange(has_found_start_, true)) {
        continue;
      }
      if (!report(hop.node)) continue;
      expanded_ = queue_.size();
      break;
    }
    BRAID_TRY(check_row_count(queue_.size()));
    return memory_.resize(queue_.size() * 64);
  }

  Result<std::size_t> produce(std::size_t room) override {
    const std::size_t before = out_.size();
    while (out_.size() - before < room) {
      if (!found_.empty()) {
        out_.push_back(found_.back());
        found_.pop_back();
      } else if (!numbers_.empty()) {
        BRAID_ASSIGN(const Element node, element_of(numbers_.back()));
        out_.push_back(node);
        numbers_.pop_back();
      } else if (expanded_ < queue_.size()) {
        BRAID_TRY(expand_next());
      } else {
        break;
      }
    }
    return out_.size() - before;
  }

  void attach(Batch& out) override {
    out.set(pattern_.to, Column(Type::node, std::exchange(out_, {})));
  }

  const algebra::Expand& expand_;
  const algebra::EdgePattern& pattern_;
  const schema::EdgeType& edge_;
  /// Whether a node reaches itself over any cycle, and not only over a loop.
  const bool counts_cycles_;
  datum::Reservation memory_;
  Element end_ = kNoElement;
  bool has_found_start_ = false;
  /// Results of the input row that are not in `out_` yet.
  std::vector<Element> found_;
  std::vector<Element> out_;

  // With a closure.
  bool has_asked_ = false;
  std::shared_ptr<const index::Closure> closure_;
  std::vector<std::uint32_t> numbers_;
  std::vector<Element> elements_;
  std::size_t listed_ = 0;

  // Without one.
  EdgeReader reader_;
  ElementMap seen_;
  std::vector<Element> queue_;
  std::size_t expanded_ = 0;
  std::vector<Hop> hops_;
};

}  // namespace

StagePointer make_reachability(Context& context, const Operator& op) {
  const algebra::Expand& expand = *algebra::as<algebra::Expand>(op);
  const algebra::EdgePattern& pattern = expand.pattern;
  const bool is_by_pair =
      pattern.traversal == algebra::Traversal::reachable ||
      (pattern.traversal == algebra::Traversal::trails && expand.may_drop_duplicates);
  const bool needs_path = std::ranges::count(op.dropped, pattern.slot) == 0;
  if (!is_by_pair || needs_path || pattern.hops_min > 1 ||
      pattern.hops_max != algebra::kUnboundedHops ||
      pattern.direction == algebra::Direction::both || !expand.distinct_from.empty() ||
      !pattern.each_edge.empty() || !pattern.each_node.empty()) {
    return nullptr;
  }
  const schema::EdgeType* edge = schema::transitive_type(context.graph.schema(), expand.tables);
  if (edge == nullptr) return nullptr;
  return std::make_unique<Reachability>(context, op, *edge);
}

}  // namespace braid::runtime
