// SPDX-License-Identifier: Apache-2.0
// Runs the procedure of a CALL clause, and checks what it takes and returns.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>

#include "query/plan/relation.h"
#include "query/runtime/built_in_procedure.h"

namespace braid::runtime {

/// A registered procedure without results gives one empty row.
std::unique_ptr<ProcedureCursor> open_procedure(const algebra::ProcedureCall& call,
                                                Context& context);

/// Checks and converts the arguments of a built-in procedure, and adds the omitted ones.
Status complete_arguments(const algebra::ProcedureSignature& signature,
                          datum::Datum::List& arguments);

}  // namespace braid::runtime
