// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/shell/names.h"

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "storage/schema/catalog.h"

namespace braid::cli {
namespace {

constexpr std::string_view kGqCompletions[] = {
    "and",     "as",       "asc",    "avg",     "branch",      "contains", "count",  "delete",
    "desc",    "distinct", "exists", "explain", "insert",      "is",       "limit",  "match",
    "max",     "min",      "not",    "null",    "offset",      "optional", "or",     "order",
    "profile", "query",    "return", "set",     "starts_with", "sum",      "update", "where"};

constexpr std::string_view kCypherCompletions[] = {
    "CALL",     "CASE",     "CONTAINS", "CREATE",  "DELETE",  "DESC",   "DETACH",
    "DISTINCT", "ENDS",     "EXISTS",   "EXPLAIN", "FOREACH", "LIMIT",  "MATCH",
    "MERGE",    "OPTIONAL", "ORDER",    "PROFILE", "REMOVE",  "RETURN", "SET",
    "SKIP",     "STARTS",   "UNION",    "UNWIND",  "WHERE",   "WITH",   "YIELD"};

Result<GraphNames> sampled_names(const BranchReader& branch) {
  GraphNames names;
  const auto add = [](std::set<std::string>& set, const Value& list) {
    for (const Value& name : *list.as<Value::List>()) set.insert(*name.as<std::string>());
  };
  for (const bool is_edge : {false, true}) {
    const std::string text =
        fmt::format("MATCH {} WITH x LIMIT 100000 RETURN DISTINCT {}, keys(x)",
                    is_edge ? "()-[x]->()" : "(x)", is_edge ? "[type(x)]" : "labels(x)");
    BRAID_ASSIGN(const QueryResult found, branch.run_cypher(text, {}));
    for (const std::vector<Value>& row : found.rows) {
      add(is_edge ? names.edge_types : names.node_types, row[0]);
      add(names.properties, row[1]);
    }
  }
  return names;
}

Result<QueryResult> describe_schemaless(const BranchReader& branch, const std::string& type) {
  if (type.empty()) {
    return branch.run_cypher(
        "CALL db.labels() YIELD label RETURN 'node' AS kind, label AS name UNION "
        "CALL db.relationshipTypes() YIELD relationshipType "
        "RETURN 'edge' AS kind, relationshipType AS name",
        {});
  }
  return branch.run_cypher(
      "MATCH (x) WHERE $t IN labels(x) UNWIND keys(x) AS property RETURN property "
      "UNION MATCH ()-[x]->() WHERE type(x) = $t UNWIND keys(x) AS property "
      "RETURN property",
      {{"t", type}});
}

QueryResult list_types(const schema::Schema& schema) {
  QueryResult list{{"kind", "name", "from", "to"}, {}};
  for (const schema::NodeType& type : schema.node_types())
    list.rows.push_back({"node", type.name, "", ""});
  for (const schema::EdgeType& type : schema.edge_types()) {
    list.rows.push_back(
        {"edge", type.name, schema.from_type(type).name, schema.to_type(type).name});
  }
  return list;
}

}  // namespace

Result<GraphNames> completion_names(const BranchReader& branch) {
  BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(branch.schema));
  if (catalog.schema().is_schemaless()) return sampled_names(branch);
  GraphNames names;
  const auto add = [&names](std::set<std::string>& types, const schema::RecordType& type) {
    types.insert(type.name);
    for (const schema::Property& property : type.properties) names.properties.insert(property.name);
  };
  for (const schema::NodeType& type : catalog.schema().node_types()) {
    add(names.node_types, type);
    names.node_types.insert(type.interfaces.begin(), type.interfaces.end());
  }
  for (const schema::EdgeType& type : catalog.schema().edge_types()) add(names.edge_types, type);
  return names;
}

std::vector<std::string> complete_word(std::string_view word, const GraphNames& names,
                                       Language language) {
  const std::size_t mark = word.find_last_of(".:");
  const std::string qualifier(word.substr(0, mark == std::string_view::npos ? 0 : mark + 1));
  word.remove_prefix(qualifier.size());
  std::set<std::string> found;
  const auto offer = [&](std::string_view name) {
    if (name.starts_with(word)) found.insert(qualifier + std::string(name));
  };
  if (!qualifier.ends_with('.')) {
    for (const std::string& name : names.node_types) offer(name);
    for (const std::string& name : names.edge_types) offer(name);
  }
  if (!qualifier.ends_with(':')) {
    for (const std::string& name : names.properties) offer(name);
  }
  if (qualifier.empty() && language == Language::kGq) {
    for (const std::string_view keyword : kGqCompletions) offer(keyword);
    for (const std::string& name : names.edge_types)
      offer(base::lower_case(name.substr(0, 1)) + name.substr(1));  // worksAt
  } else if (qualifier.empty()) {
    for (const std::string_view keyword : kCypherCompletions) {
      offer(keyword);
      if (!word.empty()) offer(base::lower_case(keyword));
    }
  }
  return {found.begin(), found.end()};
}

Result<QueryResult> describe_types(const BranchReader& branch, const std::string& type) {
  BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(branch.schema));
  const schema::Schema& schema = catalog.schema();
  if (schema.is_schemaless()) return describe_schemaless(branch, type);
  if (type.empty()) return list_types(schema);
  const schema::RecordType* found = schema.node_type(type);
  if (found == nullptr) found = schema.edge_type_folded(type);
  if (found == nullptr) {
    return Error(ErrorCode::not_found, "the schema has no such type")
        .with("type", type)
        .with("remedy", "enter .describe to list the types");
  }
  QueryResult list{{"property", "type", "key"}, {}};
  for (std::size_t i = 0; i < found->properties.size(); ++i) {
    const schema::Property& property = found->properties[i];
    list.rows.push_back({property.name, to_string(property.type), found->is_key_member(i)});
  }
  return list;
}

}  // namespace braid::cli
