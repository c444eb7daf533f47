// SPDX-License-Identifier: Apache-2.0
#include "server/policy/slips.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/misspelling.h"
#include "base/util/similar_name.h"
#include "braid/schemaless.h"
#include "server/policy/names.h"
#include "server/policy/policy_file.h"
#include "storage/schema/evolution.h"

namespace braid::policy {
namespace {

/// Such as agent1 and agent2.
bool are_numbered_alike(std::string one, std::string other) {
  const auto is_digit = [](char letter) { return letter >= '0' && letter <= '9'; };
  const bool have_digits = std::erase_if(one, is_digit) > 0 && std::erase_if(other, is_digit) > 0;
  return have_digits && one == other;
}

/// The graph or identity that `written` may stand for. `is_other(name)`: the policy tells the two
/// apart.
template <class Names, class IsOther>
std::optional<std::string> meant_name(const std::string& written, const Names& in_use,
                                      const IsOther& is_other) {
  std::vector<std::string> open;
  for (const std::string& name : in_use) {
    if (base::similar_name(written, std::span(&name, 1), std::identity{}) &&
        !are_numbered_alike(written, name) && !is_other(name))
      open.push_back(name);
  }
  const auto similar = base::similar_name(written, open, std::identity{});
  return similar ? std::optional(std::string(*similar)) : std::nullopt;
}

std::string without_graph_suffix(std::string_view name) {
  constexpr std::string_view kSuffix = ".braid";
  if (name.ends_with(kSuffix)) name.remove_suffix(kSuffix.size());
  return std::string(name);
}

bool is_mentioned(const PolicyFile& file, NameKind kind, const std::string& name,
                  bool must_restrict) {
  return std::ranges::any_of(file.mentions, [&](const Mention& each) {
    return each.kind == kind && each.name == name && (each.restricts || !must_restrict);
  });
}

const std::set<std::string>& listed_groups(const PolicyFile& file, const std::string& actor) {
  static const std::set<std::string> kNone;
  const auto found = file.memberships.find(actor);
  return found == file.memberships.end() ? kNone : found->second;
}

/// By its own name, or as the member of a group.
bool is_restricted_actor(const PolicyFile& file, const std::string& actor) {
  return is_mentioned(file, NameKind::kActor, actor, true) ||
         std::ranges::any_of(listed_groups(file, actor), [&](const std::string& group) {
           return is_mentioned(file, NameKind::kGroup, qualified(file.tenant, group), true);
         });
}

using TenantNames = std::set<std::pair<std::string, std::string>>;

/// `is_other` gets qualified names. Only the names of the same tenant count.
template <class IsOther>
std::optional<std::string> meant_in_tenant(const std::string& written, const TenantNames& in_use,
                                           const IsOther& is_other) {
  const std::size_t local = written.find('/') + 1;
  std::map<std::string, std::string> whole_names;
  std::vector<std::string> names;
  for (const auto& [tenant, name] : in_use) {
    const std::string whole = qualified(tenant, name);
    if (!whole.starts_with(written.substr(0, local))) continue;
    whole_names[names.emplace_back(whole.substr(local))] = whole;
  }
  return meant_name(written.substr(local), names,
                    [&](const std::string& name) { return is_other(whole_names.at(name)); });
}

Status check_identity_name(const PolicyFile& file, const Mention& mention,
                           const identity::KnownNames& known) {
  const bool is_actor = mention.kind == NameKind::kActor;
  if (is_actor ? !is_restricted_actor(file, mention.name) : !mention.restricts) return Unit{};
  const auto is_named = [&](const std::string& name) {
    return is_mentioned(file, mention.kind, name, mention.kind == NameKind::kGroup);
  };
  const auto is_other_actor = [&](const std::string& name) {
    const std::set<std::string>& own = listed_groups(file, mention.name);
    return is_mentioned(file, NameKind::kActor, name, true) ||
           std::ranges::find_first_of(own, listed_groups(file, name)) != own.end();
  };
  const auto is_other_group = [&](const std::string& name) {
    return is_named(name) || file.groups.contains(name);
  };
  std::optional<std::string> meant;
  std::string_view otherwise = "name it in the policy too";
  if (is_actor) {
    meant = meant_in_tenant(mention.name, known.actors, is_other_actor);
    otherwise = "list both actors in one group";
  } else if (mention.kind == NameKind::kGroup) {
    meant = meant_in_tenant(mention.name, known.groups, is_other_group);
    otherwise = "declare it under `groups` too";
  } else {
    meant =
        meant_name(mention.name,
                   mention.kind == NameKind::kTenant ? known.tenants : known.attributes, is_named);
  }
  if (!meant) return Unit{};
  return mention.error(fmt::format(
      R"(no identity has the {} "{}", so the restriction misses "{}"; write that name, or else {})",
      noun_of(mention.kind), mention.name, *meant, otherwise));
}

/// Each row rule of the graph that fits the schema, with its names.
std::vector<std::pair<const RowRule*, engine::RowRuleNames>> fitting_rules(
    const PolicyFile& file, std::string_view graph, const schema::Catalog& catalog) {
  std::vector<std::pair<const RowRule*, engine::RowRuleNames>> rules;
  for (const RowRule& row : file.row_rules) {
    if (!row.applies_to(graph)) continue;
    if (auto names = file.fit(row, catalog)) rules.emplace_back(&row, *std::move(names));
  }
  return rules;
}

Result<engine::NamesByLabel> names_to_watch(const PolicyFile& file, std::string_view graph) {
  BRAID_ASSIGN(const schema::Catalog any, schema::make_catalog(kSchemaless));
  engine::NamesByLabel wanted;
  for (const auto& [row, names] : fitting_rules(file, graph, any)) {
    wanted[row->rule.type].insert(names.revealing.properties.begin(),
                                  names.revealing.properties.end());
    for (const std::string& label : names.revealing.labels) wanted.try_emplace(label);
  }
  return wanted;
}

Status check_against_rows(const PolicyFile& file, std::string_view graph,
                          const engine::RowNames& rows) {
  std::set<std::string> labels;
  for (const auto& entry : rows.found) labels.insert(entry.first);
  const auto has_rule = [&](const std::string& label) {
    return std::ranges::any_of(file.row_rules, [&](const RowRule& row) {
      return row.applies_to(graph) && row.rule.type == label;
    });
  };
  for (const auto& rule : fitting_rules(file, graph, *rows.catalog)) {
    const RowRule& row = *rule.first;
    const engine::RowRuleNames& names = rule.second;
    const auto check = [&](const char* what, const std::string& written,
                           const std::set<std::string>& in_use, const auto& is_other,
                           const char* otherwise) -> Status {
      if (in_use.contains(written)) return Unit{};
      std::set<std::string> open = in_use;
      std::erase_if(open, is_other);
      const auto meant = base::misspelt_name(written, open);
      if (!meant) return Unit{};
      return row.place.error(
          fmt::format("no row of the graph {} has the {} \"{}\", so the rule misses \"{}\"; write "
                      "that name, or else {}",
                      graph, what, written, *meant, otherwise));
    };
    const auto is_tested = [&](const std::string& name) {
      return std::ranges::count(names.labels, name) + std::ranges::count(names.properties, name) +
                 std::ranges::count(names.revealing.labels, name) >
             0;
    };
    BRAID_TRY(check("label or type", row.rule.type, labels, has_rule,
                    "give it a row rule too, such as `where: \"true\"`"));
    const auto own = rows.found.find(row.rule.type);
    if (own == rows.found.end()) continue;
    constexpr const char* kUseBoth = "use both names in the condition";
    for (const std::string& label : names.revealing.labels) {
      const auto is_other = [&](const std::string& name) {
        return name == row.rule.type || is_tested(name);
      };
      BRAID_TRY(check("label or type", label, labels, is_other, kUseBoth));
    }
    for (const std::string& property : names.revealing.properties)
      BRAID_TRY(check("property", property, own->second, is_tested, kUseBoth));
  }
  return Unit{};
}

}  // namespace

Status check_graph_names(const Policy& bound, const std::vector<std::string>& graphs) {
  const PolicyFile& file = bound.file();
  std::vector<std::string> names;
  names.reserve(graphs.size());
  for (const std::string& graph : graphs) names.push_back(without_graph_suffix(graph));
  for (const Mention& mention : file.mentions) {
    const auto is_meant = [&](const std::string& name) { return mention.covers(name); };
    if (mention.kind != NameKind::kGraph || !mention.restricts ||
        std::ranges::any_of(graphs, is_meant))
      continue;
    const auto is_listed = [&](const std::string& name) {
      return std::ranges::any_of(mention.beside, [&](const std::string& other) {
        return other != mention.name && matches(without_graph_suffix(other), name);
      });
    };
    const std::string written = without_graph_suffix(mention.name);
    std::optional<std::string> meant;
    if (written.find('*') == std::string::npos) meant = meant_name(written, names, is_listed);
    for (const std::string& name : names) {
      if (matches(base::lower_case(written), base::lower_case(name)) && !is_listed(name))
        meant = name;
    }
    if (!meant) continue;
    return mention.error(
        fmt::format("no graph under this policy is named \"{0}\", so the restriction misses "
                    "\"{1}\"; write that name, or else a pattern such as \"*{0}\"",
                    mention.name, *meant));
  }
  return Unit{};
}

Status check_identity_names(const Policy& bound, const identity::KnownNames& known) {
  for (const Mention* const mention : bound.file().unknown_identities(known))
    BRAID_TRY(check_identity_name(bound.file(), *mention, known));
  return Unit{};
}

Status check_conditions(const Policy& bound, std::string_view graph,
                        const schema::Catalog& catalog) {
  const schema::Schema& types = catalog.schema();
  if (types.is_schemaless()) return Unit{};
  std::set<std::string> labels;
  for (const schema::TypeRef type : schema::types_of(types)) {
    labels.insert(type->name);
    if (const schema::NodeType* const node = type.node())
      labels.insert(node->interfaces.begin(), node->interfaces.end());
  }
  for (const auto& [row, names] : fitting_rules(bound.file(), graph, catalog)) {
    if (!names.revealing.mismatches.empty())
      return row->place.error(names.revealing.mismatches.front());
    for (const std::string& label : names.revealing.labels) {
      if (labels.contains(label)) continue;
      const std::string hint = base::did_you_mean(label, labels, std::identity{});
      return row->place.error(fmt::format(
          R"(the schema has no type or interface "{}", so the rule hides no row by it; {})", label,
          hint.empty() ? "remove the test" : hint));
    }
  }
  return Unit{};
}

Status RowRuleCheck::run(const Policy& bound, std::string_view name, const Graph& graph) {
  constexpr std::size_t kPoliciesMax = 16;
  const PolicyFile& file = bound.file();
  if (file.row_rules.empty()) return Unit{};
  const env::Lock lock(mutex_);
  auto known = findings_.find(bound.version());
  if (known == findings_.end()) {
    BRAID_ASSIGN(engine::NamesByLabel wanted, names_to_watch(file, name));
    if (findings_.size() == kPoliciesMax) findings_.clear();
    known = findings_.emplace(bound.version(), Finding{{.missing = std::move(wanted)}}).first;
  }
  Finding& finding = known->second;
  BRAID_TRY(engine::update_row_names(graph, finding.names));
  if (finding.catalog != finding.names.catalog ||
      finding.found_count != finding.names.found_count) {
    finding.catalog = finding.names.catalog;
    finding.found_count = finding.names.found_count;
    const schema::Catalog& catalog = *finding.catalog;
    finding.verdict = catalog.schema().is_schemaless()
                          ? check_against_rows(file, name, finding.names)
                          : check_conditions(bound, name, catalog);
  }
  return finding.verdict;
}

}  // namespace braid::policy
