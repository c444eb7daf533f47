// SPDX-License-Identifier: Apache-2.0
// Cypher as an interface of the table of operations.
// Threads: any.
#pragma once

#include "engine/statements/procedures/graph_procedure.h"

namespace braid::engine {

/// Those of merge requests that have arguments and columns of their own.
ProcedureFamily request_family();
/// These, and a procedure for each other row that Cypher offers.
const ProcedureFamily& operation_family();

}  // namespace braid::engine
