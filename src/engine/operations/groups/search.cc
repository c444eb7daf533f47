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
#include "engine/operations/groups/search_properties.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "engine/operations/vector_fields.h"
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
    {"text_property", kText, "NAME", kTextPropertyHelp},
    {"text", kText, "TEXT", kSearchTextHelp, {}, nullptr},
    {"vector_property", kText, "NAME", kVectorPropertyHelp},
    {"vector", FieldType::kJson, "JSON", kSearchVectorHelp, {}, check_json<Value::List>},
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
    {"width", kInteger, "N", kSearchWidthHelp, {}, check_number},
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

base::MarkedText check_options(const Arguments& arguments) {
  const Status checked = check_search(json_fields(arguments), &arguments.operation());
  return checked ? "" : checked.error().message();
}

Status run_search(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  QueryOptions options;
  options.language = Language::kCypher;
  options.exact_search = call.arguments().has(kExact);
  options.partial_search = call.arguments().has(kPartial);
  options.cancellation = call.arguments().cancellation;
  BRAID_ASSIGN(const Statement statement, search_statement(snapshot, json_fields(call.arguments()),
                                                           options, &call.arguments().operation()));
  const Result<QueryResult> rows = snapshot.query(statement.text, statement.parameters, options);
  if (!rows) return without_position(rows.error());
  for (const Warning& warning :
       query_warnings(snapshot, statement.text, statement.parameters, options.language))
    call.warn(warning);
  for (const Warning& warning : rows->warnings) call.warn(warning);
  return call.reply_rows(*rows);
}

/// The labels or edge types of a schemaless graph, or the types of a schema.
Result<std::vector<std::string>> counted_names(const Snapshot& snapshot, bool of_edges,
                                               const QueryOptions& options) {
  const schema::Schema& types = engine::snapshot_schema(snapshot);
  std::vector<std::string> names;
  if (types.is_schemaless()) {
    const char* const text = of_edges ? "CALL db.relationshipTypes()" : "CALL db.labels()";
    BRAID_ASSIGN(const QueryResult found, snapshot.query(text, {}, options));
    for (const std::vector<Value>& row : found.rows) names.push_back(*row[0].as<std::string>());
    std::ranges::sort(names);
  } else if (of_edges) {
    for (const auto& type : types.edge_types()) names.push_back(type.name);
  } else {
    for (const auto& type : types.node_types()) names.push_back(type.name);
  }
  // An edge type may have several tables.
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

/// Statements that return numbers of rows with their type names.
std::vector<std::string> counting_statements(const std::vector<std::string>& names,
                                             bool is_schemaless, bool of_edges) {
  // For more names, one pass over all rows is quicker.
  constexpr std::size_t kSinglyCountedMax = 64;
  if (is_schemaless && names.size() > kSinglyCountedMax) {
    return {of_edges ? "MATCH ()-[r]->() RETURN count(*), type(r) AS name ORDER BY name"
                     : "MATCH (n) UNWIND labels(n) AS name RETURN count(*), name ORDER BY name"};
  }
  std::vector<std::string> out;
  for (const std::string& name : names) {
    const std::string label = base::in_backticks(name);
    out.push_back(fmt::format("MATCH {} WITH count(*) AS n RETURN n, {}",
                              of_edges ? "()-[:" + label + "]->()" : "(:" + label + ")",
                              json::to_text(name)));
  }
  return out;
}

Status run_count(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  BRAID_ASSIGN(const std::vector<RowCount> counts, count_rows(snapshot));
  QueryResult rows{{"kind", "type", "count"}, {}};
  for (const auto& [kind, type, count] : counts) rows.rows.push_back({kind, type, count});
  return call.reply_rows(rows);
}

/// The fields of one request.
struct SearchRequest {
  const Value::Object& given;
  const Operation* command = nullptr;

  const Value* find(std::string_view name) const { return json::find(given, name); }
  bool has(std::string_view name) const { return find(name) != nullptr; }
  const std::string& text(std::string_view name) const {
    return json::member<std::string>(given, name);
  }
  /// Whether it leaves the choice between a text search and a hybrid one to Braid.
  bool is_question() const {
    return !has("text_property") && !has("vector_property") && !has("vector");
  }
  std::string spelled(std::string_view name) const {
    return command == nullptr ? fmt::format("\"{}\"", name) : command->named(name).reference();
  }
  Error refuse(const char* field, std::string_view problem) const {
    return Error(ErrorCode::bad_request, fmt::format("{} {}", spelled(field), problem))
        .with("field", field);
  }
};

using PropertyNames = SearchProperties::Names;

// Both return no name if the search does not use that kind. If no node has the label, they return
// an empty name: the statement then reports an unknown type, or finds nothing.
Result<PropertyNames> text_properties_of(const SearchRequest& request,
                                         const SearchProperties& properties) {
  constexpr std::size_t kTextPropertiesMax = 64;
  if (request.has("text_property")) return PropertyNames{request.text("text_property")};
  if (!request.has("text") || (request.has("vector_property") && !request.has("vector")))
    return PropertyNames();
  BRAID_ASSIGN(PropertyNames names, properties.texts());
  const std::string label = base::in_backticks(request.text("type"));
  if (names.size() > kTextPropertiesMax) {
    return request.refuse("text_property", fmt::format("is required, because {} has {} properties",
                                                       label, names.size()));
  }
  if (!names.empty()) return names;
  BRAID_ASSIGN(const bool has_label, properties.has_label());
  if (!has_label) return PropertyNames{""};
  return request.refuse("text", fmt::format("cannot be used: {} has no text property", label));
}

Result<PropertyNames> vector_properties_of(const SearchRequest& request,
                                           const SearchProperties& properties) {
  if (request.has("vector_property")) return PropertyNames{request.text("vector_property")};
  const std::string label = base::in_backticks(request.text("type"));
  PropertyNames names;
  if (request.is_question() && !request.has("mode")) names = properties.embeddings();
  if (request.has("vector")) {
    const std::size_t length = json::member<Value::List>(request.given, "vector").size();
    BRAID_ASSIGN(names, properties.vectors(length));
    if (names.empty()) {
      BRAID_ASSIGN(const bool has_label, properties.has_label());
      if (!has_label) return PropertyNames{""};
      return request.refuse("vector",
                            fmt::format("cannot be used: {} has no list of numbers", label));
    }
  }
  if (names.size() <= 1) return names;
  std::ranges::transform(names, names.begin(), base::in_backticks);
  return request.refuse("vector_property",
                        fmt::format("is required, because {} has several vectors: {}", label,
                                    fmt::join(names, ", ")));
}

std::string bind_value(const Value& value, Statement& statement) {
  const std::string name = fmt::format("p{}", statement.parameters.size());
  statement.parameters.emplace(name, value);
  return '$' + name;
}

/// Returns the members of the procedure's options. Starts the statement with its filter.
std::string bind_search_options(const SearchRequest& request, bool has_vector, Statement& out) {
  std::string options =
      "limit: " +
      bind_value(request.has("limit") ? *request.find("limit") : Value(std::int64_t{10}), out);
  for (const std::string_view name : {"mode", "edits", "distance", "width", "k", "candidates"}) {
    const bool is_unused =
        request.is_question() && !has_vector && name != "mode" && name != "edits";
    if (request.has(name) && !is_unused)
      options += fmt::format(", {}: {}", name, bind_value(*request.find(name), out));
  }
  const auto& wanted = json::member<Value::Object>(request.given, "where");
  std::vector<std::string> conditions;
  for (std::size_t i = 0; i < wanted.names.size(); ++i) {
    const Value& value = wanted.values[i];
    conditions.push_back("n." + base::in_backticks(wanted.names[i]) +
                         (value.is_null() ? " IS NULL" : " = " + bind_value(value, out)));
  }
  if (conditions.empty()) return options;
  out.text = fmt::format("MATCH (n:{}) WHERE {} WITH collect(n) AS eligible ",
                         base::in_backticks(request.text("type")), fmt::join(conditions, " AND "));
  return options + ", among: eligible";
}

}  // namespace

Status check_search(const Value::Object& given, const Operation* command) {
  const SearchRequest request{given, command};
  if (request.has("text_property") && !request.has("text"))
    return request.refuse("text", "is required with " + request.spelled("text_property"));
  if (!request.has("text") && !request.has("vector"))
    return request.refuse("vector", "or " + request.spelled("text") + " is required");
  if (request.has("where") && !request.find("where")->is<Value::Object>())
    return request.refuse("where", "must be an object");
  if (request.has("width") && request.has("text_property") && !request.has("vector") &&
      !request.has("vector_property"))
    return request.refuse("width", "applies only to a search by vector");
  return Unit{};
}

Result<Statement> search_statement(const Snapshot& snapshot, const Value::Object& given,
                                   const QueryOptions& options, const Operation* command) {
  const SearchRequest request{given, command};
  const SearchProperties properties(snapshot, request.text("type"), options);
  BRAID_ASSIGN(PropertyNames texts, text_properties_of(request, properties));
  BRAID_ASSIGN(const PropertyNames vectors, vector_properties_of(request, properties));
  Statement out;
  const std::string settings = bind_search_options(request, !vectors.empty(), out);
  std::string arguments = json::to_text(request.text("type"));
  for (std::string& name : texts) name = json::to_text(name);
  if (!texts.empty()) {
    arguments +=
        fmt::format(", [{}], {}", fmt::join(texts, ", "), bind_value(*request.find("text"), out));
  }
  if (!vectors.empty()) {
    arguments += ", " + json::to_text(vectors[0]) + ", " +
                 bind_value(*request.find(request.has("vector") ? "vector" : "text"), out);
  }
  std::vector<std::string> members;
  for (const Value& name : json::member<Value::List>(given, "properties"))
    members.push_back(fmt::format("{0}: node.{0}", base::in_backticks(*name.as<std::string>())));
  const char* const with_text = vectors.empty() ? "text" : "hybrid";
  out.text +=
      fmt::format("CALL search.{0}({1}, {{{2}}}) YIELD node, {3} RETURN {4} AS node, {3}",
                  texts.empty() ? "vector" : with_text, arguments, settings,
                  texts.empty() ? "distance" : "score",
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
    BRAID_ASSIGN(const auto names, counted_names(snapshot, is_edge, options));
    for (const std::string& text :
         counting_statements(names, engine::snapshot_schema(snapshot).is_schemaless(), is_edge)) {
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
       .examples = {"braid search shop.braid Product --text 'a lamp for reading'",
                    "braid search shop.braid Product --vector '[1,0]'"},
       .fields = fields(kGraph, kSearchFields, kExact, kPartial, kReadFields, kRowFields),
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
