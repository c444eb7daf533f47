// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/path_stage.h"

#include <algorithm>

namespace braid::runtime {

PathStage::PathStage(Context& context, const Operator& op)
    : RowExpander(context, op),
      expand_(details<algebra::Expand>()),
      pattern_(expand_.pattern),
      memory_(context.budget),
      reader_(context.graph, expand_.tables, pattern_.direction, pattern_.types) {
  starts_small_ = true;
}

Result<Element> PathStage::begin_row(std::size_t row) {
  BRAID_ASSIGN(const Element node, node_at(*input_.column(pattern_.from), row));
  if (expand_.is_closing) {
    BRAID_ASSIGN(end_, node_at(*input_.column(pattern_.to), row));
  }
  if (node == kNoElement || (expand_.is_closing && end_ == kNoElement) ||
      pattern_.hops_min > pattern_.hops_max) {
    return kNoElement;
  }
  edges_at(input_, expand_.distinct_from, row, used_);
  hops_.assign(1, {node});
  BRAID_TRY(restrict_hops(pattern_.each_node, Type::node));
  return hops_.empty() ? kNoElement : node;
}

Status PathStage::load_hops_from(Element node, Element end) {
  hops_.clear();
  BRAID_TRY(reader_.append(node, end, hops_));
  return keep_permitted_hops();
}

Status PathStage::load_hops_to(Element node) {
  if (!reverse_reader_) {
    reverse_reader_.emplace(context_.graph, expand_.tables, reverse(pattern_.direction),
                            pattern_.types);
    BRAID_TRY(reverse_reader_->expect(1, 0));
  }
  hops_.clear();
  BRAID_TRY(reverse_reader_->append(node, kNoElement, hops_));
  return keep_permitted_hops();
}

Status PathStage::keep_permitted_hops() {
  for (const Element edge : used_) {
    std::erase_if(hops_, [edge](const Hop& hop) { return hop.edge == edge; });
  }
  BRAID_TRY(restrict_hops(pattern_.each_edge, Type::edge));
  return restrict_hops(pattern_.each_node, Type::node);
}

Status PathStage::restrict_hops(const std::vector<algebra::Binding>& conditions, Type type) {
  for (const algebra::Binding& condition : conditions) {
    if (hops_.empty()) break;
    std::vector<Element> elements;
    for (const Hop& hop : hops_) elements.push_back(type == Type::node ? hop.node : hop.edge);
    Batch steps = input_.gather(Selection(hops_.size(), static_cast<std::uint32_t>(row_)));
    steps.set(condition.slot, Column(type, std::move(elements)));
    BRAID_ASSIGN(const Selection kept, context_.evaluator.select(condition.value, steps));
    for (std::size_t i = 0; i < kept.size(); ++i) hops_[i] = hops_[kept[i]];
    hops_.resize(kept.size());
  }
  return Unit{};
}

bool PathStage::has_fixed_steps() const {
  const auto varies = [this](const algebra::Binding& condition) {
    return std::ranges::any_of(algebra::slots_of(condition.value),
                               [this](Slot slot) { return input_.has(slot); });
  };
  return expand_.distinct_from.empty() && std::ranges::none_of(pattern_.each_edge, varies) &&
         std::ranges::none_of(pattern_.each_node, varies);
}

}  // namespace braid::runtime
