// SPDX-License-Identifier: Apache-2.0
// Runs a Cypher statement that begins with a command: a procedure that makes a commit of its own,
// such as braid.branch.merge. The whole statement first runs on a preview of the command's rows,
// so an error in a later clause leaves the graph unchanged.
// Threads: any.
#pragma once

#include <functional>
#include <memory>

#include "braid/graph.h"
#include "engine/statements/compiled_query.h"

namespace braid::engine {

class GraphCore;

bool is_command_call(const algebra::Operator& op);
/// Null unless the text compiles to a statement with CompiledQuery::calls_command().
std::shared_ptr<const CompiledQuery> find_command(GraphCore& core, const QueryText& query,
                                                  std::string_view branch);

Error command_not_alone();

struct StagedCommand {
  /// The stored result if the idempotency key is already in use.
  QueryResult preview;
  /// Authorises and checks the command again, for MutateOptions::caller.
  std::function<Result<Receipt>(GraphCore&, const MutateOptions&)> commit;
  /// The command has no preview, and has already committed a batch.
  bool has_committed = false;
};

// Both authorise themselves: `read` on the branch, and what the command needs.

/// Changes nothing, unless the command has no preview.
Result<StagedCommand> stage_command(GraphCore& core, const CompiledQuery& compiled,
                                    const QueryText& query, const Parameters& parameters,
                                    const MutateOptions& options);
Result<StatementResult> execute_command(GraphCore& core, const CompiledQuery& compiled,
                                        const QueryText& query, const Parameters& parameters,
                                        const MutateOptions& options);

}  // namespace braid::engine
