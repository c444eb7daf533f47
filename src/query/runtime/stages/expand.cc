// SPDX-License-Identifier: Apache-2.0
// Expand over a single edge: with a ListExpansion where that applies, and otherwise node by node.
#include <algorithm>

#include "query/runtime/stages/list_expansion.h"

namespace braid::runtime {
namespace {

class ExpandStage final : public RowExpander {
 public:
  ExpandStage(Context& context, const Operator& op)
      : RowExpander(context, op),
        expand_(details<algebra::Expand>()),
        is_by_pair_(expand_.pattern.traversal == algebra::Traversal::reachable),
        needs_nodes_(!expand_.is_closing && is_needed(expand_.pattern.to)),
        needs_edges_(!is_by_pair_ && is_needed(expand_.pattern.slot)),
        reader_(context.graph, expand_.tables, expand_.pattern.direction, expand_.pattern.types,
                &expand_.to_labels),
        by_lists_(context, expand_, reader_, needs_edges_) {}

  Result<Batch> next() override {
    if (row_ >= input_.size) return Batch();
    if (expand_.count_into) {
      BRAID_ASSIGN(Counts matches, counts());
      return take_counted(std::move(matches), expand_.count_into);
    }
    if (!uses_lists_) return RowExpander::next();
    BRAID_ASSIGN(ListExpansion::Output found, by_lists_.next());
    if (found.parents.empty()) return Batch();
    Batch out = extend(found.parents);
    nodes_ = std::move(found.nodes);
    edges_ = std::move(found.edges);
    attach(out);
    return out;
  }

  Result<Counts> counts() override {
    if (uses_lists_) return by_lists_.counts();
    Counts matches(input_.size);
    for (std::size_t row = 0; row < input_.size; ++row) {
      if (input_.is_settled(row)) continue;
      BRAID_TRY(start(row));
      matches[row] = std::ssize(hops_);
    }
    return matches;
  }

 private:
  Status prepare() override {
    nodes_.clear();
    edges_.clear();
    starts_ = input_.column(expand_.pattern.from).get();
    reader_.expect(starts_);
    BRAID_TRY(reader_.expect(input_.size, op_.estimated_rows));
    BRAID_ASSIGN(uses_lists_, by_lists_.start(input_));
    return Unit{};
  }

  Status start(std::size_t row) override {
    hops_.clear();
    taken_ = 0;
    BRAID_ASSIGN(const Element node, node_at(*starts_, row));
    Element end = kNoElement;
    if (expand_.is_closing) {
      BRAID_ASSIGN(end, node_at(*input_.column(expand_.pattern.to), row));
    }
    if (node == kNoElement || (expand_.is_closing && end == kNoElement)) return Unit{};
    BRAID_TRY(reader_.append(node, end, hops_));
    if (is_by_pair_) {
      const auto by_node = [](const Hop& left, const Hop& right) { return left.node < right.node; };
      if (!std::is_sorted(hops_.begin(), hops_.end(), by_node)) {
        std::sort(hops_.begin(), hops_.end(), by_node);
      }
      const auto same_node = [](const Hop& left, const Hop& right) {
        return left.node == right.node;
      };
      hops_.erase(std::unique(hops_.begin(), hops_.end(), same_node), hops_.end());
    }
    if (hops_.empty()) return Unit{};
    for (const Slot slot : expand_.other_than) {
      BRAID_ASSIGN(const Element other, node_at(*input_.column(slot), row));
      std::erase_if(hops_,
                    [other](const Hop& hop) { return hop.node == other || other == kNoElement; });
    }
    edges_at(input_, expand_.distinct_from, row, used_);
    for (const Element edge : used_) {
      std::erase_if(hops_, [edge](const Hop& hop) { return hop.edge == edge; });
    }
    return Unit{};
  }

  Result<std::size_t> produce(std::size_t room) override {
    const std::size_t made = std::min(room, hops_.size() - taken_);
    for (const Hop& hop : std::span(hops_).subspan(taken_, made)) {
      if (needs_nodes_) nodes_.push_back(hop.node);
      if (needs_edges_) edges_.push_back(hop.edge);
    }
    taken_ += made;
    return made;
  }

  void attach(Batch& out) override {
    const algebra::EdgePattern& pattern = expand_.pattern;
    if (needs_nodes_) out.set(pattern.to, Column(Type::node, std::exchange(nodes_, {})));
    if (needs_edges_) out.set(pattern.slot, Column(Type::edge, std::exchange(edges_, {})));
    if (is_by_pair_ && is_needed(pattern.slot))
      out.set(pattern.slot, Column::constant(Datum::integer(1)));
  }

  const algebra::Expand& expand_;
  /// Parallel edges give one row.
  const bool is_by_pair_;
  const bool needs_nodes_;
  const bool needs_edges_;
  EdgeReader reader_;
  const Column* starts_ = nullptr;
  /// How many edges of the current row have been returned.
  std::size_t taken_ = 0;
  std::vector<Element> nodes_;
  std::vector<Element> edges_;
  std::vector<Hop> hops_;
  std::vector<Element> used_;
  ListExpansion by_lists_;
  bool uses_lists_ = false;
};

}  // namespace

StagePointer make_expand(Context& context, const Operator& op) {
  const algebra::EdgePattern& pattern = algebra::as<algebra::Expand>(op)->pattern;
  const bool is_one_edge = pattern.traversal == algebra::Traversal::edge ||
                           (pattern.traversal == algebra::Traversal::reachable &&
                            pattern.hops_min == 1 && pattern.hops_max == 1);
  if (!is_one_edge) return make_path_search(context, op);
  return std::make_unique<ExpandStage>(context, op);
}

}  // namespace braid::runtime
