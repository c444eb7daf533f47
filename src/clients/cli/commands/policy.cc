// SPDX-License-Identifier: Apache-2.0
// braid policy validate, test, explain
#include "server/policy/policy.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "engine/operations/common_fields.h"
#include "formats/json/json.h"
#include "server/cluster/directory.h"
#include "server/policy/binding.h"
#include "server/policy/names.h"
#include "server/policy/slips.h"
#include "server/policy/test_cases.h"

namespace braid::cli::policy_group {
namespace {

std::string check_attribute(std::string_view value) {
  const std::size_t sign = value.find('=');
  return sign == 0 || sign == std::string_view::npos ? "must be NAME=VALUE" : "";
}

constexpr Field kPolicy =
    ops::argument_field("policy", "The policy file: YAML, or Cedar if it ends in .cedar");
constexpr Field kCases = ops::argument_field("cases", "The YAML file of expected decisions");
constexpr Field kRuleSchema{.name = "schema",
                            .type = FieldType::kFile,
                            .placeholder = "FILE",
                            .help = "Also check the row rules against this .pg schema"};
constexpr Field kPrintCedar = ops::flag_field("cedar", "Print the policy as Cedar");
constexpr Field kGraphName{.name = "graph_option",
                           .placeholder = "NAME",
                           .help = "The graph's name on the server",
                           .spelling = "--graph"};
constexpr Field kCheckedGraph = kGraphName.with_help(
    "The graph's name on the server, or its directory to check the row rules against it");
constexpr Field kAskedActor{
    .name = "actor", .placeholder = "NAME", .help = "The actor", .is_required = true};
constexpr Field kAction{.name = "action",
                        .placeholder = "ACTION",
                        .help = "The action, such as read or branch_merge",
                        .is_required = true};
constexpr Field kTenant{.name = "tenant",
                        .placeholder = "NAME",
                        .help = "The actor's tenant, if it is not the policy's"};
constexpr Field kGroup{.name = "group",
                       .placeholder = "NAME",
                       .help = "A group from the actor's identity; may be repeated",
                       .repeats = true};
constexpr Field kAttribute{.name = "attribute",
                           .placeholder = "NAME=VALUE",
                           .help = "An attribute of the identity, as JSON or text; may be repeated",
                           .check = check_attribute,
                           .repeats = true};
constexpr Field kAskedBranch{
    .name = "branch",
    .placeholder = "NAME",
    .help = "The branch that is read or changed; without it, every branch"};
constexpr Field kTarget{
    .name = "target_branch",
    .placeholder = "NAME",
    .help = "The branch that is created, deleted, merged into or given a schema"};
constexpr Field kAskedDomain{
    .name = "domain", .placeholder = "NAME", .help = "The domain, such as kv"};
constexpr Field kScope{.name = "scope", .placeholder = "NAME", .help = "The scope in the domain"};

Result<std::shared_ptr<const policy::Policy>> read_policy(Context& context) {
  const std::string path = context.arguments().text(kPolicy);
  BRAID_ASSIGN(const std::string text, context.read_input(path, policy::kPolicyBytesMax));
  BRAID_ASSIGN(auto parsed, policy::Policy::parse(text, path));
  for (const std::string& warning : policy::warnings_of(*parsed))
    context.note("idle_rule", warning);
  return parsed;
}

/// As a server with only this graph binds it.
std::shared_ptr<const policy::Policy> as_served(const std::shared_ptr<const policy::Policy>& parsed,
                                                const std::string& graph) {
  return policy::Policy::for_graph(parsed, graph, cluster::names_of_graph(graph));
}

const char* verdict(bool is_allowed) { return is_allowed ? "allow" : "deny"; }

std::string describe(const policy::Decision& decision) {
  if (decision.rules.empty())
    return decision.is_allowed ? "allow: no rule denies it" : "deny: no rule allows it";
  return fmt::format("{}: {}{}{}", verdict(decision.is_allowed), fmt::join(decision.rules, ", "),
                     decision.errors.empty() ? "" : " failed: ", fmt::join(decision.errors, "; "));
}

Value::Object decision_fields(const policy::Decision& decision) {
  return json::object({{"decision", verdict(decision.is_allowed)},
                       {"rules", Value::List(decision.rules.begin(), decision.rules.end())},
                       {"errors", Value::List(decision.errors.begin(), decision.errors.end())}});
}

Status run_validate(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const auto parsed, read_policy(context));
  const std::string path = arguments.text(kCheckedGraph);
  const bool is_stored = !path.empty() && context.files().stat(env::join(path, "FORMAT")).ok();
  const std::string graph = is_stored ? cluster::default_graph_name(path) : path;
  if (is_stored) {
    OpenOptions open;
    open.read_only = true;
    BRAID_ASSIGN(const Graph opened, Graph::open(path, open));
    BRAID_TRY(policy::check_rules_ever_fit(*as_served(parsed, graph), graph, opened));
  }
  if (!graph.empty()) {
    BRAID_TRY(policy::check_graph_names(*parsed, cluster::names_of_graph(graph)));
    for (const auto& warning : policy::unmatched_graphs(*parsed, cluster::names_of_graph(graph)))
      context.note("idle_rule", warning);
  }
  if (arguments.has(kRuleSchema)) {
    BRAID_ASSIGN(const std::string text,
                 context.read_source(arguments.text(kRuleSchema), ops::kSchemaBytesMax));
    const auto served = as_served(parsed, graph);
    BRAID_TRY(served->check_schema(graph, text));
    for (const auto& warning : policy::impossible_comparisons(*served, graph, text))
      context.note("idle_rule", warning);
  }
  Value::Object report = json::object({{"valid", true}, {"version", parsed->version()}});
  if (arguments.has(kPrintCedar)) json::set(report, "cedar", parsed->cedar());
  std::string summary = "The policy is valid.\n";
  if (const auto names = policy::attributes_of(*parsed); !names.empty()) {
    json::set(report, "attributes", Value::List(names.begin(), names.end()));
    summary += fmt::format("It uses these attributes of identities: {}\n", fmt::join(names, ", "));
  }
  return context.reply(report, arguments.has(kPrintCedar) ? parsed->cedar() : summary);
}

Status run_test(Context& context) {
  BRAID_ASSIGN(const auto parsed, read_policy(context));
  const std::string path = context.arguments().text(kCases);
  BRAID_ASSIGN(const std::string cases, context.read_input(path, policy::kPolicyBytesMax));
  BRAID_ASSIGN(const auto results,
               policy::run_cases([&](const std::string& graph) { return as_served(parsed, graph); },
                                 cases, path));
  Value::List failures;
  std::string text;
  for (const policy::CaseResult& result : results) {
    if (!result.warning.empty()) context.note("idle_rule", result.warning);
    if (result.expects_allow == result.decision.is_allowed) continue;
    Value::Object failure = decision_fields(result.decision);
    json::set(failure, "id", result.id);
    failures.emplace_back(std::move(failure));
    text += fmt::format("{}: expected {}, got {}\n", result.id, verdict(result.expects_allow),
                        describe(result.decision));
  }
  const std::uint64_t passed = results.size() - failures.size();
  text += fmt::format("{} passed, {} failed\n", passed, failures.size());
  if (!failures.empty()) context.set_exit_status(1);
  return context.reply(json::object({{"passed", passed}, {"failures", failures}}), text);
}

Status run_explain(Context& context) {
  const Arguments& arguments = context.arguments();
  const std::string graph = arguments.text(kGraphName);
  BRAID_ASSIGN(const auto general, read_policy(context));
  const auto parsed = as_served(general, graph);
  if (const std::string domain = arguments.text(kAskedDomain);
      !domain.empty() && std::ranges::count(policy::kDomainNames, domain) == 0)
    context.note("idle_rule", policy::unknown_domain(domain));
  identity::Identity who;
  who.actor = arguments.text(kAskedActor);
  who.tenant = arguments.has(kTenant) ? arguments.text(kTenant) : parsed->tenant();
  who.groups = arguments.texts(kGroup);
  for (const std::string& attribute : arguments.texts(kAttribute)) {
    const std::size_t sign = attribute.find('=');
    const Result<Value> json = json::parse(attribute.substr(sign + 1));
    json::set(who.attributes, attribute.substr(0, sign),
              json ? *json : Value(attribute.substr(sign + 1)));
  }
  BRAID_ASSIGN(const policy::Decision decision,
               parsed->explain(who, {arguments.text(kAction), graph, arguments.text(kAskedBranch),
                                     arguments.text(kTarget), arguments.text(kAskedDomain),
                                     arguments.text(kScope)}));
  Value::Object report = decision_fields(decision);
  std::string text = describe(decision) + '\n';
  if (const auto visible = parsed->rows(who, graph)) {
    Value::List rules;
    for (const RowPolicy::Rule& rule : visible->rules) {
      rules.emplace_back(json::object({{"type", rule.type}, {"where", rule.condition}}));
      text += fmt::format("sees {} where {}\n", rule.type, rule.condition);
    }
    json::set(report, "row_rules", std::move(rules));
    json::set(report, "parameters", visible->parameters);
    text += fmt::format("with {}\n", json::to_text(visible->parameters));
  }
  return context.reply(report, text);
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "policy",
                      .summary = "Check and test a server's access policy",
                      .examples = {"braid policy validate policy.yaml"}});
  commands.push_back({.name = "policy validate",
                      .summary = "Check a policy file",
                      .examples = {"braid policy validate policy.yaml --schema shop.pg"},
                      .fields = ops::fields(kPolicy, kRuleSchema, kCheckedGraph, kPrintCedar),
                      .run = in_terminal<run_validate>});
  commands.push_back({.name = "policy test",
                      .summary = "Compare a policy's decisions with expected ones",
                      .examples = {"braid policy test policy.yaml policy.tests.yaml"},
                      .fields = ops::fields(kPolicy, kCases),
                      .run = in_terminal<run_test>});
  commands.push_back(
      {.name = "policy explain",
       .summary = "Show which rules decide a request, and which rows the actor sees",
       .examples = {"braid policy explain policy.yaml --actor ada --action change --branch main"},
       .fields = ops::fields(kPolicy, kAskedActor, kAction, kTenant, kGroup, kAttribute, kGraphName,
                             kAskedBranch, kTarget, kAskedDomain, kScope),
       .run = in_terminal<run_explain>});
}

}  // namespace braid::cli::policy_group
