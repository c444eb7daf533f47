// SPDX-License-Identifier: Apache-2.0
// Splits a statement with IN TRANSACTIONS into statements that run on different snapshots. Each
// but the first begins with External::passed_rows, and outputs only the slots that a later part
// needs. Layer: plan. Threads: pure functions.
#pragma once

#include <vector>

#include "query/plan/relation.h"

namespace braid::algebra {

/// One `CALL { } IN TRANSACTIONS`, with the clauses before it.
struct BatchedCall {
  /// Returns the arguments of External::batches_begin.
  Statement settings;
  /// Only reads. It takes the `passed` slots of the previous call.
  Statement input;
  /// Runs for each batch.
  Statement body;
  /// If not, the rows pass around the body, which then has no outputs.
  bool returns_rows = false;
  /// What the next part takes. It may include the status.
  Slots passed;
  Slot status = 0;
  SourceSpan span;
};

struct BatchParts {
  std::vector<BatchedCall> calls;
  /// The clauses after the last call, with the outputs of the whole statement.
  Statement rest;
};

BatchParts split_into_batches(const Statement& statement);

/// The slots that a body takes, and those that any part outputs.
const Slots& inputs_of(const Statement& part);
Slots outputs_of(const Statement& part);

}  // namespace braid::algebra
