// SPDX-License-Identifier: Apache-2.0
#include "server/policy/decider.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/utf8.h"
#include "formats/json/json.h"
#include "server/policy/names.h"
#include "server/policy/translation.h"

namespace braid::policy {
namespace {

using identity::Identity;

std::string principal_of(const Actors& actors) {
  if (actors.kind == Actors::Kind::kTenant) return "Tenant::" + actors.tenant;
  return (actors.kind == Actors::Kind::kGroup ? "Group::" : "Actor::") +
         qualified(actors.tenant, actors.name);
}

bool is_listed(const std::vector<std::string>& names, std::string_view name) {
  return std::ranges::find(names, name) != names.end();
}

/// An empty value stands for all values: a restricted deny rule matches it, and an allow rule does
/// not.
bool passes(const AccessRule& rule, const Patterns& patterns, std::string_view value,
            const Identity& who) {
  if (patterns.empty() || matches_any(patterns, "")) return true;
  if (value.empty()) return rule.denies;
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return has_variable(pattern) ? matches(expand(pattern, who), value) : matches(pattern, value);
  });
}

/// Whether `denial` matches every request that `grant` matches, apart from the graph.
bool overrides(const AccessRule& denial, const AccessRule& grant, const Identity& who) {
  const auto covers = [&](const Patterns& wide, const Patterns& narrow) {
    if (wide.empty() || matches_any(wide, "")) return true;
    // What matches the text of a pattern also matches every name that the pattern matches.
    return !narrow.empty() && !matches_any(narrow, "") &&
           std::ranges::all_of(narrow, [&](const std::string& pattern) {
             return passes(denial, wide, expand(pattern, who), who);
           });
  };
  return denial.denies && (!denial.is_protected || denial.is_protected == grant.is_protected) &&
         covers(denial.branches, grant.branches) && covers(denial.domains, grant.domains) &&
         covers(denial.scopes, grant.scopes);
}

Status check_request_names(const Identity& who, const Question& question) {
  constexpr std::size_t kRequestNameBytesMax = 4096;
  for (const std::string_view name :
       {std::string_view(who.actor), std::string_view(who.tenant), question.graph, question.branch,
        question.target_branch, question.domain, question.scope}) {
    if (name.size() <= kRequestNameBytesMax && base::utf8_end(name) == name.size()) continue;
    return Error(ErrorCode::bad_request,
                 fmt::format("a name in the request is not UTF-8, or is longer than {} bytes",
                             kRequestNameBytesMax));
  }
  return Unit{};
}

std::string cache_key(const Identity& who, const Question& question) {
  base::ByteWriter key;
  for (const std::string_view name : {question.action, question.graph, question.branch,
                                      question.target_branch, question.domain, question.scope})
    key.bytes(name);
  key.bytes(who.tenant);
  key.bytes(who.actor);
  key.bytes(json::to_text(who.attributes));
  for (const std::string& group : who.groups) key.bytes(group);
  return std::string(key.view());
}

constexpr std::size_t kCachedDecisionBytes = 256;

}  // namespace

Decider::Decider(const PolicyFile& file)
    : file_(file), statements_(outline_of(file.cedar).statements) {
  for (std::size_t i = 0; i < file.rules.size(); ++i)
    rules_by_principal_[principal_of(file.rules[i].actors)].push_back(i);
}

Status Decider::prepare() const {
  return file_.cedar.empty() ? Unit{} : whole_.prepare(file_.cedar);
}

std::vector<std::string> Decider::principals_of(const Identity& who) const {
  std::vector<std::string> principals{"Tenant::" + who.tenant,
                                      "Actor::" + qualified(who.tenant, who.actor)};
  for (const std::string& group : file_.groups_of(who)) principals.push_back("Group::" + group);
  return principals;
}

std::vector<std::size_t> Decider::rules_of(const std::vector<std::string>& principals,
                                           std::string_view action) const {
  std::vector<std::size_t> found;
  for (const std::string& principal : principals) {
    const auto named = rules_by_principal_.find(principal);
    if (named == rules_by_principal_.end()) continue;
    for (const std::size_t index : named->second) {
      if (is_listed(file_.rules[index].actions, action)) found.push_back(index);
    }
  }
  std::ranges::sort(found);
  return found;
}

Result<Decider::Matches> Decider::match(const Identity& who, const Question& question) const {
  BRAID_TRY(check_request_names(who, question));
  BRAID_ASSIGN(const Subject subject, subject_of(question.action));
  const std::string_view affected =
      subject == Subject::kTargetBranch ? question.target_branch : question.branch;
  const bool is_protected = matches_any(file_.protected_branches, affected);
  const std::vector<std::string> principals = principals_of(who);
  Matches found;
  for (const std::size_t index : rules_of(principals, question.action)) {
    const AccessRule& rule = file_.rules[index];
    if (rule.is_protected.has_value() &&
        !(affected.empty() ? rule.denies : *rule.is_protected == is_protected))
      continue;
    if (passes(rule, rule.graphs, question.graph, who) &&
        passes(rule, rule.branches, affected, who) &&
        passes(rule, rule.domains, question.domain, who) &&
        passes(rule, rule.scopes, question.scope, who))
      (rule.denies ? found.denying : found.allowing).push_back(index);
  }
  found.statements = statements_of(principals, question);
  return found;
}

std::vector<std::size_t> Decider::statements_of(const std::vector<std::string>& principals,
                                                const Question& question) const {
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < statements_.size(); ++i) {
    const CedarStatement& scope = statements_[i];
    const bool is_named = is_listed(scope.named_actions, question.action) ||
                          (scope.denies && scope.has_escaped_action);
    if (!is_named && !is_in_wildcard(question.action, scope.denies)) continue;
    if ((scope.graph.empty() || scope.graph == question.graph) &&
        (scope.principal.empty() || is_listed(principals, scope.principal)) &&
        (scope.actions.empty() || is_listed(scope.actions, question.action)))
      found.push_back(i);
  }
  return found;
}

Result<CedarAnswer> Decider::ask_cedar(const Identity& who, const Question& question,
                                       const std::vector<std::size_t>& statements) const {
  if (statements.empty()) return CedarAnswer{};
  BRAID_ASSIGN(Value::Object request, cedar_request(file_, who, question));
  // Parsing and evaluating a policy takes about four times as long as evaluating it.
  // Cedar itself would apply a policy for all actions to every action.
  if (4 * (statements.size() + 2) > statements_.size() &&
      is_in_wildcard(question.action, /*denies=*/false))
    return whole_.decide(file_.cedar, std::move(request));
  std::string text;
  for (const std::size_t index : statements)
    text.append(file_.cedar, statements_[index].begin, statements_[index].size);
  BRAID_ASSIGN(CedarAnswer answer, slice_.decide(text, std::move(request)));
  for (std::size_t& index : answer.policies) index = statements.at(index);
  return answer;
}

Result<Decision> Decider::conclude(const Identity& who, const Question& question,
                                   const Matches& found) const {
  BRAID_ASSIGN(CedarAnswer cedar, ask_cedar(who, question, found.statements));
  const bool cedar_refuses = !cedar.is_allowed && !cedar.policies.empty();
  const bool is_refused = cedar_refuses || !found.denying.empty();
  Decision decision{.errors = std::move(cedar.errors)};
  if (decision.errors.empty()) {
    for (const std::size_t index : is_refused ? found.denying : found.allowing)
      decision.rules.push_back(file_.rules[index].id);
  }
  if (cedar_refuses == is_refused) {
    for (const std::size_t index : cedar.policies)
      decision.rules.push_back(fmt::format("cedar[{}]", index));
  }
  const bool is_default = is_fence_action(question.action) && decision.errors.empty();
  decision.is_allowed = !is_refused && (is_default || !decision.rules.empty());
  return decision;
}

Result<Decision> Decider::explain(const Identity& who, const Question& question) const {
  BRAID_ASSIGN(const Matches found, match(who, question));
  return conclude(who, question, found);
}

Result<bool> Decider::allows(const Identity& who, const Question& question) const {
  BRAID_ASSIGN(const Matches found, match(who, question));
  if (!found.denying.empty()) return false;
  if (found.statements.empty()) return !found.allowing.empty() || is_fence_action(question.action);
  const std::string key = cache_key(who, question);
  if (const std::optional<bool> known = cache_.get(key)) return *known;
  BRAID_ASSIGN(const Decision decision, conclude(who, question, found));
  cache_.put(key, decision.is_allowed, kCachedDecisionBytes + key.size());
  return decision.is_allowed;
}

bool Decider::may_allow(const Identity& who, std::string_view action,
                        std::string_view graph) const {
  const std::vector<std::string> principals = principals_of(who);
  std::vector<std::size_t> rules = rules_of(principals, action);
  std::erase_if(rules, [&](std::size_t index) {
    return !passes(file_.rules[index], file_.rules[index].graphs, graph, who);
  });
  const auto is_overridden = [&](const AccessRule& grant) {
    return std::ranges::any_of(
        rules, [&](std::size_t index) { return overrides(file_.rules[index], grant, who); });
  };
  const bool is_granted = std::ranges::any_of(rules, [&](std::size_t index) {
    return !file_.rules[index].denies && !is_overridden(file_.rules[index]);
  });
  const Question question{action, graph};
  const std::vector<std::size_t> statements = statements_of(principals, question);
  if (statements.empty() || is_overridden({})) return is_granted;
  // No other key has a scope that is not UTF-8.
  const std::string key = cache_key(who, {.action = action, .graph = graph, .scope = "\xFF"});
  if (const std::optional<bool> known = cache_.get(key)) return *known;
  std::string text;
  for (const std::size_t index : statements) text += statements_[index].widest;
  if (text.empty()) return is_granted;
  auto request = cedar_request(file_, who, question);
  const auto answer = request ? slice_.decide(text, *std::move(request)) : request.error();
  if (!answer) return true;  // the request's own check reports the failure
  // An error may be that of a condition whose guard was left out.
  const bool may =
      answer->is_allowed || !answer->errors.empty() || (is_granted && answer->policies.empty());
  cache_.put(key, may, kCachedDecisionBytes + key.size());
  return may;
}

Result<bool> Decider::allows_any_scope(const Identity& who, Question question) const {
  constexpr std::size_t kScopesTriedMax = 256;
  const std::string_view asked = question.domain;
  std::set<std::pair<std::string_view, std::string>> tried{{asked, ""}};
  if (!asked.empty()) {
    tried.emplace(asked, who.actor);
    tried.emplace(asked, who.tenant);
  }
  const Patterns every_scope{"*"};
  for (const std::size_t index : rules_of(principals_of(who), question.action)) {
    const AccessRule& rule = file_.rules[index];
    if (rule.denies || !passes(rule, rule.graphs, question.graph, who)) continue;
    for (const std::string_view domain : kDomainNames) {
      if ((!asked.empty() && domain != asked) || !passes(rule, rule.domains, domain, who)) continue;
      // A pattern is itself one of the names that it matches.
      for (const std::string& pattern : rule.scopes.empty() ? every_scope : rule.scopes) {
        if (tried.size() < kScopesTriedMax) tried.emplace(domain, expand(pattern, who));
      }
    }
  }
  for (const auto& [domain, scope] : tried) {
    question.domain = domain;
    question.scope = scope;
    BRAID_ASSIGN(const bool is_allowed, allows(who, question));
    if (is_allowed) return true;
  }
  return false;
}

}  // namespace braid::policy
