// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/tools.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "engine/api/fields.h"
#include "engine/api/query_response.h"
#include "engine/api/shape.h"
#include "engine/api/typed_json.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/vectors.h"
#include "formats/json/json.h"
#include "server/pipeline/openapi.h"
#include "server/routes/mcp/branch_access.h"
#include "server/routes/mcp/large_integers.h"
#include "server/routes/mcp/wording.h"
#include "server/routes/routes.h"

namespace braid::routes::mcp {
namespace {

using json::member;
using json::object;

/// Generous, because the write is already committed when its result is refused.
constexpr std::size_t kWriteResultBytesMax = std::size_t{16} << 20U;
/// Of a list before a page is cut from it.
constexpr std::size_t kListBytesMax = std::size_t{128} << 20U;
/// Fields of routes that are of no use to an agent.
constexpr std::string_view kUnlistedFields[] = {"as",  "format",   "json_safe_integers",
                                                "raw", "settings", "typed_values"};
/// The short set also accepts these, but does not list them.
constexpr std::string_view kTuningFields[] = {
    "profile",    "exact",     "safe_integers", "max_rows", "timeout_ms",   "max_memory_bytes",
    "exact_type", "endpoints", "fence",         "partial",  "given_vectors"};
/// The arguments of a write that travel as headers.
constexpr std::pair<std::string_view, const char*> kHeaderArguments[] = {
    {"idempotency_key", "idempotency-key"},
    {"if_graph_commit", "braid-if-commit"},
    {"purpose", "braid-purpose"}};

bool has_field(const shape::Fields& fields, std::string_view name) {
  return api::find_field(fields, name) != nullptr;
}

void add_field(shape::Fields& fields, Field field) {
  if (!has_field(fields, field.name)) fields.push_back(std::move(field));
}

Field key_field() {
  return shape::text("idempotency_key",
                     "Any unique text. Repeating the call with it returns the first result and "
                     "does not write again");
}

Field purpose_field() { return {"purpose", Field::Type::kString, ops::kPurpose.help}; }

Field head_field() {
  return shape::text("if_graph_commit",
                     "Write only if the branch is still at this graph_commit_id");
}

Value tool_entry(std::string name, std::string description, const shape::Fields& fields,
                 Effect effect) {
  const auto hints = object({{"readOnlyHint", effect == Effect::kReads},
                             {"destructiveHint", effect == Effect::kModifies},
                             {"idempotentHint", effect == Effect::kReads},
                             {"openWorldHint", false}});
  Value::Object schema = server::object_schema(fields);
  // Some model providers refuse a schema without properties.
  if (fields.empty()) schema = object({{"type", "object"}, {"properties", Value::Object()}});
  return object({{"name", std::move(name)},
                 {"description", std::move(description)},
                 {"inputSchema", std::move(schema)},
                 {"annotations", hints}});
}

shape::Fields parameter_fields(const cluster::StoredQuery& query) {
  using columnar::ScalarKind;
  shape::Fields fields;
  for (const auto& [name, type] : query.parameters) {
    Field field{name,
                Field::Type::kString,
                columnar::to_string(type),
                !type.nullable,
                type.shape == columnar::Shape::list || type.shape == columnar::Shape::vector,
                type.enum_values};
    if (is_numeric(type.kind))
      field.type = is_integer(type.kind) ? Field::Type::kInteger : Field::Type::kNumber;
    if (type.kind == ScalarKind::boolean) field.type = Field::Type::kBoolean;
    if (type.kind == ScalarKind::json) field.type = Field::Type::kAny;
    if (type.kind == ScalarKind::date || type.kind == ScalarKind::date_time)
      field.help += " in ISO 8601";
    fields.push_back(std::move(field));
  }
  return fields;
}

shape::Fields stored_options(const cluster::StoredQuery& query) {
  if (!query.is_mutation) return {shape::branch(), shape::snapshot(), api::vectors_field()};
  return {shape::branch(), key_field(), head_field(), purpose_field(), api::vectors_field()};
}

shape::Fields for_short_set(shape::Fields fields) {
  std::erase_if(
      fields, [](const Field& field) { return std::ranges::count(kTuningFields, field.name) > 0; });
  for (Field& field : fields) {
    if (field.name == ops::kVectors.name) field.help = "If true, also return vectors";
  }
  return fields;
}

/// Whether a result, or one of its changes, names omitted vectors.
bool lacks_vectors(const Value::Object& body) {
  if (json::find(body, ops::kOmittedVectors) != nullptr) return true;
  for (const char* const list : {"blocks", "changes"}) {
    for (const Value& entry : member<Value::List>(body, list)) {
      if (entry.is<Value::Object>() && lacks_vectors(*entry.as<Value::Object>())) return true;
    }
  }
  return false;
}

/// Whether a query has asked for nothing but vectors.
bool has_only_empty_rows(const Value::Object& body) {
  const auto& rows = member<Value::List>(body, "rows");
  return !rows.empty() && std::ranges::count(rows, Value(Value::Object())) == std::ssize(rows);
}

Value describe_stored(const std::string& name, const cluster::StoredQuery& query, bool is_short) {
  shape::Fields fields = parameter_fields(query);
  const shape::Fields options = stored_options(query);
  for (Field& option : is_short ? for_short_set(options) : shape::Fields(options))
    add_field(fields, std::move(option));
  std::string description = member<std::string>(query.description, "description");
  if (description.empty())
    description =
        fmt::format("Run the stored {} {}.", query.is_mutation ? "mutation" : "query", query.name);
  if (const auto& instruction = member<std::string>(query.description, "instruction");
      !instruction.empty())
    description += "\n" + instruction;
  return tool_entry(name, std::move(description), fields,
                    query.is_mutation ? Effect::kModifies : Effect::kReads);
}

Value tool_result(Answer answer, const Vocabulary& words) {
  const bool is_error = answer.status >= 400;
  Value body = is_error ? object({{"status", answer.status}, {"error", answer.body}})
                        : std::move(answer.body);
  body = with_marked_integers(body);
  std::string printed = json::to_exact_text(body);
  if (printed.find(api::own_marker()) != std::string::npos) {
    body = reworded(body, words);
    printed = json::to_exact_text(body);
  }
  const Value text = object({{"type", "text"}, {"text", std::move(printed)}});
  return object(
      {{"content", Value::List(1, text)}, {"structuredContent", body}, {"isError", is_error}});
}

/// Model providers accept at most 64 letters, digits, '_' and '-'. A checksum keeps changed names
/// distinct.
std::string portable_name(const std::string& name) {
  std::string out = name;
  std::replace_if(
      out.begin(), out.end(),
      [](unsigned char c) { return c >= 0x80 || (std::isalnum(c) == 0 && c != '-'); }, '_');
  return out == name && out.size() <= 64 ? out
                                         : fmt::format("{:.55}_{:08x}", out, base::crc32c(name));
}

bool takes_graph(const server::Route& route) { return route.path.starts_with("/graphs/{graph}"); }
bool runs_statements(const BuiltInTool& tool) {
  return tool.name == "query" || tool.name == "mutate";
}

/// Refuses an argument that the tool lacks. Its route checks the values.
Status check_names(const BuiltInTool& tool, const shape::Fields& fields,
                   const Value::Object& arguments) {
  for (std::size_t i = 0; i < arguments.names.size(); ++i) {
    const std::string& name = arguments.names[i];
    // A write that is safe to repeat ignores a key.
    if (has_field(fields, name) || arguments.values[i].is_null() ||
        (tool.writes() && name == ops::kKey.name))
      continue;
    return api::unknown_field(fields, "", name);
  }
  return Unit{};
}

/// Null means that an argument is absent, except as the only choice for a conflict.
bool keeps_null(std::string_view route, const std::string& name, const Value::Object& arguments) {
  return route == "command_branch_resolve" && name == "value" && !member<bool>(arguments, "ours") &&
         !member<bool>(arguments, "theirs");
}

}  // namespace

std::string stored_tool_name(const std::string& query) {
  const bool collides = find_tool(query) != nullptr || query.starts_with("stored_");
  return portable_name(collides ? "stored_" + query : query);
}

Tools::Tools(server::Call& call)
    : call_(call),
      is_read_only_(call.flag("read_only")),
      only_proposes_(call.text("tools") == kProposeTools),
      default_graph_(call.text("graph")) {
  const std::string& tenant = call.identity().tenant;
  if (default_graph_.empty()) {
    graphs_ = call.cluster().graphs();
    std::erase_if(graphs_, [&](const auto& graph) { return graph->tenant != tenant; });
    const auto statuses = call.cluster().statuses();
    // A graph that is unavailable still counts, so that calls never move to another graph.
    if (std::ranges::count(statuses, tenant, &cluster::GraphStatus::tenant) != 1) return;
  } else if (const auto graph = call.cluster().find(tenant, default_graph_)) {
    graphs_.push_back(*graph);
  }
  if (graphs_.size() == 1) default_graph_ = graphs_.front()->name;
}

std::vector<std::string> Tools::graphs() {
  std::vector<std::string> names;
  for (const auto& graph : graphs_) {
    if (may_use(call_, graph) || !branch_patterns(call_, graph).empty())
      names.push_back(graph->name);
  }
  return names;
}

const server::Route* Tools::route_of(const BuiltInTool& tool) const {
  for (const server::Route& route : call_.routes()) {
    if (route.name == tool.route) return &route;
  }
  return nullptr;
}

bool Tools::offers(const BuiltInTool& tool) const {
  return !only_proposes_ || (tool.proposes && (tool.name != "graphs" || default_graph_.empty()));
}

std::vector<Tools::StoredTool> Tools::stored_tools() {
  std::vector<StoredTool> tools;
  for (const auto& graph : graphs_) {
    const auto queries = graph->queries.get();
    if (queries->empty() || !is_allowed_on(call_, graph, {Action::kInvokeQuery})) continue;
    for (const auto& [name, query] : *queries) {
      tools.push_back({default_graph_.empty() ? portable_name(graph->name + "__" + name)
                                              : stored_tool_name(name),
                       graph.get(),
                       {queries, &query}});
    }
  }
  return tools;
}

shape::Fields Tools::fields_of(const BuiltInTool& tool, const server::Route& route) const {
  shape::Fields fields;
  if (takes_graph(route)) {
    fields.push_back(shape::text("graph", default_graph_.empty()
                                              ? "A graph_id from the tool `graphs`"
                                              : "Optional, because there is only one graph"));
    fields.back().is_required = default_graph_.empty();
  }
  if (tool.writes() && (!route.has_declared_result || has_field(route.request, ops::kKey.name)))
    fields.push_back(key_field());
  if (tool.name == "mutate") fields.push_back(head_field());
  for (Field field : route.request) {
    if (runs_statements(tool) && field.name == "query") field.is_required = false;
    const bool shows_types = field.name == api::kTypedValues &&
                             (tool.name == "branches_conflicts" || tool.name == "branches_resolve");
    if (shows_types || std::ranges::count(kUnlistedFields, field.name) == 0)
      add_field(fields, std::move(field));
  }
  if (tool.writes()) add_field(fields, purpose_field());
  if (!tool.list.empty()) add_page_fields(fields);
  return fields;
}

Value::List Tools::list() {
  Value::List out;
  for (const BuiltInTool& tool : built_in_tools()) {
    const server::Route* route = route_of(tool);
    if (route == nullptr || !offers(tool) || (is_read_only_ && tool.writes())) continue;
    shape::Fields fields = reworded_fields({tool.row, fields_of(tool, *route), only_proposes_});
    std::string_view guidance = tool.guidance;
    if (only_proposes_) {
      fields = for_short_set(std::move(fields));
      if (!default_graph_.empty())
        std::erase_if(fields, [](const Field& field) { return field.name == "graph"; });
      if (tool.name == "request_show") guidance = "Pages divide the comments.";
    }
    out.push_back(tool_entry(
        tool.name, fmt::format("{}.{}{}", route->summary, guidance.empty() ? "" : " ", guidance),
        fields, tool.effect));
  }
  for (const StoredTool& tool : stored_tools()) {
    if (!is_read_only_ || !tool.query->is_mutation)
      out.push_back(describe_stored(tool.name, *tool.query, only_proposes_));
  }
  return out;
}

Answer Tools::dispatch(std::string route, const Value::Object& arguments, bool writes,
                       std::size_t read_bytes_max) {
  if (writes && is_read_only_) return failure(403, "denied", "this MCP server is read-only");
  server::InnerRequest request{
      .route = std::move(route),
      .headers = {{api::kMarkerHeader, api::own_marker()}, {api::kMcpHeader, "true"}},
      .response_bytes_max = writes ? kWriteResultBytesMax : read_bytes_max};
  for (std::size_t i = 0; i < arguments.names.size(); ++i) {
    const std::string& name = arguments.names[i];
    const Value& value = arguments.values[i];
    if (value.is_null() && !keeps_null(request.route, name, arguments)) continue;
    const auto* const header = std::ranges::find_if(
        kHeaderArguments, [&](const auto& each) { return each.first == name; });
    if (!writes || header == std::end(kHeaderArguments)) {
      request.fields.names.push_back(name);
      request.fields.values.push_back(value);
    } else if (!value.is<std::string>()) {
      return failure(400, "bad_request", name + " must be a string");
    } else if (name != "purpose" || !value.as<std::string>()->empty()) {
      request.headers.emplace_back(header->second, *value.as<std::string>());
    }
  }
  const server::InnerResponse response = call_.dispatch(std::move(request));
  // Only a tool that is asked for a text format, or for extended JSON, answers with bytes.
  const bool is_text = response.value.is_null() || member<bool>(arguments, api::kTypedValues);
  const auto parsed = is_text ? json::parse(response.body) : response.value;
  Value::Object body = parsed && parsed->is<Value::Object>() ? *parsed->as<Value::Object>()
                                                             : object({{"text", response.body}});
  const auto& details = member<Value::Object>(body, "details");
  const bool is_too_large =
      response.status >= 400 && member<std::string>(details, "resource") == "response_bytes";
  if (is_too_large && !writes) return result_too_large();
  // GraphQL has a limit of its own, which applies before the commit.
  if (is_too_large && !member<bool>(arguments, "dry_run") &&
      member<std::string>(details, "limit") == std::to_string(kWriteResultBytesMax)) {
    return failure(ops::unprinted_commit(
        {}, Error(ErrorCode::resource_limit, member<std::string>(body, "error"))));
  }
  return {response.status, std::move(body)};
}

Answer Tools::read_access(const Value::Object& arguments) {
  Answer answer = dispatch("access", arguments, false);
  const auto& name = member<std::string>(arguments, "graph");
  const auto graph = call_.cluster().find(call_.identity().tenant, name);
  if (!graph || (answer.status >= 400 && answer.status != 403) ||
      json::find(arguments, "branch") != nullptr ||
      json::find(arguments, "target_branch") != nullptr)
    return answer;
  Value::List patterns = branch_patterns(call_, *graph);
  if (answer.status == 403) {
    if (patterns.empty() && !may_use(call_, *graph)) return answer;
    answer = {200, access_to_main(call_, *graph)};
  }
  Answer listed = dispatch("branches_list", object({{"graph", name}}), false, kListBytesMax);
  if (listed.status >= 400 && listed.status != 403) return listed;
  json::set(answer.body, "branch_patterns", std::move(patterns));
  json::set(answer.body, "branches",
            with_actions(call_, *graph, member<Value::List>(listed.body, "branches")));
  return answer;
}

Answer Tools::run_built_in(const BuiltInTool& tool, const server::Route& route,
                           Value::Object arguments) {
  if (takes_graph(route)) {
    const auto named = member<std::string>(arguments, "graph");
    if (json::find(arguments, "graph") == nullptr) {
      if (default_graph_.empty())
        return failure(400, "bad_request",
                       "the argument `graph` is required; the tool `graphs` lists them");
      json::set(arguments, "graph", default_graph_);
    } else if (call_.field("graph") != nullptr) {
      const auto found = call_.cluster().find(call_.identity().tenant, named);
      if (!found || (*found)->name != default_graph_)
        return failure(404, "not_found",
                       "this MCP server has only one graph; omit the argument `graph`");
    }
  }
  // A resource endpoint checks the names itself, and also accepts its unlisted fields.
  if (route.has_declared_result || !takes_graph(route)) {
    if (const Status valid = check_names(tool, fields_of(tool, route), arguments); !valid)
      return failure(valid.error());
  }
  if (runs_statements(tool) && json::find(arguments, "query") == nullptr &&
      json::find(arguments, "name") != nullptr) {
    json::set(arguments, "expect_mutation", tool.writes());
    return dispatch("queries_invoke", arguments, tool.writes());
  }
  const auto fetch = [&](const Value::Object& fields) {
    if (tool.name == "access") return read_access(fields);
    Answer answer = dispatch(route.name, fields, false, kListBytesMax);
    if (answer.status < 400 && (tool.name == "request_show" || tool.name == "request_check"))
      abridge_request(tool, answer.body);
    return answer;
  };
  if (tool.name == "request_check") return fetch(arguments);
  if (!tool.list.empty() && json::find(arguments, "format") == nullptr)
    return read_page(tool, std::move(arguments), fetch);
  if (tool.name != "graphs") return dispatch(route.name, arguments, tool.writes());
  // Unlike the route, this respects the restriction to one graph.
  Value::List entries;
  for (const std::string& name : graphs())
    entries.emplace_back(object({{"graph_id", name}, {"display_name", name}}));
  return {200, object({{"graphs", entries}})};
}

Answer Tools::choose_vectors(Value::Object arguments, bool writes,
                             const std::function<Answer(const Value::Object&)>& attempt) const {
  const bool is_stated = json::find(arguments, ops::kVectors.name) != nullptr;
  if (!is_stated && only_proposes_) json::set(arguments, ops::kVectors.name, false);
  Answer answer = attempt(arguments);
  std::string_view cause = "Vectors are omitted; `vectors: true` returns them.";
  if (!is_stated && !only_proposes_ && !writes && answer.status >= 400 &&
      member<std::string>(answer.body, "code") == "result_too_large") {
    json::set(arguments, ops::kVectors.name, false);
    Answer shorter = attempt(arguments);
    if (shorter.status >= 400 || has_only_empty_rows(shorter.body)) return answer;
    answer = std::move(shorter);
    cause = "Vectors are omitted, because the result would exceed 96 KiB with them.";
  }
  if (!lacks_vectors(answer.body)) return answer;
  json::set(
      answer.body, "note",
      fmt::format("{} To keep a stored vector, set single properties instead of replacing the "
                  "whole node or edge.",
                  cause));
  return answer;
}

Value Tools::result_of(const BuiltInTool& tool, const server::Route& route,
                       const Value::Object& arguments) {
  const auto attempt = [&](const Value::Object& given) { return run_built_in(tool, route, given); };
  return tool_result(has_field(route.request, ops::kVectors.name)
                         ? choose_vectors(arguments, tool.writes(), attempt)
                         : attempt(arguments),
                     {tool.row, fields_of(tool, route), only_proposes_});
}

Result<Value> Tools::run_for_resource(const std::string& name, const Value::Object& arguments) {
  const BuiltInTool* const tool = find_tool(name);
  const server::Route* const route = tool == nullptr ? nullptr : route_of(*tool);
  if (route == nullptr) return Error(ErrorCode::not_found, "this server has no such resource");
  return result_of(*tool, *route, arguments);
}

Value Tools::run_stored(const StoredTool& tool, const Value::Object& arguments) {
  const cluster::StoredQuery& query = *tool.query;
  const shape::Fields declared = parameter_fields(query);
  const shape::Fields options = stored_options(query);
  Value::Object fields = object(
      {{"graph", tool.graph->name}, {"name", query.name}, {"expect_mutation", query.is_mutation}});
  Value::Object parameters;
  for (std::size_t i = 0; i < arguments.names.size(); ++i) {
    const std::string& name = arguments.names[i];
    Value::Object& target =
        has_field(options, name) && !has_field(declared, name) ? fields : parameters;
    target.names.push_back(name);
    target.values.push_back(arguments.values[i]);
  }
  json::set(fields, "params", std::move(parameters));
  const auto attempt = [&](const Value::Object& given) {
    return dispatch("queries_invoke", given, query.is_mutation);
  };
  return tool_result(choose_vectors(std::move(fields), query.is_mutation, attempt),
                     {nullptr, options, only_proposes_});
}

Result<Value> Tools::run(const std::string& name, const Value::Object& arguments) {
  const Value::Object given = with_unmarked_integers(arguments);
  const BuiltInTool* const tool = find_tool(name);
  if (tool == nullptr) {
    for (const StoredTool& stored : stored_tools()) {
      if (stored.name == name) return run_stored(stored, given);
    }
  }
  const server::Route* const route = tool == nullptr || !offers(*tool) ? nullptr : route_of(*tool);
  if (route != nullptr) return result_of(*tool, *route, given);
  return Error(ErrorCode::bad_request,
               fmt::format("unknown tool \"{}\"; tools/list names the tools", name));
}

}  // namespace braid::routes::mcp
