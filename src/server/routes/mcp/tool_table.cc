// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/tool_table.h"

#include <algorithm>
#include <vector>

#include "engine/api/command_routes.h"
#include "engine/api/route_groups.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "server/routes/routes.h"

namespace braid::routes::mcp {
namespace {

using enum Effect;

struct Note {
  std::string_view name;
  Effect effect = kReads;
  std::string_view guidance = {};
  std::string_view list = {};
};

/// A tool calls the resource endpoint of its name if there is one, and otherwise the command. A row
/// needs no note to be a tool.
constexpr Note kNotes[] = {
    {"health"},
    {"graphs", kReads, "Pass a graph_id as `graph` to the other tools."},
    {"schema", kReads,
     "It lists the node types, edge types and properties. Read it before you write a query."},
    {"queries", kReads, "Each is also a tool of its own.", "queries"},
    {"query", kReads,
     "The language is detected. In Cypher: MATCH (p:Person) WHERE p.age > $min RETURN p.name LIMIT "
     "20. The same in .gq: query q($min: I32) { match { $p: Person $p.age > $min } return { "
     "$p.name } limit 20 }. With `name` and no `query`, it runs that stored query. Results are "
     "limited to 96 KiB."},
    {"search", kReads, "Give `type`, and a question as `text`, a `vector`, or both."},
    {"snapshot"},
    {"access", kReads,
     "Without `branch` and `target_branch`, it also returns `branches`, the ones that you may "
     "read, and `branch_patterns`, which cover new names too: * matches any text, and a later "
     "pattern overrides an earlier one. Each has your actions on it; branch_merge means merging "
     "into it.",
     "branches"},
    {"diff"},
    {"branches_list", kReads, "", "branches"},
    {"branches_diff", kReads, "Use it to review a branch before you merge it."},
    {"branches_merge_base"},
    {"commits_list"},
    {"commits_get"},
    {"commits_changes"},
    {"changes_poll", kReads, "Pass the returned cursor to the next call."},
    {"blobs_stat"},
    {"work_list"},
    {"work_show"},
    {"work_stats"},
    {"mutate", kModifies,
     "The language is detected. In Cypher: CREATE (:Person {name: 'Ada'}). The same in .gq: query "
     "m() { insert Person { name: \"Ada\" } }. With `name` and no `query`, it runs that stored "
     "mutation."},
    {"load", kModifies,
     "A node is {\"type\":\"Person\",\"data\":{\"name\":\"Ada\"}}, and an edge is "
     "{\"edge\":\"Knows\",\"from\":\"Ada\",\"to\":\"Bob\"}. With `type`, `data` may be plain JSON "
     "objects or CSV."},
    {"branches_create", kAdds,
     "It copies no data. Pass its name as `branch` to work without changing main."},
    {"branches_delete", kModifies, "Changes that were not merged are lost."},
    {"branches_merge", kModifies,
     "If rows conflict, nothing is committed and the error lists them. `dry_run` shows the outcome "
     "without writing. The strategy manual leaves a merge with conflicts pending, which blocks "
     "other merges into the target: call `branches_resolve` for each conflict and merge again, or "
     "call `branches_abort`."},
    {"blobs_clear", kModifies},
    {"work_submit", kModifies, "Give `queue` and `payload`."},
    {"work_claim", kAdds,
     "Pass the returned id and epoch to work_renew, work_finish or work_defer before the lease "
     "ends."},
    {"work_renew", kModifies,
     "The error stale_fence means that the lease is lost: stop working on the item."},
    {"work_finish", kModifies,
     "The mutation (`query`) or merge commits only if you still hold the lease."},
    {"work_defer", kModifies},
    {"work_cancel", kModifies},
    {"projection_lineage", kReads,
     "It shows who wrote the row and why, newest first, without history that has expired. Give "
     "`node` or `edge` as [type, id]."},
    {"branches_conflicts", kReads,
     "Without a schema, set `typed_values` here and in `branches_resolve`, to tell dates and bytes "
     "from strings.",
     "conflicts"},
    {"branches_resolve", kModifies,
     "Give one of `ours`, `theirs` and `value`. When `unresolved` is 0, call `branches_merge` "
     "again to commit."},
    {"branches_abort", kModifies, "Its resolutions are lost; the rows of both sides stay."},
    {"request_open", kAdds,
     "It is the only way to change a protected branch. Later commits on `source` join the request, "
     "and end its approvals. Call `request_check` next."},
    {"request_show", kReads,
     "`diff` from `base` to `commit` lists the changed rows. Pages divide the comments.",
     "comments"},
    {"request_check", kReads,
     "Correct the rows that a check returns on the source. Resolve conflicts with "
     "`request_update`. If only approvals are missing, leave the request to a reviewer."},
    {"request_update", kModifies,
     "With `strategy`, ours is the source. A resolved conflict ends the approvals."},
    {"branches_discard", kModifies, "Give `node` and `edge` as [type, id, type, id, ...]."},
    {"branches_join", kModifies,
     "Use it for a conflict with `can_join`. For `duplicates`, give `node` or `edge` as [type, id, "
     "target_id, ...]."},
    {"request_comment", kAdds, "To name a row, give `node` or `edge` as [type, id]."},
    {"request_approve", kModifies,
     "Pass `commit` and `base` from `request_show`. You cannot approve your own request."},
    {"blame", kReads, "It follows merges to the author. Give `node` or `edge` as [type, id]."},
    {"revert", kModifies,
     "Give `commit` from `commits_list`, or `actor` with `since`, or `to`. Try `dry_run` first, "
     "and "
     "read `built_on`. A protected branch needs `request`."},
    {"tag_create", kAdds, "Review and merge a tag to get exactly what you saw."},
    {"kv_put", kModifies, "Keys are outside the graph, and are the same on all branches."},
    {"schema_propose", kReads, "Review the text with `schema_plan`, then apply it with `convert`."},
    {"schema_plan", kReads, "Read the current text with `schema`, and pass it with your changes."},
    {"schema_apply", kModifies,
     "Types and properties that the text lacks are dropped, so call `schema_plan` first."},
};

constexpr std::string_view kProposingTools[] = {
    "graphs",          "schema",       "query",          "search",         "access",
    "branches_create", "mutate",       "branches_diff",  "branches_join",  "request_open",
    "request_check",   "request_show", "request_update", "request_comment"};

/// "branch resolve" becomes branches_resolve, beside branches_merge.
std::string tool_name_of(const ops::Operation& row) {
  std::string name(row.name);
  if (row.parent_name() == "branch") name.insert(row.parent_name().size(), "es");
  std::ranges::replace_if(name, [](char c) { return c == ' ' || c == '-'; }, '_');
  return name;
}

BuiltInTool tool_of(const Note& note) {
  const std::string name(note.name);
  return {name, name, note.effect, note.guidance, note.list};
}

std::vector<BuiltInTool> derive_tools() {
  std::vector<BuiltInTool> tools;
  const Routes resources = api::graph_routes();
  for (const Note& note : kNotes) {
    BuiltInTool& tool = tools.emplace_back(tool_of(note));
    const auto route = std::ranges::find(resources, tool.route, &Route::name);
    if (route != resources.end()) tool.row = ops::row_named(route->operation);
    if (tool.name == "graphs") tool.route = "graphs_discovery";
  }
  for (const ops::Operation& row : ops::all_operations()) {
    if (!ops::is_offered(row, &ops::Omissions::mcp) ||
        std::ranges::count(tools, &row, &BuiltInTool::row) > 0)
      continue;
    const std::string name = tool_name_of(row);
    auto tool = std::ranges::find(tools, name, &BuiltInTool::name);
    if (tool == tools.end())
      tool = tools.insert(tool, tool_of({name, row.access.writes() ? kModifies : kReads}));
    tool->route = api::command_route(row).name;
    tool->row = &row;
    if (!tool->writes() && row.find(ops::kFormat.name) != nullptr) tool->list = "rows";
  }
  for (BuiltInTool& tool : tools)
    tool.proposes = std::ranges::count(kProposingTools, tool.name) > 0;
  return tools;
}

}  // namespace

std::span<const BuiltInTool> built_in_tools() {
  static const std::vector<BuiltInTool> kTools = derive_tools();
  return kTools;
}

const BuiltInTool* find_tool(std::string_view name) {
  for (const BuiltInTool& tool : built_in_tools()) {
    if (tool.name == name) return &tool;
  }
  return nullptr;
}

}  // namespace braid::routes::mcp
