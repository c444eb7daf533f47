// SPDX-License-Identifier: Apache-2.0
#include "server/policy/translation.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "formats/json/json.h"
#include "server/policy/names.h"

namespace braid::policy {
namespace {

/// The only way in which a name from the file enters Cedar text.
std::string cedar_string(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    if (static_cast<unsigned char>(c) < ' ') {
      out += fmt::format("\\u{{{:x}}}", static_cast<int>(c));
    } else {
      out += c;
    }
  }
  return out + '"';
}

/// An empty field stands for all values: a restricted deny rule matches it, and an allow rule does
/// not.
std::string restriction(const AccessRule& rule, std::string_view field, std::string_view test) {
  return fmt::format("\n  when {{ {} {} ({}) }}", field,
                     rule.denies ? R"(== "" ||)" : R"(!= "" &&)", test);
}

std::string pattern_restriction(const AccessRule& rule, std::string_view field,
                                const Patterns& patterns) {
  if (patterns.empty() || matches_any(patterns, "")) return {};
  std::vector<std::string> tests;
  for (const std::string& pattern : patterns) {
    tests.push_back(has_variable(pattern)
                        ? fmt::format("context.own_patterns.contains({})", cedar_string(pattern))
                        : fmt::format("{} like {}", field, cedar_string(pattern)));
  }
  return restriction(rule, field, fmt::format("{}", fmt::join(tests, " || ")));
}

std::string principal_test(const Actors& actors) {
  if (actors.kind == Actors::Kind::kTenant) return "in Tenant::" + cedar_string(actors.tenant);
  return (actors.kind == Actors::Kind::kGroup ? "in Group::" : "== Actor::") +
         cedar_string(qualified(actors.tenant, actors.name));
}

Value entity_id(const char* type, std::string_view id) {
  return json::object({{"type", type}, {"id", std::string(id)}});
}

/// Cedar cannot concatenate strings, so patterns with a variable are matched here.
Value::List own_patterns(const PolicyFile& file, const identity::Identity& who, bool is_scope,
                         std::string_view name) {
  Value::List matching;
  for (const AccessRule& rule : file.rules) {
    for (const std::string& pattern : is_scope ? rule.scopes : rule.branches) {
      if (has_variable(pattern) && matches(expand(pattern, who), name))
        matching.emplace_back(pattern);
    }
  }
  return matching;
}

Value actor_entity(const PolicyFile& file, const identity::Identity& who, const Value& id) {
  Value::List parents;
  parents.push_back(entity_id("Tenant", who.tenant));
  for (const std::string& group : file.groups_of(who)) parents.push_back(entity_id("Group", group));
  Value::Object tags;
  for (std::size_t i = 0; i < who.attributes.names.size() && !file.cedar.empty(); ++i) {
    const Value& value = who.attributes.values[i];
    if (!value.is_null())
      json::set(tags, who.attributes.names[i],
                value.is<std::string>() ? value : Value(json::to_text(value)));
  }
  return json::object({{"uid", id},
                       {"attrs", json::object({{"name", who.actor}, {"tenant", who.tenant}})},
                       {"parents", std::move(parents)},
                       {"tags", std::move(tags)}});
}

}  // namespace

std::string cedar_schema() {
  return fmt::format(R"(entity Tenant, Group;
entity Actor in [Tenant, Group] {{ name: String, tenant: String }} tags String;
entity Graph {{ name: String }};
action {} appliesTo {{
  principal: Actor,
  resource: Graph,
  context: {{
    branch: String, target_branch: String, affected_branch: String, is_protected: Bool,
    domain: String, scope: String, own_patterns: Set<String>
  }}
}};
)",
                     fmt::join(action_names(), ", "));
}

std::string cedar_policies(const PolicyFile& file) {
  std::string out;
  for (const AccessRule& rule : file.rules) {
    out += fmt::format("@id({})\n{} (principal {}, action in [Action::\"{}\"], resource)",
                       cedar_string(rule.id), rule.denies ? "forbid" : "permit",
                       principal_test(rule.actors), fmt::join(rule.actions, R"(", Action::")"));
    if (rule.is_protected.has_value()) {
      out += restriction(rule, "context.affected_branch",
                         *rule.is_protected ? "context.is_protected" : "!context.is_protected");
    }
    out += pattern_restriction(rule, "resource.name", rule.graphs);
    out += pattern_restriction(rule, "context.affected_branch", rule.branches);
    out += pattern_restriction(rule, "context.domain", rule.domains);
    out += pattern_restriction(rule, "context.scope", rule.scopes);
    out += ";\n";
  }
  return out + file.cedar;
}

bool resolve_aliases(PolicyFile& file, const std::string& graph,
                     const std::vector<std::string>& aliases) {
  bool has_changed = false;
  const auto names_only_alias = [&](const std::string& name, bool is_pattern) {
    const auto covers = [&](const std::string& each) {
      return is_pattern ? matches(name, each) : name == each;
    };
    const bool found = !covers(graph) && std::ranges::any_of(aliases, covers);
    has_changed = has_changed || found;
    return found;
  };
  const auto widen = [&](Patterns& patterns) {
    const auto is_alias = [&](const std::string& each) { return names_only_alias(each, true); };
    if (std::ranges::any_of(patterns, is_alias)) patterns.push_back(graph);
  };
  for (AccessRule& rule : file.rules) widen(rule.graphs);
  for (RowRule& row : file.row_rules) widen(row.graphs);
  std::string cedar;
  std::size_t copied = 0;
  for (const CedarName& name : outline_of(file.cedar).names) {
    if (name.kind != NameKind::kGraph || !names_only_alias(name.text, name.is_pattern)) continue;
    cedar.append(file.cedar, copied, name.offset - 1 - copied).append(cedar_string(graph));
    copied = name.offset + name.text.size() + 1;
  }
  file.cedar = cedar + file.cedar.substr(copied);
  return has_changed;
}

Result<Value::Object> cedar_request(const PolicyFile& file, const identity::Identity& who,
                                    const Question& question) {
  BRAID_ASSIGN(const Subject subject, subject_of(question.action));
  const std::string_view affected =
      subject == Subject::kTargetBranch ? question.target_branch : question.branch;
  const bool is_scope = subject == Subject::kDomain;
  const Value context = json::object(
      {{"branch", std::string(question.branch)},
       {"target_branch", std::string(question.target_branch)},
       {"affected_branch", std::string(affected)},
       {"is_protected", matches_any(file.protected_branches, affected)},
       {"domain", std::string(question.domain)},
       {"scope", std::string(question.scope)},
       {"own_patterns", own_patterns(file, who, is_scope, is_scope ? question.scope : affected)}});
  const Value principal = entity_id("Actor", qualified(who.tenant, who.actor));
  const Value resource = entity_id("Graph", question.graph);
  const Value graph =
      json::object({{"uid", resource},
                    {"attrs", json::object({{"name", std::string(question.graph)}})},
                    {"parents", Value::List()}});
  return json::object({{"principal", principal},
                       {"action", entity_id("Action", question.action)},
                       {"resource", resource},
                       {"context", context},
                       {"entities", Value::List{actor_entity(file, who, principal), graph}}});
}

}  // namespace braid::policy
