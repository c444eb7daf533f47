// SPDX-License-Identifier: Apache-2.0
// The columns of a batch on which an expression depends.
// Layer: runtime. Threads: pure functions.
#pragma once

#include <span>
#include <vector>

#include "query/runtime/batch.h"

namespace braid::runtime {

/// The evaluator uses the slots from here on for its loops (loop_invariants.h).
inline constexpr Slot kFirstLoopSlot = Slot{1} << 31U;

struct ExpressionInputs {
  explicit ExpressionInputs(std::span<const algebra::Expression> expressions);
  explicit ExpressionInputs(const algebra::Expression& expression)
      : ExpressionInputs({&expression, 1}) {}

  /// The batch without the columns that the expressions do not read.
  Batch columns_of(const Batch& batch) const;

  /// Ascending. It includes slots that the expressions define themselves.
  Slots slots;
  /// Whether the same inputs give the same value while the graph does not change.
  bool is_pure = true;
  bool reads_graph = false;
};

/// Some rows of a batch, which are ascending, with at least the columns that the expression reads.
Batch rows_for(const algebra::Expression& expression, const Batch& batch, const Selection& rows);

}  // namespace braid::runtime
