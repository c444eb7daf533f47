// SPDX-License-Identifier: Apache-2.0
// The list of procedures that implement runtime::BuiltInProcedure.
// Layer: engine. Threads: any.
#pragma once

#include "query/plan/procedure_signature.h"

namespace braid::engine {

algebra::ProcedureSignatures built_in_procedures();

}  // namespace braid::engine
