// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/tools.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "engine/api/fields.h"
#include "engine/api/shape.h"
#include "formats/json/json.h"
#include "server/pipeline/openapi.h"
#include "server/routes/cluster_routes.h"

namespace braid::api::mcp {
namespace {

using json::member;
using json::object;

constexpr std::size_t kReadResultBytesMax = std::size_t{96} << 10U;
/// Generous, because the write is already committed when its result is refused.
constexpr std::size_t kWriteResultBytesMax = std::size_t{16} << 20U;
/// Fields of routes that are of no use to an agent.
constexpr std::string_view kUnlistedFields[] = {"as", "format", "json_safe_integers", "settings",
                                                "typed_values"};

bool has_field(const shape::Fields& fields, std::string_view name) {
  return find_field(fields, name) != nullptr;
}

void add_field(shape::Fields& fields, Field field) {
  if (!has_field(fields, field.name)) fields.push_back(std::move(field));
}

Field key_field() {
  return shape::text("idempotency_key",
                     "Any unique text. Repeating the call with it returns the first result and "
                     "does not write again");
}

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
  return object({{"name", std::move(name)},
                 {"description", std::move(description)},
                 {"inputSchema", server::object_schema(fields)},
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
  if (query.is_mutation) return {shape::branch(), key_field(), head_field()};
  return {shape::branch(), shape::snapshot()};
}

Value describe_stored(const std::string& name, const cluster::StoredQuery& query) {
  shape::Fields fields = parameter_fields(query);
  for (Field& option : stored_options(query)) add_field(fields, std::move(option));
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

Value tool_result(const Value::Object& body, bool is_error) {
  const Value text = object({{"type", "text"}, {"text", json::to_text(body)}});
  return object(
      {{"content", Value::List(1, text)}, {"structuredContent", body}, {"isError", is_error}});
}

Value tool_failure(int status, const char* code, const std::string& message) {
  return tool_result(
      object({{"status", status}, {"error", object({{"code", code}, {"error", message}})}}), true);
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

}  // namespace

std::string stored_tool_name(const std::string& query) {
  const bool collides = find_tool(query) != nullptr || query.starts_with("stored_");
  return portable_name(collides ? "stored_" + query : query);
}

Tools::Tools(server::Call& call)
    : call_(call), is_read_only_(call.flag("read_only")), default_graph_(call.text("graph")) {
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
    if (may_use(call_, graph)) names.push_back(graph->name);
  }
  return names;
}

const server::Route* Tools::route_of(const BuiltInTool& tool) const {
  for (const server::Route& route : call_.routes()) {
    if (route.name == tool.route_name()) return &route;
  }
  return nullptr;
}

std::vector<Tools::StoredTool> Tools::stored_tools() {
  std::vector<StoredTool> tools;
  for (const auto& graph : graphs_) {
    if (graph->queries.empty() || !may_invoke_queries(call_, graph)) continue;
    for (const auto& [name, query] : graph->queries) {
      tools.push_back({default_graph_.empty() ? portable_name(graph->name + "__" + name)
                                              : stored_tool_name(name),
                       graph.get(), &query});
    }
  }
  return tools;
}

Value Tools::describe(const BuiltInTool& tool, const server::Route& route) const {
  shape::Fields fields;
  if (takes_graph(route)) {
    fields.push_back(shape::text("graph", default_graph_.empty()
                                              ? "A graph_id from the tool `graphs`"
                                              : "Optional, because there is only one graph"));
    fields.back().is_required = default_graph_.empty();
  }
  if (tool.effect != Effect::kReads) fields.push_back(key_field());
  if (tool.name == "mutate") fields.push_back(head_field());
  for (Field field : route.request) {
    if (runs_statements(tool) && field.name == "query") field.is_required = false;
    if (std::ranges::count(kUnlistedFields, field.name) == 0) add_field(fields, std::move(field));
  }
  return tool_entry(
      std::string(tool.name),
      fmt::format("{}.{}{}", route.summary, tool.guidance.empty() ? "" : " ", tool.guidance),
      fields, tool.effect);
}

Value::List Tools::list() {
  Value::List out;
  for (const BuiltInTool& tool : built_in_tools()) {
    const server::Route* route = route_of(tool);
    if (route != nullptr && (!is_read_only_ || tool.effect == Effect::kReads))
      out.push_back(describe(tool, *route));
  }
  for (const StoredTool& tool : stored_tools()) {
    if (!is_read_only_ || !tool.query->is_mutation)
      out.push_back(describe_stored(tool.name, *tool.query));
  }
  return out;
}

Value Tools::dispatch(std::string route, const Value::Object& arguments, bool writes) {
  if (writes && is_read_only_) return tool_failure(403, "denied", "this MCP server is read-only");
  server::InnerRequest request{
      .route = std::move(route),
      .response_bytes_max = writes ? kWriteResultBytesMax : kReadResultBytesMax};
  for (std::size_t i = 0; i < arguments.names.size(); ++i) {
    const std::string& name = arguments.names[i];
    const Value& value = arguments.values[i];
    if (value.is_null()) continue;
    if (!writes || (name != "idempotency_key" && name != "if_graph_commit")) {
      request.fields.names.push_back(name);
      request.fields.values.push_back(value);
    } else if (value.is<std::string>()) {
      request.headers.emplace_back(
          name == "idempotency_key" ? "idempotency-key" : "braid-if-commit",
          *value.as<std::string>());
    } else {
      return tool_failure(400, "bad_request", name + " must be a string");
    }
  }
  const server::InnerResponse response = call_.dispatch(std::move(request));
  // Only a tool that is asked for a text format answers with bytes.
  const auto parsed = response.value.is_null() ? json::parse(response.body) : response.value;
  const Value::Object body = parsed && parsed->is<Value::Object>()
                                 ? *parsed->as<Value::Object>()
                                 : object({{"text", response.body}});
  if (response.status < 400) return tool_result(body, false);
  if (!writes &&
      member<std::string>(member<Value::Object>(body, "details"), "resource") == "response_bytes") {
    return tool_failure(response.status, "result_too_large",
                        "the result exceeds 96 KiB; set a limit, or return fewer properties");
  }
  return tool_result(object({{"status", response.status}, {"error", body}}), true);
}

Value Tools::run_built_in(const BuiltInTool& tool, const server::Route& route,
                          Value::Object arguments) {
  if (takes_graph(route)) {
    const auto named = member<std::string>(arguments, "graph");
    if (json::find(arguments, "graph") == nullptr) {
      if (default_graph_.empty())
        return tool_failure(400, "bad_request",
                            "the argument `graph` is required; the tool `graphs` lists them");
      json::set(arguments, "graph", default_graph_);
    } else if (call_.field("graph") != nullptr) {
      const auto found = call_.cluster().find(call_.identity().tenant, named);
      if (!found || (*found)->name != default_graph_)
        return tool_failure(404, "not_found",
                            "this MCP server has only one graph; omit the argument `graph`");
    }
  }
  const bool writes = tool.effect != Effect::kReads;
  if (runs_statements(tool) && json::find(arguments, "query") == nullptr &&
      json::find(arguments, "name") != nullptr) {
    json::set(arguments, "expect_mutation", writes);
    return dispatch("queries_invoke", arguments, writes);
  }
  if (tool.name != "graphs") return dispatch(route.name, arguments, writes);
  // Unlike the route, this respects the restriction to one graph.
  Value::List entries;
  for (const std::string& name : graphs())
    entries.emplace_back(object({{"graph_id", name}, {"display_name", name}}));
  return tool_result(object({{"graphs", entries}}), false);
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
  return dispatch("queries_invoke", fields, query.is_mutation);
}

Result<Value> Tools::run(const std::string& name, const Value::Object& arguments) {
  if (const BuiltInTool* tool = find_tool(name)) {
    if (const server::Route* route = route_of(*tool)) return run_built_in(*tool, *route, arguments);
  }
  for (const StoredTool& tool : stored_tools()) {
    if (tool.name == name) return run_stored(tool, arguments);
  }
  return Error(ErrorCode::bad_request,
               fmt::format("unknown tool \"{}\"; tools/list names the tools", name));
}

}  // namespace braid::api::mcp
