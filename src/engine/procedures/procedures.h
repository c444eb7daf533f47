// SPDX-License-Identifier: Apache-2.0
// Cypher as an interface of the table of operations.
// Threads: any.
#pragma once

#include <vector>

#include "engine/statements/procedures/graph_procedure.h"
#include "query/lang/cypher/help/routine_help.h"

namespace braid::engine {

/// A procedure for each row that Cypher offers.
const ProcedureFamily& operation_family();
std::vector<cypher::RoutineHelp> operation_help();

}  // namespace braid::engine
