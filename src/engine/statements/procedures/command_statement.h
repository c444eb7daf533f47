// SPDX-License-Identifier: Apache-2.0
// Runs a Cypher statement that begins with a command: a procedure that makes a commit of its own,
// such as braid.branch.merge. The whole statement first runs on a rehearsal of the command,
// so an error in a later clause leaves the graph unchanged.
// Threads: any.
#pragma once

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

/// Authorises itself: `read` on the branch, and what the command needs.
Result<StatementResult> execute_command(GraphCore& core, const CompiledQuery& compiled,
                                        const QueryText& query, const Parameters& parameters,
                                        const MutateOptions& options);

}  // namespace braid::engine
