// SPDX-License-Identifier: Apache-2.0
#include "server/policy/policy_file.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/similar_name.h"
#include "formats/json/json.h"
#include "server/policy/names.h"

namespace braid::policy {
namespace {

using config::Node;

constexpr std::size_t kRulesMax = 1'000;
constexpr std::size_t kPatternsMax = 64;

constexpr std::string_view kBlankField = "give this field a value, or remove it";

bool is_blank(std::string_view text) { return base::trim(text).empty(); }

/// A field without a value would otherwise silently remove a restriction.
Status check_filled(const Node& node, std::initializer_list<std::string_view> known) {
  BRAID_TRY(node.check_fields(known));
  BRAID_ASSIGN(const auto members, node.members());
  for (const auto& [name, value] : members) {
    // PolicyReader::check_scopes() examines those.
    if (!value.exists() && !name.ends_with("branch_scope")) return value.error(kBlankField);
  }
  return Unit{};
}

Result<std::string> read_name(const Node& node, std::optional<std::string_view> fallback = {}) {
  BRAID_ASSIGN(std::string name, node.text(fallback));
  if (is_blank(name)) return node.error("must not be empty");
  return name;
}

Result<Patterns> read_patterns(const Node& node, bool allows_variables) {
  BRAID_ASSIGN(const auto items, node.items());
  if (node.exists() && (items.empty() || items.size() > kPatternsMax))
    return node.error(fmt::format("list 1 to {} names or patterns", kPatternsMax));
  Patterns patterns;
  for (const Node& item : items) {
    BRAID_ASSIGN(patterns.emplace_back(), read_name(item));
    if (has_variable(allows_variables ? expand(patterns.back(), {}) : patterns.back())) {
      return item.error(
          "only `branches` and `scopes` have variables: $actor or $tenant as a whole path segment, "
          "such as agents/$actor/*");
    }
  }
  return patterns;
}

Result<std::optional<bool>> read_protection(const Node& body) {
  const Node target = body["target_branch_scope"];
  if (target.exists() && body["branch_scope"].exists())
    return target.error("a rule has either branch_scope or target_branch_scope; write two rules");
  const Node node = target.exists() ? target : body["branch_scope"];
  BRAID_ASSIGN(const std::string scope, node.text("any"));
  if (scope == "any") return std::optional<bool>();
  if (scope == "protected" || scope == "unprotected") return std::optional(scope == "protected");
  return node.error("must be any, protected or unprotected");
}

/// The field of the rule that cannot restrict an action on this subject, if any.
std::string_view unfit_field(const Node& body, const AccessRule& rule, Subject subject) {
  if (rule.is_protected.has_value()) {
    const bool is_target = body["target_branch_scope"].exists();
    if (subject != (is_target ? Subject::kTargetBranch : Subject::kBranch))
      return is_target ? "target_branch_scope" : "branch_scope";
  }
  const bool has_branch = subject == Subject::kBranch || subject == Subject::kTargetBranch;
  if (!rule.branches.empty() && !has_branch) return "branches";
  if (!rule.domains.empty() && subject != Subject::kDomain) return "domains";
  if (!rule.scopes.empty() && subject != Subject::kDomain) return "scopes";
  return !rule.graphs.empty() && subject == Subject::kServer ? "graphs" : "";
}

Status read_actions(const Node& body, AccessRule& rule) {
  BRAID_ASSIGN(const auto items, body["actions"].items());
  std::set<std::string> actions;
  for (const Node& item : items) {
    BRAID_ASSIGN(const std::string name, item.text());
    if (name == "*") {
      for (const std::string_view each : action_names()) {
        if (is_in_wildcard(each, rule.denies) && unfit_field(body, rule, *subject_of(each)).empty())
          actions.emplace(each);
      }
      continue;
    }
    BRAID_ASSIGN(const Subject subject, item.locate(subject_of(name)));
    if (const std::string_view field = unfit_field(body, rule, subject); !field.empty())
      return item.error(
          fmt::format("{} does not apply to {}; move this action to another rule", field, name));
    if (is_fence_action(name) && !rule.denies)
      return item.error(fmt::format(
          "{} is allowed unless a rule denies it; write a deny rule for the other actors", name));
    actions.insert(name);
  }
  if (actions.empty())
    return body["actions"].error("list at least one action that fits the rule, such as [read]");
  rule.actions.assign(actions.begin(), actions.end());
  return Unit{};
}

/// An attribute that the identity lacks is null.
void add_missing_parameters(std::string_view condition, Value::Object& parameters) {
  const auto is_letter = [](char c) { return base::is_word_byte(c) || !base::is_ascii_byte(c); };
  for (std::size_t at = condition.find('$'); at != std::string_view::npos;
       at = condition.find('$', at + 1)) {
    const std::string_view rest = condition.substr(at + 1);
    const std::string_view name =
        rest.starts_with('`')
            ? rest.substr(1, rest.find('`', 1) - 1)
            : std::string_view(rest.begin(), std::ranges::find_if_not(rest, is_letter));
    if (json::find(parameters, name) == nullptr) json::set(parameters, name, Value());
  }
}

std::set<std::string> qualified_names(const std::set<std::pair<std::string, std::string>>& names) {
  std::set<std::string> out;
  for (const auto& [tenant, name] : names) out.insert(qualified(tenant, name));
  return out;
}

bool may_be_unlisted(const Mention& mention, const identity::KnownNames& known) {
  if (known.has_any_actor && mention.kind != NameKind::kGroup) return true;
  const std::string_view name = mention.name;
  const std::size_t local = name.find('/') + 1;
  return std::ranges::any_of(known.issuer_tenants_and_prefixes, [&](const auto& issuer) {
    const auto& [tenant, prefix] = issuer;
    if (mention.kind == NameKind::kTenant) return tenant.empty() || tenant == name;
    return (tenant.empty() || name.starts_with(qualified(tenant, ""))) &&
           (mention.kind == NameKind::kGroup || name.substr(local).starts_with(prefix));
  });
}

/// Any other branch may be created later.
bool is_misspelt_main(std::string_view pattern) {
  if (pattern.starts_with('*') && pattern.ends_with('*')) return false;
  const std::string lower = base::lower_case(pattern);
  return !matches(pattern, "main") && (matches(lower, "main") || lower == "master" ||
                                       base::misspelling_distance(pattern, "main") <= 1);
}

/// Empty if the name can match something.
std::string why_it_never_matches(const PolicyFile& file, const Mention& named) {
  const auto covers = [&](std::string_view name) { return named.covers(name); };
  const auto uses = [&](const AccessRule& rule) {
    return std::ranges::any_of(rule.branches, covers) || std::ranges::any_of(rule.scopes, covers);
  };
  if (named.kind == NameKind::kDomain && std::ranges::none_of(kDomainNames, covers))
    return unknown_domain(named.name);
  if ((named.kind == NameKind::kActor || named.kind == NameKind::kGroup) &&
      named.name.find('/') == std::string::npos) {
    return fmt::format(R"("{}" lacks its tenant; write "{}")", named.name,
                       qualified(file.tenant, named.name));
  }
  if (named.kind == NameKind::kBranch && is_misspelt_main(named.name)) {
    return fmt::format(
        "\"{0}\" does not match the branch main; write main, or for another branch a pattern such "
        "as \"*{0}*\"",
        named.name);
  }
  if (named.kind == NameKind::kProtection && file.protected_branches.empty()) {
    return "no branch is protected; list them under protected_branches, which does not follow "
           "`braid branch protect`";
  }
  if (named.kind == NameKind::kOwnPattern &&
      (!has_variable(named.name) || std::ranges::none_of(file.rules, uses)))
    return fmt::format("no rule of this file has \"{}\" as a pattern with a variable", named.name);
  return {};
}

class PolicyReader {
 public:
  explicit PolicyReader(Origin origin) : origin_(origin) {}

  Result<PolicyFile> read(const Node& root, std::string_view default_tenant) {
    BRAID_TRY(root.check_fields({"version", "tenant", "groups", "protected_branches", "rules",
                                 "cedar", "row_rules", "row_rules_exempt"}));
    BRAID_ASSIGN(const std::int64_t version, root["version"].integer());
    if (version != 1) return root["version"].error("the only supported version is 1");
    BRAID_ASSIGN(const auto sections, root.members());
    for (const auto& section : sections) {
      const auto text = section.second.text("");
      if (text && is_blank(*text)) BRAID_TRY(report_blank(section.second, kBlankField));
    }
    BRAID_ASSIGN(file_.tenant, read_name(root["tenant"], default_tenant));
    BRAID_TRY(read_protected_branches(root["protected_branches"]));
    BRAID_ASSIGN(file_.cedar, root["cedar"].text(""));
    BRAID_TRY(read_groups(root["groups"]));
    BRAID_ASSIGN(const auto rules, root["rules"].items());
    BRAID_ASSIGN(const auto row_rules, root["row_rules"].items());
    if (rules.size() + row_rules.size() > kRulesMax)
      return root["rules"].error(
          fmt::format("a policy has at most {} rules; use groups and patterns", kRulesMax));
    for (const Node& node : rules) BRAID_TRY(read_rule(node));
    for (const Node& node : row_rules) BRAID_TRY(read_row_rule(node));
    BRAID_ASSIGN(const auto exempt, root["row_rules_exempt"].items());
    for (const Node& node : exempt) {
      BRAID_ASSIGN(file_.exempt.emplace_back(), read_actors(node));
    }
    const bool restricts = std::ranges::any_of(file_.rules, restricts_protected) ||
                           std::ranges::any_of(outline_of(file_.cedar).names, [](const auto& name) {
                             return name.kind == NameKind::kProtection && !name.only_grants;
                           });
    BRAID_TRY(mention_each(NameKind::kBranch, root["protected_branches"], !restricts));
    return std::move(file_);
  }

 private:
  /// Whether the rule allows more on a branch that is not protected.
  static bool restricts_protected(const AccessRule& rule) {
    return rule.is_protected == rule.denies;
  }

  /// A deployed policy keeps the meaning that it had when it was accepted.
  Status report_blank(const Node& node, std::string_view message) {
    if (origin_ == Origin::kWritten) return node.error(message);
    file_.warnings.push_back(node.error(message).message());
    return Unit{};
  }

  Status mention_each(NameKind kind, const Node& list, bool only_grants) {
    BRAID_ASSIGN(const auto items, list.items());
    Patterns patterns;
    for (const Node& item : items) {
      BRAID_ASSIGN(patterns.emplace_back(), item.text());
    }
    if (kind == NameKind::kBranch && matches_any(patterns, "main")) return Unit{};
    for (std::size_t i = 0; i < items.size(); ++i) {
      Mention named{kind, patterns[i], items[i].error(""), true};
      if (kind == NameKind::kGraph) named.beside = patterns;
      BRAID_TRY(file_.mention(std::move(named), only_grants));
    }
    return Unit{};
  }

  Status read_protected_branches(const Node& node) {
    BRAID_ASSIGN(const auto items, node.items());
    for (const Node& item : items) {
      BRAID_ASSIGN(const std::string pattern, item.text());
      if (is_blank(pattern)) BRAID_TRY(report_blank(item, "must not be empty"));
      if (expand(pattern, {}) != pattern)
        return item.error(
            "protected branches are the same for all actors; write * for the variable");
      file_.protected_branches.push_back(pattern);
    }
    return Unit{};
  }

  /// OmniGraph writes the scope that a rule does not use as null.
  Status check_scopes(const Node& body, const AccessRule& rule) {
    BRAID_ASSIGN(const auto fields, body.members());
    const bool has_scope = body["branch_scope"].exists() || body["target_branch_scope"].exists();
    for (const auto& field : fields) {
      if (!field.first.ends_with("branch_scope")) continue;
      if (!has_scope)
        BRAID_TRY(report_blank(field.second, "write any, protected or unprotected, or remove it"));
      if (field.second.exists() && rule.is_protected.has_value()) {
        BRAID_TRY(file_.mention({NameKind::kProtection, {}, field.second.error("")},
                                !restricts_protected(rule)));
      }
    }
    return Unit{};
  }

  Status read_groups(const Node& node) {
    BRAID_ASSIGN(const auto groups, node.members());
    for (const auto& [group, list] : groups) {
      file_.groups.insert(qualified(file_.tenant, group));
      if (is_blank(group)) BRAID_TRY(report_blank(list, "give this group a name"));
      if (!list.exists())
        BRAID_TRY(report_blank(list, "list the members, or write [] if identities supply them"));
      BRAID_ASSIGN(const auto members, list.items());
      for (const Node& member : members) {
        if (member.is_map()) BRAID_TRY(check_filled(member, {"actor", "tenant"}));
        BRAID_ASSIGN(const auto actor, read_name(member.is_map() ? member["actor"] : member));
        BRAID_ASSIGN(const auto tenant, read_name(member["tenant"], file_.tenant));
        file_.memberships[qualified(tenant, actor)].insert(group);
        file_.mentions.push_back({NameKind::kActor, qualified(tenant, actor), member.error("")});
      }
    }
    return Unit{};
  }

  Result<Actors> read_actors(const Node& node, bool restricts = false) {
    BRAID_ASSIGN(Actors actors, parse_actors(node));
    Mention named{NameKind::kTenant, actors.tenant, node.error("")};
    if (actors.kind != Actors::Kind::kTenant) {
      named.kind = actors.kind == Actors::Kind::kGroup ? NameKind::kGroup : NameKind::kActor;
      named.name = qualified(actors.tenant, actors.name);
    }
    named.restricts = restricts;
    file_.mentions.push_back(std::move(named));
    return actors;
  }

  Result<Actors> parse_actors(const Node& node) const {
    Actors actors{.tenant = file_.tenant};
    if (const auto word = node.text(); word && *word == "*") return actors;
    BRAID_TRY(check_filled(node, {"group", "actor", "tenant"}));
    BRAID_ASSIGN(actors.tenant, read_name(node["tenant"], file_.tenant));
    const bool is_group = node["group"].exists();
    if (is_group == node["actor"].exists()) {
      if (!is_group && node["tenant"].exists()) return actors;
      return node.error(R"(write {group: NAME}, {actor: NAME}, {tenant: NAME} or "*")");
    }
    actors.kind = is_group ? Actors::Kind::kGroup : Actors::Kind::kActor;
    BRAID_ASSIGN(actors.name, read_name(node[is_group ? "group" : "actor"]));
    if (!is_group || file_.groups.contains(qualified(file_.tenant, actors.name))) return actors;
    return node["group"].error(fmt::format(
        "unknown group \"{0}\"; add it to `groups`, as `{0}: []` if identities supply its members",
        actors.name));
  }

  Result<std::string> read_id(const Node& node) {
    BRAID_ASSIGN(std::string id, read_name(node));
    if (!ids_.insert(id).second) return node.error("another rule has this id; rename one of them");
    return id;
  }

  Status read_rule(const Node& node) {
    BRAID_TRY(check_filled(node, {"id", "allow", "deny"}));
    AccessRule& rule = file_.rules.emplace_back();
    BRAID_ASSIGN(rule.id, read_id(node["id"]));
    rule.denies = node["deny"].exists();
    if (rule.denies == node["allow"].exists()) return node.error("a rule has either allow or deny");
    const Node body = node[rule.denies ? "deny" : "allow"];
    BRAID_TRY(check_filled(body, {"actors", "actions", "branch_scope", "target_branch_scope",
                                  "graphs", "branches", "domains", "scopes"}));
    BRAID_ASSIGN(rule.actors, read_actors(body["actors"], rule.denies));
    BRAID_ASSIGN(rule.is_protected, read_protection(body));
    BRAID_ASSIGN(rule.graphs, read_patterns(body["graphs"], false));
    BRAID_ASSIGN(rule.branches, read_patterns(body["branches"], true));
    BRAID_ASSIGN(rule.domains, read_patterns(body["domains"], false));
    BRAID_ASSIGN(rule.scopes, read_patterns(body["scopes"], true));
    BRAID_TRY(check_scopes(body, rule));
    BRAID_TRY(mention_each(NameKind::kBranch, body["branches"], !rule.denies));
    BRAID_TRY(mention_each(NameKind::kGraph, body["graphs"], !rule.denies));
    BRAID_TRY(mention_each(NameKind::kDomain, body["domains"], !rule.denies));
    return read_actions(body, rule);
  }

  Status read_row_rule(const Node& node) {
    BRAID_TRY(check_filled(node, {"id", "actors", "graphs", "type", "where"}));
    RowRule row{node, fmt::format("row_rules[{}]", file_.row_rules.size())};
    if (node["id"].exists()) {
      BRAID_ASSIGN(row.name, read_id(node["id"]));
    }
    BRAID_ASSIGN(row.actors, read_actors(node["actors"]));
    BRAID_ASSIGN(row.graphs, read_patterns(node["graphs"], false));
    BRAID_ASSIGN(row.rule.type, read_name(node["type"]));
    BRAID_ASSIGN(row.rule.condition, read_name(node["where"]));
    file_.row_rules.push_back(std::move(row));
    return mention_each(NameKind::kGraph, node["graphs"], false);
  }

  const Origin origin_;
  PolicyFile file_;
  std::set<std::string> ids_;
};

}  // namespace

bool RowRule::applies_to(std::string_view graph) const {
  return graphs.empty() || graph.empty() || matches_any(graphs, graph);
}

bool Mention::covers(std::string_view text) const {
  return is_pattern ? matches(name, text) : name == text;
}

Status PolicyFile::mention(Mention named, bool only_grants) {
  const std::string cause = why_it_never_matches(*this, named);
  named.restricts = !only_grants;
  if (cause.empty()) {
    mentions.push_back(std::move(named));
  } else if (only_grants) {
    warnings.push_back(named.says(cause));
  } else {
    return named.error(cause);
  }
  return Unit{};
}

std::string_view noun_of(NameKind kind) {
  if (kind == NameKind::kActor) return "actor";
  if (kind == NameKind::kGroup) return "group";
  return kind == NameKind::kTenant ? "tenant" : "attribute";
}

Result<engine::RowRuleNames> PolicyFile::fit(const RowRule& row,
                                             const schema::Catalog& catalog) const {
  return engine::fit_row_rule(row.rule, with_parameters({row.rule}, {}).parameters,
                              catalog.schema());
}

std::vector<const Mention*> PolicyFile::unknown_identities(
    const identity::KnownNames& known) const {
  std::map<NameKind, std::set<std::string>> in_use{
      {NameKind::kActor, qualified_names(known.actors)},
      {NameKind::kGroup, qualified_names(known.groups)},
      {NameKind::kTenant, known.tenants},
      {NameKind::kAttribute, known.attributes}};
  for (const auto& membership : memberships) {
    for (const std::string& group : membership.second)
      in_use[NameKind::kGroup].insert(qualified(tenant, group));
  }
  std::vector<const Mention*> unknown;
  for (const Mention& each : mentions) {
    const auto names = in_use.find(each.kind);
    if (names == in_use.end() || names->second.contains(each.name)) continue;
    if (each.kind == NameKind::kAttribute || !may_be_unlisted(each, known))
      unknown.push_back(&each);
  }
  return unknown;
}

RowPolicy PolicyFile::with_parameters(std::vector<RowPolicy::Rule> selected,
                                      const identity::Identity& who) const {
  RowPolicy out{std::move(selected), who.attributes};
  // Names from another tenant must not equal this tenant's names in the rows.
  const std::string prefix = qualified(tenant, "");
  const auto local = [&](const std::string& name) {
    return name.starts_with(prefix) ? name.substr(prefix.size()) : name;
  };
  Value::List names;
  for (const std::string& group : groups_of(who)) names.emplace_back(local(group));
  json::set(out.parameters, "actor", local(qualified(who.tenant, who.actor)));
  json::set(out.parameters, "tenant", who.tenant);
  json::set(out.parameters, "groups", std::move(names));
  for (const RowPolicy::Rule& rule : out.rules)
    add_missing_parameters(rule.condition, out.parameters);
  return out;
}

std::set<std::string> PolicyFile::groups_of(const identity::Identity& who) const {
  std::set<std::string> own;
  for (const std::string& group : who.groups) own.insert(qualified(who.tenant, group));
  if (const auto listed = memberships.find(qualified(who.tenant, who.actor));
      listed != memberships.end()) {
    for (const std::string& group : listed->second) own.insert(qualified(tenant, group));
  }
  return own;
}

Result<PolicyFile> read_policy_file(const config::Node& root, std::string_view default_tenant,
                                    Origin origin) {
  return PolicyReader(origin).read(root, default_tenant);
}

}  // namespace braid::policy
