// SPDX-License-Identifier: Apache-2.0
// A procedure that runs inside a statement, on its snapshot. To add one, list it in
// engine/statements/built_in_procedures.cc.
// Layer: runtime. Threads: a procedure is immutable; a cursor belongs to one thread.
#pragma once

#include <functional>
#include <memory>
#include <span>

#include "query/datum/function.h"
#include "query/plan/relation.h"

namespace braid::runtime {

struct Context;

/// The state of one CALL clause. It serves all input rows, so it can cache work between them.
///
/// The caller charges the returned values to Context::budget and checks the time between rows. A
/// cursor holds a datum::Reservation for the memory that it keeps, and calls Budget::step() in long
/// loops. In a statement that writes, it adds the tables that it scans to ReadContext::reads.
class ProcedureCursor {
 public:
  virtual ~ProcedureCursor() = default;

  /// Begins a call, and discards the remaining rows of the previous one. There is one value for
  /// each declared argument, of its type or null. The list is valid until the next start().
  virtual Status start(const datum::Datum::List& arguments) = 0;
  /// Sets `row` to one value for each result. Returns false if no row is left.
  virtual Result<bool> next(datum::Datum::List& row) = 0;

  /// algebra::ProcedureCall::origins.
  std::span<const algebra::ValueOrigin> origins;
};

struct BuiltInProcedure : algebra::ProcedureSignature {
  /// The context outlives the cursor.
  std::function<std::unique_ptr<ProcedureCursor>(Context& context)> open;
  /// In place of `open`, under algebra::kAggregatePrefix.
  std::function<std::unique_ptr<datum::Accumulator>(Context& context)> accumulate = {};
};

}  // namespace braid::runtime
