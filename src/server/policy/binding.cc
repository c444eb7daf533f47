// SPDX-License-Identifier: Apache-2.0
#include "server/policy/binding.h"

#include <algorithm>
#include <functional>
#include <set>

#include <fmt/format.h>

#include "base/util/similar_name.h"
#include "engine/core/row_security/rule_fit.h"
#include "server/policy/names.h"
#include "server/policy/policy_file.h"
#include "server/policy/slips.h"

namespace braid::policy {
namespace {

template <class Names>
std::string suggestion(std::string_view wanted, const Names& names) {
  const std::string hint = base::did_you_mean(wanted, names, std::identity{});
  return hint.empty() ? hint : "; " + hint;
}

std::string with_remedy(const Error& error) {
  const std::string* const remedy = error.detail("remedy");
  return error.message() + (remedy == nullptr ? "" : "; " + *remedy);
}

Error at_rule(const RowRule& row, const Error& error) {
  return error.detail("condition") == nullptr ? error : row.place.error(with_remedy(error));
}

bool has_row_rules(const PolicyFile& file, std::string_view graph) {
  return std::ranges::any_of(file.row_rules,
                             [&](const RowRule& row) { return row.applies_to(graph); });
}

Result<std::set<std::string>> names_in_rows(const Snapshot& snapshot, std::string_view query) {
  QueryOptions options;
  options.language = Language::kCypher;
  options.time_ms_max = 1'000;
  BRAID_ASSIGN(const QueryResult found, snapshot.query(query, {}, options));
  std::set<std::string> names;
  for (const std::vector<Value>& row : found.rows) {
    if (const auto* const name = row.front().as<std::string>()) names.insert(*name);
  }
  return names;
}

/// Why the rule would stop working; empty if it would not.
std::string breach(const PolicyFile& file, const RowRule& row, const engine::RowRuleNames& before,
                   const schema::Catalog& after, const std::vector<SchemaChange>& changes) {
  const auto names = file.fit(row, after);
  if (!names) return names.error().message();
  for (const SchemaChange& change : changes) {
    if (change.kind == SchemaChange::Kind::kRename && change.type == row.rule.type &&
        !change.property.empty() && std::ranges::count(names->properties, change.before) > 0)
      return fmt::format("`{}` would name another property", change.before);
  }
  if (names->warnings.size() <= before.warnings.size()) return {};
  return *std::ranges::mismatch(before.warnings, names->warnings).in2;
}

}  // namespace

const Warnings& warnings_of(const Policy& bound) { return bound.file().warnings; }

std::vector<std::string> attributes_of(const Policy& bound) {
  std::set<std::string> names;
  for (const Mention& mention : bound.file().mentions) {
    if (mention.kind == NameKind::kAttribute) names.insert(mention.name);
  }
  return {names.begin(), names.end()};
}

Warnings unmatched_graphs(const Policy& bound, const std::vector<std::string>& graphs) {
  Warnings out;
  for (const Mention& mention : bound.file().mentions) {
    const auto is_meant = [&](const std::string& name) { return mention.covers(name); };
    if (mention.kind != NameKind::kGraph || std::ranges::any_of(graphs, is_meant)) continue;
    out.push_back(mention.says(fmt::format("no graph under this policy is named \"{}\"{}",
                                           mention.name, suggestion(mention.name, graphs))));
  }
  if (const auto& rules = bound.file().row_rules; graphs.empty() && !rules.empty())
    out.push_back(rules.front().place.error("no graph is under this policy").message());
  return out;
}

Warnings unmatched_identities(const Policy& bound, const identity::KnownNames& known) {
  Warnings out;
  for (const Mention* const mention : bound.file().unknown_identities(known)) {
    out.push_back(mention->says(
        fmt::format("no identity has the {} \"{}\"", noun_of(mention->kind), mention->name)));
  }
  return out;
}

Warnings impossible_comparisons(const Policy& bound, std::string_view graph,
                                std::string_view schema) {
  if (!has_row_rules(bound.file(), graph)) return {};
  const auto catalog = schema::make_catalog(schema);
  Warnings out;
  for (const RowRule& row : bound.file().row_rules) {
    if (!catalog || !row.applies_to(graph)) continue;
    const auto used = bound.file().fit(row, *catalog);
    if (!used) continue;
    for (const std::string& text : used->warnings) out.push_back(row.place.error(text).message());
  }
  return out;
}

Warnings row_rule_warnings(const Policy& bound, std::string_view graph, const Snapshot& snapshot) {
  const PolicyFile& file = bound.file();
  if (!has_row_rules(file, graph)) return {};
  const auto catalog = schema::make_catalog(snapshot.schema());
  if (!catalog || !catalog->schema().is_schemaless())
    return impossible_comparisons(bound, graph, snapshot.schema());
  const auto labels = names_in_rows(snapshot,
                                    "CALL db.labels() YIELD label RETURN label AS name UNION "
                                    "CALL db.relationshipTypes() YIELD relationshipType "
                                    "RETURN relationshipType AS name");
  const auto properties = names_in_rows(snapshot, "CALL db.propertyKeys()");
  Warnings out;
  for (const RowRule& row : file.row_rules) {
    if (!row.applies_to(graph)) continue;
    auto used = file.fit(row, *catalog);
    if (!used) continue;
    const auto check = [&](const char* what, const std::vector<std::string>& names,
                           const Result<std::set<std::string>>& present) {
      for (const std::string& name : names) {
        if (!present || present->contains(name)) continue;
        const std::string text = fmt::format("no row of the graph {} has the {} \"{}\"{}", graph,
                                             what, name, suggestion(name, *present));
        out.push_back(row.place.error(text).message());
      }
    };
    used->labels.push_back(row.rule.type);
    check("label or type", used->labels, labels);
    check("property", used->properties, properties);
  }
  return out;
}

Result<std::vector<Error>> unfit_rules(const Policy& bound, std::string_view graph,
                                       std::string_view schema) {
  std::vector<Error> errors;
  if (!has_row_rules(bound.file(), graph)) return errors;
  BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(schema));
  for (const RowRule& row : bound.file().row_rules) {
    if (!row.applies_to(graph)) continue;
    if (const auto names = bound.file().fit(row, catalog); !names)
      errors.push_back(at_rule(row, names.error()));
  }
  return errors;
}

Status check_rules_ever_fit(const Policy& bound, std::string_view name, const Graph& graph) {
  const PolicyFile& file = bound.file();
  if (!has_row_rules(file, name)) return Unit{};
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  BRAID_ASSIGN(const schema::Catalog on_main, schema::make_catalog(snapshot.schema()));
  BRAID_ASSIGN(const auto others, engine::all_catalogs(graph));
  for (const RowRule& row : file.row_rules) {
    if (!row.applies_to(name)) continue;
    const auto names = file.fit(row, on_main);
    const auto fits = [&](const auto& other) { return file.fit(row, *other).ok(); };
    if (!names && std::ranges::none_of(others, fits)) return at_rule(row, names.error());
  }
  return RowRuleCheck().run(bound, name, graph);
}

Status check_transition(const Policy& bound, std::string_view graph,
                        const SchemaTransition& transition) {
  const PolicyFile& file = bound.file();
  if (!has_row_rules(file, graph)) return Unit{};
  BRAID_ASSIGN(const schema::Catalog before, schema::make_catalog(transition.before));
  BRAID_ASSIGN(const schema::Catalog after, schema::make_catalog(transition.after));
  for (const RowRule& row : file.row_rules) {
    if (!row.applies_to(graph)) continue;
    const auto earlier = file.fit(row, before);
    if (!earlier) continue;
    const std::string cause = breach(file, row, *earlier, after, transition.changes);
    if (cause.empty()) continue;
    return Error(ErrorCode::schema_conflict,
                 fmt::format("the new schema would break the policy's row rule {}: {}", row.name,
                             cause))
        .with("rule", row.name)
        .with("type", row.rule.type)
        .with("remedy", "first change the rule to the new names, and then the schema");
  }
  return Unit{};
}

}  // namespace braid::policy
