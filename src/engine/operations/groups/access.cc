// SPDX-License-Identifier: Apache-2.0
// Operations: access.
#include "engine/operations/groups/access.h"

#include "engine/core/access/permit.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "formats/json/json.h"

namespace braid::ops::access_group {
namespace {

using enum Action;

constexpr Field kTarget{
    .name = "target_branch",
    .placeholder = "BRANCH",
    .help = "The branch to create, delete or merge into (default: <branch>)"_refs};

Status run_access(Call& call) {
  const Arguments& arguments = call.arguments();
  const std::string branch = arguments.text(kBranch);
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  const engine::Permit permit(graph);
  BRAID_TRY(permit.check(engine::need::read(branch)));
  Value::Object object =
      json::object({{"actor", text_or_null(permit.caller() ? permit.caller()->actor : "")}});
  add_allowed_actions(object, branch, arguments.has(kTarget) ? arguments.text(kTarget) : branch,
                      [&](ActionRequest request) {
                        request.is_probe = true;
                        return !permit.is_checked() || permit.caller()->authorise(request).ok();
                      });
  return call.reply(std::move(object));
}

}  // namespace

void add_allowed_actions(Value::Object& out, std::string_view branch, std::string_view target,
                         const std::function<bool(const ActionRequest&)>& is_allowed) {
  Value::List graph_wide;
  Value::List actions;
  const auto add = [&](Value::List& list, const ActionRequest& request) {
    if (is_allowed(request)) list.emplace_back(std::string(name_of(request.action)));
  };
  for (const Action action : {kRead, kExport, kChange, kMaintain}) add(actions, {action, branch});
  for (const Action action : {kBranchCreate, kBranchMerge}) add(actions, {action, branch, target});
  for (const Action action : {kBranchDelete, kSchemaApply}) add(actions, {action, {}, target});
  add(actions, {kBranchReview, branch, target});
  for (const Action action :
       {kInvokeQuery, kReclaim, kAdmin, kTagManage, kDomainRead, kDomainChange})
    add(graph_wide, {action});
  json::set(out, "graph_wide", std::move(graph_wide));
  json::set(out, "actions", std::move(actions));
}

void declare(Operations& table) {
  // It asks for each of these, and performs none.
  table.push_back({.name = "access",
                   .summary = "List the actions that a server's policy allows the caller",
                   .examples = {"braid access https://example.com/graphs/shop --branch trial"},
                   .fields = fields(kGraph, kBranch, kTarget),
                   .access = {{kRead, kExport, kChange, kMaintain, kBranchCreate, kBranchMerge,
                               kBranchDelete, kSchemaApply, kInvokeQuery, kReclaim, kAdmin,
                               kTagManage, kDomainRead, kDomainChange, kBranchReview}},
                   .run = run_access});
}

}  // namespace braid::ops::access_group
