// SPDX-License-Identifier: Apache-2.0
#include "server/policy/test_cases.h"

#include <algorithm>

#include "formats/json/json.h"
#include "server/config/document.h"
#include "server/policy/names.h"

namespace braid::policy {
namespace {

Result<CaseResult> run_case(const PolicyOfGraph& policy_of, const config::Node& node) {
  BRAID_TRY(node.check_fields({"id", "actor", "tenant", "groups", "attributes", "action", "graph",
                               "branch", "target_branch", "domain", "scope", "expect"}));
  BRAID_ASSIGN(const std::string graph, node["graph"].text(""));
  const std::shared_ptr<const Policy> tested = policy_of(graph);
  identity::Identity who;
  BRAID_ASSIGN(who.actor, node["actor"].text());
  BRAID_ASSIGN(who.tenant, node["tenant"].text(tested->tenant()));
  BRAID_ASSIGN(who.groups, node["groups"].texts());
  BRAID_ASSIGN(const auto attributes, node["attributes"].members());
  for (const auto& [name, value] : attributes) json::set(who.attributes, name, value.value());
  BRAID_ASSIGN(const std::string id, node["id"].text());
  BRAID_ASSIGN(const std::string action, node["action"].text());
  BRAID_ASSIGN(const std::string branch, node["branch"].text(""));
  BRAID_ASSIGN(const std::string target, node["target_branch"].text(""));
  BRAID_ASSIGN(const std::string domain, node["domain"].text(""));
  BRAID_ASSIGN(const std::string scope, node["scope"].text(""));
  BRAID_ASSIGN(const std::string expect, node["expect"].text());
  if (expect != "allow" && expect != "deny") return node["expect"].error("must be allow or deny");
  BRAID_ASSIGN(const Decision decision,
               node.locate(tested->explain(who, {action, graph, branch, target, domain, scope})));
  CaseResult result{id, expect == "allow", decision};
  if (!domain.empty() && std::ranges::count(kDomainNames, domain) == 0)
    result.warning = node["domain"].error(unknown_domain(domain)).message();
  return result;
}

}  // namespace

Result<std::vector<CaseResult>> run_cases(const PolicyOfGraph& policy_of, std::string_view text,
                                          const std::string& file) {
  BRAID_ASSIGN(const config::Node root, config::Node::parse(text, file));
  BRAID_TRY(root.check_fields({"version", "cases"}));
  BRAID_ASSIGN(const std::int64_t version, root["version"].integer(1));
  if (version != 1) return root["version"].error("the only supported version is 1");
  BRAID_ASSIGN(const auto cases, root["cases"].items());
  if (cases.empty()) return root["cases"].error("list at least one case");
  std::vector<CaseResult> results;
  for (const config::Node& node : cases) {
    BRAID_ASSIGN(results.emplace_back(), run_case(policy_of, node));
  }
  return results;
}

}  // namespace braid::policy
