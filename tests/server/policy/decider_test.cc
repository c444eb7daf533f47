// SPDX-License-Identifier: Apache-2.0
// Decisions equal those of Cedar on the whole translated policy.
#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "server/policy/cedar_engine.h"
#include "server/policy/names.h"
#include "server/policy/policy.h"
#include "server/policy/translation.h"
#include "txn/domain/registry.h"

namespace braid::policy {
namespace {

class RandomPolicies {
 public:
  explicit RandomPolicies(unsigned seed) : random_(seed) {}

  std::string pick(std::initializer_list<const char*> choices) {
    return choices.begin()[random_() % choices.size()];
  }

  std::string file(std::size_t rules, std::size_t statements) {
    std::string text =
        "version: 1\ngroups: {red: [ann, {actor: bo, tenant: acme}], blue: []}\n"
        "protected_branches: [main, rel*]\nrules:\n";
    for (std::size_t i = 0; i < rules; ++i) text += rule(i);
    if (statements > 0) text += "cedar: |\n";
    for (std::size_t i = 0; i < statements; ++i) text += statement();
    return text;
  }

 private:
  std::string rule(std::size_t number) {
    std::string text = "  - {id: r" + std::to_string(number);
    text += pick({", allow", ", allow", ", allow", ", deny"});
    text += ": {actors: ";
    text += pick({R"("*")", "{group: red}", "{group: blue}", "{actor: bo}", "{tenant: acme}",
                  "{group: blue, tenant: acme}"});
    text += pick({"", "", ", graphs: [shop]", R"(, graphs: ["*s", x])", R"(, graphs: ["*"])"});
    text += pick({", actions: [read, change]", ", actions: [read], branch_scope: protected",
                  R"(, actions: ["*"], branch_scope: unprotected, branches: ["*a*"])",
                  R"(, actions: ["*"], target_branch_scope: protected)",
                  R"(, actions: ["*"], branches: [$actor/*, main])",
                  R"(, actions: [branch_merge], branches: ["r*1"])", ", actions: [admin]",
                  R"(, actions: ["*"], domains: [kv], scopes: [$tenant])",
                  R"(, actions: [domain_read], scopes: [$actor, "a*"])",
                  R"(, actions: [domain_read], domains: ["b*"])"});
    return text + "}}\n";
  }

  std::string statement() {
    std::string text = pick({"  ", R"(  @id("a; b") )", "  // not; \"one\n  "});
    text += pick({"permit (", "permit (", "forbid ("});
    text += pick({R"(principal == Actor::"default/ann")", R"(principal in Group::"default/red")",
                  R"(principal in Tenant::"acme")", R"(principal == Actor::"default/b\u{6f}")",
                  R"(principal in Actor::"default/cy")", R"(principal in Group::"acme/blue")",
                  R"(principal is Actor in Group::"default/blue")"});
    text += pick({", action", R"(, action == Action::"read")", R"(, action == Action::"admin")",
                  R"(, action in [Action::"change", Action::"domain_read"])",
                  R"(, action in [Action::"admin", Action::"re\u{61}d"])"});
    text +=
        pick({", resource)", R"(, resource == Graph::"shop"))", R"(, resource in Graph::"x"))"});
    text += pick({"", R"( when { context.branch like "*a*" })", " unless { context.is_protected }",
                  R"( when { context.branch == "rel1" && 9223372036854775807 + 1 > 0 })"});
    return text + ";\n";
  }

  std::mt19937 random_;
};

/// Returns how many of the random requests are allowed.
int compare_with_cedar(unsigned seed, std::size_t rules, std::size_t statements, int requests) {
  RandomPolicies random(seed);
  const auto parsed = Policy::parse(random.file(rules, statements), "p.yaml");
  EXPECT_TRUE(parsed) << to_string(parsed.error());
  if (!parsed) return 0;
  const Policy& tested = **parsed;
  CedarEngine engine;
  int allowed = 0;
  for (int i = 0; i < requests; ++i) {
    identity::Identity who;
    who.actor = random.pick({"ann", "bo", "cy"});
    who.tenant = random.pick({"default", "default", "acme"});
    who.groups = {random.pick({"blue", "other"})};
    const std::string action =
        random.pick({"read", "change", "branch_merge", "domain_read", "admin"});
    const std::string graph = random.pick({"shop", "notes", ""});
    const std::string branch = random.pick({"main", "rel1", "ann/x", "draft", ""});
    const std::string target = random.pick({"main", "rel1", "bo/x", ""});
    const std::string domain = random.pick({"kv", "blob", ""});
    const std::string scope = random.pick({"ann", "bo", "default", ""});
    const Question question{action, graph, branch, target, domain, scope};
    const CedarAnswer expected =
        *engine.decide(tested.cedar(), *cedar_request(tested.file(), who, question));
    std::vector<std::string> ids;
    for (const std::size_t index : expected.policies) {
      ids.push_back(index < rules ? "r" + std::to_string(index)
                                  : "cedar[" + std::to_string(index - rules) + "]");
    }
    const Decision decision = *tested.explain(who, question);
    EXPECT_EQ(decision.is_allowed, expected.is_allowed) << seed << ' ' << i;
    EXPECT_EQ(decision.rules, ids) << seed << ' ' << i;
    EXPECT_EQ(decision.errors.size(), expected.errors.size()) << seed << ' ' << i;
    if (action == "read") {
      const ActionRequest request{Action::kRead, branch, target, domain, scope};
      EXPECT_EQ(tested.check(who, graph, request).ok(), expected.is_allowed) << seed << ' ' << i;
    }
    const Action asked[] = {
        static_cast<Action>(std::ranges::find(kActionNames, action) - std::begin(kActionNames))};
    EXPECT_TRUE(!expected.is_allowed || tested.check_any(who, graph, asked)) << seed << ' ' << i;
    allowed += expected.is_allowed ? 1 : 0;
  }
  return allowed;
}

TEST(Decider, RulesDecideAsTheirTranslation) {
  int allowed = 0;
  for (unsigned seed = 0; seed < 4; ++seed) allowed += compare_with_cedar(seed, 25, 0, 50);
  EXPECT_GT(allowed, 20);
  EXPECT_LT(allowed, 180);
}

TEST(Decider, SelectedCedarPoliciesDecideAsAllOfThem) {
  EXPECT_GT(compare_with_cedar(1, 8, 40, 60) + compare_with_cedar(2, 8, 4, 30), 5);
}

TEST(Decider, AnyScopeNeedsOneThatIsAllowed) {
  const auto parsed = Policy::parse(R"(
version: 1
rules:
  - {id: a, allow: {actors: "*", actions: [domain_read], domains: [kv, job], scopes: [team-*]}}
  - {id: b, deny: {actors: "*", actions: [domain_read], domains: [job]}})",
                                    "p.yaml");
  const auto may_list = [&](std::string_view name) {
    const ActionRequest request{
        .action = Action::kDomainRead, .domain = name, .is_any_scope = true};
    return (*parsed)->check({}, "shop", request).ok();
  };
  EXPECT_TRUE(may_list("kv"));
  EXPECT_TRUE(may_list(""));
  EXPECT_FALSE(may_list("job"));
  EXPECT_FALSE(may_list("work"));
}

/// Whether the actor "anonymous" may have a right to read the graph "shop".
bool may_read(const std::string& text, const char* file) {
  const auto parsed = Policy::parse(text, file);
  EXPECT_TRUE(parsed) << text << to_string(parsed.error());
  constexpr Action kActions[] = {Action::kRead};
  return parsed && (*parsed)->check_any({}, "shop", kActions);
}

TEST(Decider, RulesLeaveNoRightOnlyIfEachGrantIsDeniedAsAWhole) {
  const auto may = [](const std::string& allowed, const std::string& denied) {
    const std::string rule = R"({actors: "*", actions: [read], )";
    return may_read("version: 1\nprotected_branches: [main]\nrules: [{id: a, allow: " + rule +
                        allowed + "}}, {id: b, deny: " + rule + denied + "}}]",
                    "p.yaml");
  };
  EXPECT_TRUE(may("branches: [$actor/*]", "branches: [main]"));
  EXPECT_TRUE(may("branches: [a*]", "branches: [ab*]"));
  EXPECT_TRUE(may("branches: [a, b]", "branches: [a]"));
  EXPECT_TRUE(may("graphs: [shop]", "branch_scope: protected"));
  EXPECT_TRUE(may("graphs: [shop]", "graphs: [other]"));
  EXPECT_FALSE(may("graphs: [other]", "branches: [main]"));
  EXPECT_FALSE(may("branches: [ab*]", "branches: [a*]"));
  EXPECT_FALSE(may("branches: [a]", "graphs: [s*]"));
  EXPECT_FALSE(may("branch_scope: protected", "branch_scope: protected"));
}

TEST(Decider, CedarLeavesNoRightOnlyIfNoContextCanMakeItAllow) {
  const std::string permit = "permit (principal, action, resource) ";
  const std::string forbid = permit + "; forbid (principal, action, resource) ";
  const std::string other = R"(principal.name == "ada")";
  const std::string draft = R"(context.branch == "draft")";
  for (const std::string& text :
       {permit + "when { " + draft + " }", permit + "when { " + other + " || " + draft + " }",
        permit + "when { " + other + " && " + other + " || " + draft + " }",
        permit + "when { if " + draft + " then true else " + draft + " && " + other + " }",
        permit + "when { !(" + draft + " && " + other + ") }",
        permit + "unless { !(" + other + ") && " + draft + " }",
        forbid + "unless { " + draft + " }"})
    EXPECT_TRUE(may_read(text + ";", "p.cedar")) << text;
  for (const std::string& text :
       {permit + "when { " + other + " }", permit + "when { " + draft + " && // x\n" + other + " }",
        permit + "unless { " + draft + " } when { " + other + " }",
        forbid + "unless { " + other + " }"})
    EXPECT_FALSE(may_read(text + ";", "p.cedar")) << text;
}

TEST(DomainNames, EachIsARegisteredDomain) {
  for (const std::string_view name : kDomainNames)
    EXPECT_TRUE(domain::registered().requested(name)) << name;
}

}  // namespace
}  // namespace braid::policy
