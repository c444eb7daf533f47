// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/procedures/command_statement.h"

#include <algorithm>

#include "engine/core/graph_core.h"
#include "engine/statements/procedures/command_run.h"
#include "engine/statements/statement_write.h"
#include "query/lang/cypher/writing_procedures.h"

namespace braid::engine {

bool is_command_call(const algebra::Operator& op) {
  const auto* const call = algebra::as<algebra::ProcedureCall>(op);
  return call != nullptr && call->built_in != nullptr &&
         cypher::is_command_procedure(call->built_in->name);
}

std::shared_ptr<const CompiledQuery> find_command(GraphCore& core, const QueryText& query,
                                                  std::string_view branch) {
  const auto may_name = [&query](std::string_view name) {
    return query.text.find(name.substr(0, name.find('.'))) != std::string_view::npos;
  };
  if (query.language != Language::kCypher ||
      std::ranges::none_of(cypher::kCommandProcedures, may_name))
    return nullptr;
  const auto catalog = head_catalog(core, branch);
  if (!catalog) return nullptr;
  const auto compiled = queries_of(core).compile(query, *catalog);
  return compiled && (*compiled)->calls_command() ? *compiled : nullptr;
}

Error command_not_alone() {
  return Error(ErrorCode::unsupported,
               "a procedure that changes branches, merge requests or the schema, or that claims or "
               "rewinds an outbox, cannot share a transaction")
      .with("reason", "ForbiddenDueToTransactionType")
      .with("remedy", "run its statement on its own");
}

Result<StatementResult> execute_command(GraphCore& core, const CompiledQuery& compiled,
                                        const QueryText& query, const Parameters& parameters,
                                        const MutateOptions& options) {
  CommandRun run(core, compiled, options, std::make_shared<write::Rehearsal>(core.env(), nullptr));
  BRAID_TRY(run.begin(query, parameters));
  BRAID_ASSIGN(const BoundCommand command, run.bind());
  return run.execute(command);
}

}  // namespace braid::engine
