// SPDX-License-Identifier: Apache-2.0
// Answers one message of `braid mcp DIRECTORY`, either in that process or in the server that holds
// the graph. Both run the same routes with the session's own actor, policy and stored queries.
// Layer: routes. Threads: any.
#pragma once

#include <string>
#include <vector>

#include "server/cluster/cluster.h"
#include "server/pipeline/call.h"

namespace braid::routes::mcp {

struct LocalSession {
  std::string actor;
  bool is_read_only = false;
  /// If given, these two replace the graph's.
  cluster::SourceFile policy = {};
  std::vector<cluster::SourceFile> queries = {};
  /// The schema that the queries were checked against.
  std::string schema = {};
  /// One of kToolSets, or empty for the default.
  std::string tools = {};
  /// For `policy`. It spares each message the rows that earlier ones have read.
  std::shared_ptr<braid::policy::RowRuleCheck> row_rule_check =
      std::make_shared<braid::policy::RowRuleCheck>();

  /// Empty if the message needs no answer.
  Result<std::string> answer(cluster::ServedGraph graph, const server::Routes& routes,
                             const std::string& message,
                             const Cancellation& cancellation = {}) const;
  /// The body of a request to local_session_route().
  Value request(const std::string& message) const;
};

/// POST /graphs/{graph}/mcp-session, which only the graph's socket may use.
server::Route local_session_route();

/// Whether the message calls a tool that needs the graph open for writing.
bool calls_writing_tool(const Value& message, const cluster::StoredQueries& queries);

}  // namespace braid::routes::mcp
