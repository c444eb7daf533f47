// SPDX-License-Identifier: Apache-2.0
// The base of the stages for an Expand over several edges. It reads the steps that a path may take.
// Layer: runtime. Threads: one.
#pragma once

#include <optional>
#include <vector>

#include "query/runtime/stages/stage.h"

namespace braid::runtime {

class PathStage : public RowExpander {
 public:
  PathStage(Context& context, const Operator& op);

 protected:
  /// Reads the ends of the row. Returns the start, or kNoElement if nothing can match.
  Result<Element> begin_row(std::size_t row);
  /// Replaces `hops_` by the permitted steps from a node; only to `end`, unless that is kNoElement.
  Status load_hops_from(Element node, Element end = kNoElement);
  /// The same for the steps that lead to a node.
  Status load_hops_to(Element node);
  /// Whether all rows of the input batch permit the same steps.
  bool has_fixed_steps() const;

  const algebra::Expand& expand_;
  const algebra::EdgePattern& pattern_;
  Element end_ = kNoElement;
  std::vector<Hop> hops_;
  datum::Reservation memory_;
  EdgeReader reader_;

 private:
  Status keep_permitted_hops();
  Status restrict_hops(const std::vector<algebra::Binding>& conditions, Type type);

  std::optional<EdgeReader> reverse_reader_;
  std::vector<Element> used_;
};

}  // namespace braid::runtime
