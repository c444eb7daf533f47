// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/declaration_text.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "storage/schema/text_analyzers.h"

namespace braid::cypher {
namespace {

/// In the order of schema::ValueType::Kind.
constexpr std::array<std::pair<datum::Type, std::string_view>, 11> kConstraintTypes = {{
    {datum::Type::boolean, "BOOLEAN"},
    {datum::Type::string, "STRING"},
    {datum::Type::integer, "INTEGER"},
    {datum::Type::real, "FLOAT"},
    {datum::Type::date, "DATE"},
    {datum::Type::local_time, "LOCAL TIME"},
    {datum::Type::time, "ZONED TIME"},
    {datum::Type::local_date_time, "LOCAL DATETIME"},
    {datum::Type::date_time, "ZONED DATETIME"},
    {datum::Type::duration, "DURATION"},
    {datum::Type::point, "POINT"},
}};

/// Empty if the value is.
std::string further_setting(std::string_view name, std::string_view value) {
  if (value.empty()) return {};
  std::string out = fmt::format(", `{}`: '", name);
  for (const char c : value) {
    if (c == '\'' || c == '\\') out += '\\';
    out += c;
  }
  return out + '\'';
}

/// Returns the types that a constraint cannot name.
functions::TypeSet add_constraint_types(functions::TypeSet types, bool is_list,
                                        std::vector<schema::ValueType>& out) {
  functions::TypeSet known = functions::type_set(datum::Type::natural);
  for (std::size_t i = 0; i < kConstraintTypes.size(); ++i) {
    const functions::TypeSet one = functions::type_set(kConstraintTypes[i].first);
    known |= one;
    if ((types & one) != 0) out.push_back({is_list, static_cast<schema::ValueType::Kind>(i)});
  }
  return types & ~known;
}

std::string in_backticks(std::span<const std::string> names, std::string_view prefix = {},
                         std::string_view separator = {}) {
  std::string out;
  for (const std::string& name : names)
    out.append(out.empty() ? "" : separator).append(prefix).append(base::in_backticks(name));
  return out;
}

std::string statement_end(const schema::NamedDeclaration& declaration) {
  using Kind = schema::NamedDeclaration::Kind;
  const std::string properties =
      in_backticks(declaration.properties, declaration.is_edge ? "r." : "n.", ", ");
  const std::string require = "REQUIRE (" + properties + ") IS ";
  switch (declaration.kind) {
    case Kind::unique: return require + "UNIQUE";
    case Kind::key: return require + (declaration.is_edge ? "RELATIONSHIP KEY" : "NODE KEY");
    case Kind::required: return require + "NOT NULL";
    case Kind::type: return require + ":: " + constraint_types_text(declaration.types);
    case Kind::merge:
      return fmt::format("REQUIRE ({}) MERGES {} {}", properties,
                         declaration.is_merge_key() ? "AS" : "BY",
                         kMergeRuleKeywords[static_cast<std::size_t>(declaration.rule)]);
    case Kind::load: return {};  // Cypher does not list these
    case Kind::lookup: return declaration.is_edge ? "ON EACH type(r)" : "ON EACH labels(n)";
    case Kind::fulltext:
      return fmt::format("ON EACH [{}] OPTIONS {{indexConfig: {{`fulltext.analyzer`: '{}'}}}}",
                         properties, schema::shown_analyzer(declaration.analyzer));
    case Kind::vector:
      return fmt::format(
          "ON ({}) OPTIONS {{indexConfig: {{{}`vector.similarity_function`: '{}'{}{}{}}}}}",
          properties,
          declaration.dimensions == 0
              ? ""
              : fmt::format("`vector.dimensions`: {}, ", declaration.dimensions),
          similarity_name(declaration.metric),
          further_setting("embed.source", declaration.embed_source),
          further_setting("embed.model", declaration.embed_model.empty()
                                             ? declaration.recorded_model
                                             : declaration.embed_model),
          declaration.is_given ? ", `embed.given`: true" : "");
    default: return "ON (" + properties + ")";
  }
}

}  // namespace

std::string_view shown_type(const schema::NamedDeclaration& declaration) {
  constexpr std::array<std::string_view, 11> kOfNodes = {"UNIQUENESS",
                                                         "NODE_KEY",
                                                         "NODE_PROPERTY_EXISTENCE",
                                                         "NODE_PROPERTY_TYPE",
                                                         "NODE_PROPERTY_MERGE",
                                                         "RANGE",
                                                         "TEXT",
                                                         "POINT",
                                                         "LOOKUP",
                                                         "FULLTEXT",
                                                         "VECTOR"};
  constexpr std::array<std::string_view, 5> kOfEdges = {
      "RELATIONSHIP_UNIQUENESS", "RELATIONSHIP_KEY", "RELATIONSHIP_PROPERTY_EXISTENCE",
      "RELATIONSHIP_PROPERTY_TYPE", "RELATIONSHIP_PROPERTY_MERGE"};
  const auto kind = static_cast<std::size_t>(declaration.kind);
  return declaration.is_edge && declaration.is_constraint() ? kOfEdges[kind] : kOfNodes[kind];
}

std::string_view similarity_name(schema::Metric metric) {
  return metric == schema::Metric::cosine ? "COSINE" : "EUCLIDEAN";
}

std::string create_statement(const schema::NamedDeclaration& declaration) {
  const std::string labels =
      declaration.labels.empty() ? "" : ":" + in_backticks(declaration.labels, "", "|");
  return fmt::format(
      "CREATE {} {} FOR {} {}",
      declaration.is_constraint() ? "CONSTRAINT" : fmt::format("{} INDEX", shown_type(declaration)),
      in_backticks({&declaration.name, 1}),
      declaration.is_edge ? "()-[r" + labels + "]-()" : "(n" + labels + ")",
      statement_end(declaration));
}

std::optional<std::vector<schema::ValueType>> constraint_types(const functions::ValueType& type) {
  std::vector<schema::ValueType> out;
  if (add_constraint_types(type.types, false, out) != functions::type_set(datum::Type::null))
    return std::nullopt;
  for (const functions::ValueType& element : type.lists) {
    const std::size_t count = out.size();
    if (!element.lists.empty() || add_constraint_types(element.types, true, out) != 0 ||
        out.size() != count + 1)
      return std::nullopt;
  }
  if (out.empty()) return std::nullopt;
  std::ranges::sort(out);
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

std::string constraint_types_text(std::span<const schema::ValueType> types) {
  std::string out;
  for (const schema::ValueType& type : types) {
    const std::string_view name = kConstraintTypes[static_cast<std::size_t>(type.kind)].second;
    if (!out.empty()) out += " | ";
    out += type.is_list ? fmt::format("LIST<{} NOT NULL>", name) : std::string(name);
  }
  return out;
}

}  // namespace braid::cypher
