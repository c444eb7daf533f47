// SPDX-License-Identifier: Apache-2.0
// Translates typed expressions and patterns to the operator algebra. Internal to the layer.
//
// Invariants
//   W2  A condition that can fail is evaluated after everything else that decides about a match, so
//       whether a query fails does not depend on its plan.
// Layer: gq. Threads: one.
#pragma once

#include <cstddef>
#include <functional>
#include <vector>

#include "query/lang/gq/ir/query.h"
#include "query/lang/gq/scalar_functions.h"
#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::gq {

/// Appends the operands of `and`, at any depth, or the condition itself.
void append_conjuncts(const ir::Expression& condition, std::vector<const ir::Expression*>& out);

/// The id of the source or target of an edge.
algebra::Expression endpoint_id(algebra::Expression::Kind end, algebra::Expression edge);

class AlgebraBuilder {
 public:
  /// Translates group keys, aggregates, outputs and rrf, and the leaves that use a variable which
  /// no pattern has bound.
  using Resolver = std::function<algebra::Expression(const ir::Expression& leaf)>;

  /// Slots are added to `statement`. The referenced arguments must outlive the builder.
  AlgebraBuilder(const std::vector<ir::Variable>& variables, const schema::Schema& schema,
                 algebra::Statement& statement, Resolver resolve);

  algebra::Relation relation(const ir::Pattern& pattern);
  algebra::Expression value(const ir::Expression& expression);
  /// Like value(), but may give false in place of null.
  algebra::Expression condition(const ir::Expression& expression);
  /// An aggregate of the matches of `pattern`, in a new slot.
  algebra::Aggregate::Call aggregate(const ir::Aggregate& aggregate, const ir::Pattern& pattern);
  /// Gives a variable a new slot, as relation() does for those of its pattern.
  algebra::Slot bind(std::size_t variable);
  /// Requires: it is bound.
  algebra::Expression variable(std::size_t index);

  /// Grows whenever a translated part can fail for some values.
  std::size_t failing_parts() const { return failing_parts_; }

 private:
  static constexpr algebra::Slot kUnbound = UINT32_MAX;
  struct Stage;

  algebra::Slot use(std::size_t variable);
  void add_node(std::size_t variable, algebra::Match& match);
  void add_step(const ir::Step& step, algebra::Slot first_slot, algebra::Match& match);
  /// The first stage after which the slots in `used_`, from `first_use` on, are defined.
  Stage& earliest(std::vector<Stage>& stages, std::size_t first_use) const;
  /// Adds filters and `not` blocks to their stages, and returns those that can fail.
  std::vector<algebra::Expression> place_conditions(const ir::Pattern& pattern,
                                                    std::vector<Stage>& stages);

  algebra::Expression translate(const ir::Expression& expression);
  algebra::Expression with_operands(algebra::Expression::Kind kind,
                                    const ir::Expression& expression);
  algebra::Expression member(const ir::Expression& leaf);
  algebra::Expression search(algebra::Expression::Kind kind, const ir::Expression& expression);
  algebra::Expression membership(const ir::Expression& expression);
  algebra::Expression subquery(const ir::Expression& expression);
  algebra::Expression call(FunctionPointer function, std::vector<algebra::Expression> arguments);

  const std::vector<ir::Variable>& variables_;
  const schema::Schema& schema_;
  algebra::Statement& statement_;
  Resolver resolve_;
  /// By variable. The slot of a path holds its edges, and `path_starts_` names its first node.
  algebra::Slots slots_;
  std::vector<std::size_t> path_starts_;
  /// The slot of each reference to a variable so far.
  algebra::Slots used_;
  std::size_t failing_parts_ = 0;
};

}  // namespace braid::gq
