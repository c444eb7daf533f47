// SPDX-License-Identifier: Apache-2.0
// Cypher as an interface of the table of operations.
// Threads: any.
#pragma once

#include <vector>

#include "braid/merge.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "query/lang/cypher/help/routine_help.h"

namespace braid::engine {

using ProcedureColumns = std::vector<algebra::ProcedureSignature::Field>;

/// `columns`, and those that complete a merge's report to that of the commands.
ProcedureColumns with_report_columns(ProcedureColumns columns);
runtime::Rows with_report(std::vector<Value> row, const MergeResult& result);
Value schema_cell(const std::vector<SchemaChange>& changes);
/// Those that a strategy or a user has resolved, or the others.
Value conflicts_cell(const MergeResult& result, bool are_settled);
/// A member of a command's result, with the names of its own members in camel case.
Value report_cell(const Value::Object& report, std::string_view name, Value otherwise = {});

runtime::BuiltInProcedure merge_preview_procedure();
CommandProcedure merge_procedure();
/// Those of merge requests that have arguments and columns of their own.
ProcedureFamily request_family();
/// These, and a procedure for each other row that Cypher offers.
const ProcedureFamily& operation_family();
/// For each row that Cypher offers. An entry in query/lang/cypher/help takes precedence.
std::vector<cypher::RoutineHelp> operation_help();

}  // namespace braid::engine
