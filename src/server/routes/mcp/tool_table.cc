// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/tool_table.h"

namespace braid::api::mcp {
namespace {

using enum Effect;

constexpr BuiltInTool kBuiltInTools[] = {
    {"health"},
    {"graphs", kReads, "Pass a graph_id as `graph` to the other tools.", "graphs_discovery"},
    {"schema", kReads,
     "It lists the node types, edge types and properties. Read it before you write a query."},
    {"queries", kReads, "Each is also a tool of its own."},
    {"query", kReads,
     "The language is detected. In Cypher: MATCH (p:Person) WHERE p.age > $min RETURN p.name LIMIT "
     "20. The same in .gq: query q($min: I32) { match { $p: Person $p.age > $min } return { "
     "$p.name } limit 20 }. With `name` and no `query`, it runs that stored query. Results are "
     "limited to 96 KiB."},
    {"search", kReads,
     "Give `type`, and either `text_property` and `text`, or `vector_property` and `vector`."},
    {"snapshot"},
    {"access"},
    {"diff"},
    {"branches_list"},
    {"branches_diff", kReads, "Use it to review a branch before you merge it."},
    {"branches_merge_base"},
    {"commits_list"},
    {"commits_get"},
    {"commits_changes"},
    {"changes_poll", kReads, "Pass the returned cursor to the next call."},
    {"blobs_stat"},
    {"work_list", kReads, "", "command_work_list"},
    {"work_show", kReads, "", "command_work_show"},
    {"work_stats", kReads, "", "command_work_stats"},
    {"mutate", kModifies,
     "The language is detected. In Cypher: CREATE (:Person {name: 'Ada'}). The same in .gq: query "
     "m() "
     "{ insert Person { name: \"Ada\" } }. With `name` and no `query`, it runs that stored "
     "mutation."},
    {"load", kModifies,
     "A node is {\"type\":\"Person\",\"data\":{\"name\":\"Ada\"}}, and an edge is "
     "{\"edge\":\"Knows\",\"from\":\"Ada\",\"to\":\"Bob\"}."},
    {"branches_create", kAdds,
     "It copies no data. Pass its name as `branch` to work without changing main."},
    {"branches_delete", kModifies, "Changes that were not merged are lost."},
    {"branches_merge", kModifies,
     "If rows conflict, nothing is committed and the error lists them. `dry_run` shows the outcome "
     "without writing."},
    {"blobs_clear", kModifies},
    {"work_submit", kModifies, "Give `queue` and `payload`.", "command_work_submit"},
    {"work_claim", kAdds,
     "Pass the returned id and epoch to work_renew, work_finish or work_defer before the lease "
     "ends.",
     "command_work_claim"},
    {"work_renew", kModifies,
     "The error stale_fence means that the lease is lost: stop working on the item.",
     "command_work_renew"},
    {"work_finish", kModifies,
     "The mutation (`query`) or merge commits only if you still hold the lease.",
     "command_work_finish"},
    {"work_defer", kModifies, "", "command_work_defer"},
    {"work_cancel", kModifies, "", "command_work_cancel"},
};

}  // namespace

std::span<const BuiltInTool> built_in_tools() { return kBuiltInTools; }

const BuiltInTool* find_tool(std::string_view name) {
  for (const BuiltInTool& tool : kBuiltInTools) {
    if (tool.name == name) return &tool;
  }
  return nullptr;
}

}  // namespace braid::api::mcp
