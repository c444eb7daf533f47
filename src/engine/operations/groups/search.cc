// SPDX-License-Identifier: Apache-2.0
// Operations: search, count.
#include "engine/operations/groups/search.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "braid/query_warnings.h"
#include "engine/core/access/snapshot_schema.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::ops::search_group {
namespace {

std::string check_limit(std::string_view value) {
  const std::uint64_t limit = count_of(value).value_or(0);
  return limit >= 1 && limit <= kSearchLimitMax ? "" : "specify a number from 1 to 10000";
}

template <class T>
std::string check_json(std::string_view text) {
  const Result<Value> value = json::parse(text);
  if (value && value->is<T>()) return {};
  return std::is_same_v<T, Value::List> ? "specify a JSON array" : "specify a JSON object";
}

constexpr std::string_view kModes[] = {"any", "all", "phrase", "prefix", "fuzzy"};
constexpr std::string_view kDistances[] = {"l2", "cosine", "dot"};
constexpr FieldType kText = FieldType::kText;
constexpr FieldType kInteger = FieldType::kInteger;
constexpr Field kSearchFields[] = {
    {.name = "type", .help = "The node type or label", .is_required = true, .is_positional = true},
    {"text_property", kText, "NAME", "The String property to rank with BM25"},
    {"text", kText, "TEXT", "The words to find; embedded if <vector> is absent"_refs, {}, nullptr},
    {"vector_property", kText, "NAME", "The Vector property; with both, the search is hybrid"},
    {"vector", FieldType::kJson, "JSON", "The query vector", {}, check_json<Value::List>},
    {"limit", kInteger, "N", "The number of nodes", "10", check_limit},
    {"where",
     FieldType::kJson,
     "JSON",
     "Rank only nodes whose properties have these values",
     {},
     check_json<Value::Object>},
    {.name = "properties",
     .placeholder = "NAME",
     .help = "Return only this property; repeatable",
     .repeats = true},
    {.name = "mode", .placeholder = "MODE", .help = "How words match", .choices = kModes},
    {"edits", kInteger, "N", "The edit distance of the fuzzy mode", {}, check_number},
    {.name = "distance",
     .placeholder = "NAME",
     .help = "How vectors are compared",
     .choices = kDistances},
    {"k", kInteger, "N", "The constant of rank fusion", {}, check_number},
    {"candidates",
     kInteger,
     "N",
     "The nearest nodes that rank fusion considers",
     {},
     check_number}};

Value::Object json_fields(const Arguments& arguments) {
  Value::Object given;
  for (const Field& field : kSearchFields) {
    if (!arguments.has(field)) continue;
    const std::vector<std::string> words = arguments.texts(field);
    Value value = field.repeats ? Value(Value::List(words.begin(), words.end())) : words.back();
    if (const Value* const typed = arguments.value(field)) {
      value = *typed;
    } else if (const auto number = arguments.number(field); number && field.type == kInteger) {
      value = static_cast<std::int64_t>(std::min<std::uint64_t>(*number, INT64_MAX));
    } else if (field.type == FieldType::kJson) {
      if (Result<Value> parsed = json::parse(words.back())) value = *std::move(parsed);
    }
    json::set(given, field.name, std::move(value));
  }
  return given;
}

std::string check_options(const Arguments& arguments) {
  const Status checked = check_search(json_fields(arguments), &arguments.operation());
  return checked ? "" : checked.error().message();
}

Status run_search(Call& call) {
  const Statement statement = search_statement(json_fields(call.arguments()));
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  QueryOptions options;
  options.language = Language::kCypher;
  options.exact_search = call.arguments().has(kExact);
  options.cancellation = call.arguments().cancellation;
  const Result<QueryResult> rows = snapshot.query(statement.text, statement.parameters, options);
  if (!rows) return without_position(rows.error());
  for (const std::string& warning :
       query_warnings(snapshot, statement.text, statement.parameters, options.language))
    call.note(printable(warning));
  return call.reply_rows(*rows);
}

/// Statements that return numbers of rows with their type names.
std::vector<std::string> counting_statements(const schema::Schema& types, bool of_edges) {
  if (types.is_schemaless()) {
    return {of_edges ? "MATCH ()-[r]->() RETURN count(*), type(r) AS name ORDER BY name"
                     : "MATCH (n) UNWIND labels(n) AS name RETURN count(*), name ORDER BY name"};
  }
  std::vector<std::string> out;
  const auto add = [&](const std::string& pattern, const std::string& name) {
    out.push_back(
        fmt::format("MATCH {} WITH count(*) AS n RETURN n, {}", pattern, json::to_text(name)));
  };
  if (of_edges) {
    for (const auto& type : types.edge_types())
      add("()-[:" + base::in_backticks(type.name) + "]->()", type.name);
  } else {
    for (const auto& type : types.node_types())
      add("(:" + base::in_backticks(type.name) + ")", type.name);
  }
  // An edge type may have several tables.
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

Status run_count(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  BRAID_ASSIGN(const std::vector<RowCount> counts, count_rows(snapshot));
  QueryResult rows{{"kind", "type", "count"}, {}};
  for (const auto& [kind, type, count] : counts) rows.rows.push_back({kind, type, count});
  return call.reply_rows(rows);
}

}  // namespace

Status check_search(const Value::Object& given, const Operation* command) {
  const auto has = [&](std::string_view name) { return json::find(given, name) != nullptr; };
  const auto spelled = [&](std::string_view name) {
    return command == nullptr ? fmt::format("\"{}\"", name) : command->named(name).reference();
  };
  const auto refuse = [&](const char* field, std::string_view problem) {
    return Error(ErrorCode::bad_request, fmt::format("{} {}", spelled(field), problem))
        .with("field", field);
  };
  const std::string text = spelled("text_property");
  const std::string vector = spelled("vector_property");
  if (!has("text_property") && !has("vector_property"))
    return refuse("text_property", "or " + vector + " must name the property to search");
  if (!has("vector_property") && has("vector")) return refuse("vector", "needs " + vector);
  if (!has("text_property") && has("vector") && has("text"))
    return refuse("text", fmt::format("needs {} when {} is given", text, spelled("vector")));
  if (has("text_property") && !has("text")) return refuse("text", "is required with " + text);
  if (!has("text") && !has("vector"))
    return refuse("vector", "or " + spelled("text") + " is required");
  if (has("where") && !json::find(given, "where")->is<Value::Object>())
    return refuse("where", "must be an object");
  return Unit{};
}

Statement search_statement(const Value::Object& given) {
  Statement out;
  const auto bind = [&](const Value& value) {
    const std::string name = fmt::format("p{}", out.parameters.size());
    out.parameters.emplace(name, value);
    return '$' + name;
  };
  const auto find = [&](std::string_view name) { return json::find(given, name); };
  std::string options =
      "limit: " + bind(find("limit") == nullptr ? Value(std::int64_t{10}) : *find("limit"));
  for (const char* name : {"mode", "edits", "distance", "k", "candidates"}) {
    if (find(name) != nullptr) options += fmt::format(", {}: {}", name, bind(*find(name)));
  }
  const auto& wanted = json::member<Value::Object>(given, "where");
  std::vector<std::string> conditions;
  for (std::size_t i = 0; i < wanted.names.size(); ++i) {
    const Value& value = wanted.values[i];
    conditions.push_back("n." + base::in_backticks(wanted.names[i]) +
                         (value.is_null() ? " IS NULL" : " = " + bind(value)));
  }
  const auto& type = json::member<std::string>(given, "type");
  if (!conditions.empty()) {
    out.text = fmt::format("MATCH (n:{}) WHERE {} WITH collect(n) AS eligible ",
                           base::in_backticks(type), fmt::join(conditions, " AND "));
    options += ", among: eligible";
  }
  const Value* const text = find("text_property");
  const Value* const vector = find("vector_property");
  std::string arguments = json::to_text(type);
  if (text != nullptr) arguments += ", " + json::to_text(*text) + ", " + bind(*find("text"));
  if (vector != nullptr) {
    arguments += ", " + json::to_text(*vector) + ", " +
                 bind(*find(find("vector") != nullptr ? "vector" : "text"));
  }
  std::vector<std::string> members;
  for (const Value& name : json::member<Value::List>(given, "properties"))
    members.push_back(fmt::format("{0}: node.{0}", base::in_backticks(*name.as<std::string>())));
  const char* const with_text = vector == nullptr ? "text" : "hybrid";
  out.text +=
      fmt::format("CALL search.{0}({1}, {{{2}}}) YIELD node, {3} RETURN {4} AS node, {3}",
                  text == nullptr ? "vector" : with_text, arguments, options,
                  text == nullptr ? "distance" : "score",
                  members.empty() ? "node" : fmt::format("{{{}}}", fmt::join(members, ", ")));
  return out;
}

Status without_position(const Status& outcome) {
  if (outcome) return outcome;
  return base::without_span(outcome.error());
}

Result<std::vector<RowCount>> count_rows(const Snapshot& snapshot) {
  QueryOptions options;
  options.language = Language::kCypher;
  std::vector<RowCount> counts;
  for (const bool is_edge : {false, true}) {
    for (const std::string& text :
         counting_statements(engine::snapshot_schema(snapshot), is_edge)) {
      BRAID_ASSIGN(const QueryResult found, snapshot.query(text, {}, options));
      for (const std::vector<Value>& row : found.rows)
        counts.push_back({is_edge ? "edge" : "node", *row[1].as<std::string>(), row[0]});
    }
  }
  return counts;
}

void declare(Operations& table) {
  table.push_back(
      {.name = "search",
       .summary = "Find nodes by text, by vector or by both",
       .examples = {"braid search shop.braid Product --text-property name --text lamp",
                    "braid search shop.braid Product --vector-property look --vector '[1,0]'"},
       .fields = fields(kGraph, kSearchFields, kExact, kReadFields, kRowFields),
       .access = reads_graph(),
       .check = check_options,
       .run = run_search,
       .not_in = {.cypher = "Cypher has the search procedures"}});
  table.push_back({.name = "count",
                   .summary = "Count the rows of each type",
                   .examples = {"braid count shop.braid"},
                   .fields = fields(kGraph, kReadFields, kRowFields),
                   .access = reads_graph(),
                   .run = run_count});
}

}  // namespace braid::ops::search_group
