// SPDX-License-Identifier: Apache-2.0
// The parts of a loop's body that do not depend on its variables, such as `n.list` in
// `[i IN positions | n.list[i]]`. Each is computed once for a row of the loop, when the body first
// needs it. So it causes an error, and reads the graph, only if it would have done so in place.
// Layer: runtime. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "query/runtime/eval/inputs.h"

namespace braid::runtime {

class LoopInvariants {
 public:
  using Expression = algebra::Expression;
  using Compute = std::function<Result<ColumnPointer>(const Batch& rows)>;

  /// One run of a comprehension, quantifier or reduce over a batch.
  class Scope {
   public:
    Scope(LoopInvariants& owner, const Expression& loop, const Batch& batch);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

    /// The batches for the body must be gathered from this one.
    const Batch& rows() const { return rows_; }

   private:
    LoopInvariants& owner_;
    /// Holds the position of each row in the loop's batch.
    const Slot slot_;
    Batch rows_;
  };

  explicit LoopInvariants(bool is_on) : is_on_(is_on) {}

  /// Whether it is an invariant of a running loop.
  bool contains(const Expression& expression) const { return active_.contains(&expression); }
  /// Requires: contains(expression).
  Result<ColumnPointer> evaluate(const Expression& expression, const Batch& batch,
                                 const Compute& compute);

 private:
  struct Body {
    ExpressionInputs inputs;
    std::vector<std::pair<const Expression*, ExpressionInputs>> invariants = {};

    void find_invariants(const Expression& part, Slots variables);
  };
  struct Values {
    Slot slot = 0;
    const ExpressionInputs* inputs = nullptr;
    /// By the row of the loop. Empty if all rows have the same inputs.
    std::vector<Datum> known = {};
    std::vector<bool> is_known = {};
    /// The last result, and its rows. reduce() asks for the same rows in step after step.
    ColumnPointer last = {};
    ColumnPointer last_rows = {};
  };
  const Body& body_of(const Expression& loop);

  const bool is_on_;
  Slot next_slot_ = kFirstLoopSlot;
  std::map<const Expression*, Body> bodies_;
  std::map<const Expression*, Values> active_;
};

}  // namespace braid::runtime
