// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/branch_access.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "formats/json/json.h"
#include "server/policy/names.h"
#include "server/policy/policy_file.h"
#include "server/routes/routes.h"

namespace braid::routes::mcp {
namespace {

Value::List actions_on(server::Call& call, const UsedGraph& graph, const std::string& branch,
                       bool exists) {
  const auto rules = call.cluster().policy_of(*graph);
  const bool has_row_rules = rules != nullptr && rules->rows(call.identity(), graph->name);
  Value::List actions;
  for (const ActionRequest& request :
       {ActionRequest{Action::kRead, branch}, ActionRequest{Action::kChange, branch},
        ActionRequest{Action::kBranchCreate, "main", branch},
        ActionRequest{Action::kBranchMerge, branch, branch},
        ActionRequest{Action::kBranchDelete, {}, branch},
        ActionRequest{Action::kSchemaApply, {}, branch},
        ActionRequest{Action::kBranchReview, branch, branch}}) {
    const Action action = request.action;
    const bool needs_all_rows = action == Action::kBranchMerge || action == Action::kSchemaApply ||
                                action == Action::kBranchReview;
    if ((exists && action == Action::kBranchCreate) || (has_row_rules && needs_all_rows)) continue;
    if (is_allowed_on(call, graph, request)) actions.emplace_back(std::string(name_of(action)));
  }
  return actions;
}

/// The patterns of the caller's own rules.
std::set<std::string> own_patterns(const policy::PolicyFile& file, const identity::Identity& who,
                                   const std::string& graph) {
  const std::set<std::string> groups = file.groups_of(who);
  std::set<std::string> patterns;
  for (const policy::AccessRule& rule : file.rules) {
    if (!policy::includes(rule.actors, who, groups) ||
        !(rule.graphs.empty() || policy::matches_any(rule.graphs, graph)))
      continue;
    for (const std::string& pattern : rule.branches) patterns.insert(policy::expand(pattern, who));
    if (rule.is_protected.has_value())
      patterns.insert(file.protected_branches.begin(), file.protected_branches.end());
  }
  return patterns;
}

/// Any string of Cedar text may be a pattern.
std::set<std::string> quoted_strings(std::string_view text) {
  constexpr std::size_t kStringsMax = 256;
  std::set<std::string> strings;
  for (std::size_t open = text.find('"');
       open != std::string_view::npos && strings.size() < kStringsMax;) {
    const std::size_t close = std::min(text.find('"', open + 1), text.size());
    // A name of an entity follows "::".
    if (open > 0 && text[open - 1] != ':') strings.emplace(text.substr(open + 1, close - open - 1));
    open = text.find('"', close + 1);
  }
  strings.erase("");
  return strings;
}

}  // namespace

Value::List branch_patterns(server::Call& call, const UsedGraph& graph) {
  std::set<std::string> own;
  std::set<std::string> all;
  if (const auto rules = call.cluster().policy_of(*graph)) {
    own = own_patterns(rules->file(), call.identity(), graph->name);
    all = quoted_strings(rules->file().cedar);
  }
  all.insert(own.begin(), own.end());
  all.insert("*");
  std::vector<std::string> sorted(all.begin(), all.end());
  std::ranges::stable_sort(sorted, {}, [](const std::string& pattern) {
    return std::ssize(pattern) - std::ranges::count(pattern, '*');
  });
  std::vector<std::pair<std::string, Value::List>> listed;
  Value::List out;
  bool has_action = false;
  for (const std::string& pattern : sorted) {
    // A pattern is itself one of the names that it matches.
    const Value::List actions = actions_on(call, graph, pattern, false);
    const bool adds_action = std::ranges::any_of(actions, [&](const Value& action) {
      return std::ranges::none_of(listed, [&](const auto& wider) {
        return policy::matches(wider.first, pattern) &&
               std::ranges::count(wider.second, action) > 0;
      });
    });
    if (!adds_action && !own.contains(pattern)) continue;
    has_action = has_action || adds_action;
    listed.emplace_back(pattern, actions);
    out.emplace_back(json::object({{"pattern", pattern}, {"actions", actions}}));
  }
  return has_action ? out : Value::List();
}

Value::List with_actions(server::Call& call, const UsedGraph& graph, const Value::List& names) {
  Value::List out;
  for (const Value& name : names) {
    out.emplace_back(json::object(
        {{"name", name}, {"actions", actions_on(call, graph, *name.as<std::string>(), true)}}));
  }
  return out;
}

Value::Object access_to_main(server::Call& call, const UsedGraph& graph) {
  Value::List graph_wide;
  for (const Action action : {Action::kInvokeQuery, Action::kReclaim, Action::kAdmin,
                              Action::kTagManage, Action::kDomainRead, Action::kDomainChange}) {
    if (is_allowed_on(call, graph, {action})) graph_wide.emplace_back(std::string(name_of(action)));
  }
  return json::object({{"actor_id", call.actor()},
                       {"graph_id", graph->name},
                       {"graph_wide", graph_wide},
                       {"actions", actions_on(call, graph, "main", true)}});
}

}  // namespace braid::routes::mcp
