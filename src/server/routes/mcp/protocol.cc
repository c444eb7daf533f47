// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/protocol.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "engine/api/shape.h"
#include "formats/json/json.h"
#include "server/routes/mcp/tools.h"

namespace braid::api::mcp {
namespace {

using json::member;
using json::object;

/// Newest first.
constexpr std::string_view kProtocolVersions[] = {"2025-11-25", "2025-06-18", "2025-03-26",
                                                  "2024-11-05"};
constexpr std::string_view kGraphsUri = "omnigraph://graphs";
constexpr std::size_t kBatchMessagesMax = 32;
constexpr const char* kInstructions =
    "Braid is a graph database with branches, in which every write is one commit. Read `schema` "
    "first. Prefer a stored query's tool where one fits; otherwise use `query`, `search` and "
    "`mutate`. For a change of several steps, call `branches_create`, write to that branch, review "
    "it with `branches_diff`, and call `branches_merge`. Give each write a unique "
    "`idempotency_key`, and repeat it when you retry.";

struct GraphResource {
  const char* name;
  const char* tool;
  const char* media_type;
};
constexpr GraphResource kGraphResources[] = {{"schema", "schema", "text/plain"},
                                             {"branches", "branches_list", "application/json"}};

int rpc_code(ErrorCode code) {
  switch (code) {
    case ErrorCode::parse_error: return -32700;
    case ErrorCode::type_error:
    case ErrorCode::resource_limit: return -32600;
    case ErrorCode::unsupported: return -32601;
    case ErrorCode::bad_request: return -32602;
    case ErrorCode::not_found: return -32002;
    default: return -32603;
  }
}

bool is_known_version(std::string_view version) {
  return std::ranges::count(kProtocolVersions, version) > 0;
}

Value initialize(const Value::Object& parameters) {
  const auto& wanted = member<std::string>(parameters, "protocolVersion");
  return object(
      {{"protocolVersion", is_known_version(wanted) ? wanted : std::string(kProtocolVersions[0])},
       {"capabilities", object({{"tools", Value::Object()}, {"resources", Value::Object()}})},
       {"serverInfo", object({{"name", "braid"}, {"version", BRAID_VERSION}})},
       {"instructions", kInstructions}});
}

std::string resource_uri(const std::string& graph, const GraphResource& resource) {
  return fmt::format("{}/{}/{}", kGraphsUri, graph, resource.name);
}

void add_resources(const char* uri_member, const std::string& graph, Value::List& out) {
  for (const GraphResource& resource : kGraphResources) {
    out.emplace_back(object({{uri_member, resource_uri(graph, resource)},
                             {"name", graph + " " + resource.name},
                             {"mimeType", resource.media_type}}));
  }
}

Result<Value> resource_contents(Tools& tools, const std::string& uri, const GraphResource& resource,
                                const Value::Object& arguments) {
  BRAID_ASSIGN(const Value result, tools.run(resource.tool, arguments));
  const auto& body = member<Value::Object>(*result.as<Value::Object>(), "structuredContent");
  if (member<bool>(*result.as<Value::Object>(), "isError")) {
    return Error(ErrorCode::not_found,
                 member<std::string>(member<Value::Object>(body, "error"), "error"));
  }
  const Value* source = json::find(body, "schema_source");
  const Value contents =
      object({{"uri", uri},
              {"mimeType", resource.media_type},
              {"text", source != nullptr ? *source : Value(json::to_text(body))}});
  return object({{"contents", Value::List(1, contents)}});
}

Result<Value> read_resource(Tools& tools, const std::string& uri) {
  if (uri == kGraphsUri)
    return resource_contents(tools, uri, {"graphs", "graphs", "application/json"}, {});
  const std::string rest = uri.substr(std::min(uri.size(), kGraphsUri.size() + 1));
  const std::string graph = rest.substr(0, rest.find('/'));
  for (const GraphResource& resource : kGraphResources) {
    if (uri == resource_uri(graph, resource))
      return resource_contents(tools, uri, resource, object({{"graph", graph}}));
  }
  return Error(ErrorCode::not_found,
               fmt::format("unknown resource \"{}\"; resources/list names the resources", uri));
}

bool is_object_or_absent(const Value* value) {
  return value == nullptr || value->is<Value::Object>();
}

Result<Value> run_method(server::Call& call, const std::string& method,
                         const Value::Object& parameters) {
  if (method == "initialize") return initialize(parameters);
  if (method == "ping") return Value::Object();
  Tools tools(call);
  if (method == "tools/list") return object({{"tools", tools.list()}});
  if (method == "tools/call") {
    if (!is_object_or_absent(json::find(parameters, "arguments")))
      return Error(ErrorCode::bad_request, "\"arguments\" must be an object");
    return tools.run(member<std::string>(parameters, "name"),
                     member<Value::Object>(parameters, "arguments"));
  }
  if (method == "resources/read")
    return read_resource(tools, member<std::string>(parameters, "uri"));
  Value::List resources;
  if (method == "resources/list") {
    resources.emplace_back(object(
        {{"uri", std::string(kGraphsUri)}, {"name", "graphs"}, {"mimeType", "application/json"}}));
    for (const std::string& graph : tools.graphs()) add_resources("uri", graph, resources);
    return object({{"resources", resources}});
  }
  if (method == "resources/templates/list") {
    add_resources("uriTemplate", "{graph}", resources);
    return object({{"resourceTemplates", resources}});
  }
  return Error(ErrorCode::unsupported, fmt::format("the method {} is not supported", method));
}

/// Null for a notification or a response, which get no answer.
Value answer_message(server::Call& call, const Value& message) {
  const Error invalid(
      ErrorCode::type_error,
      R"(expected a JSON-RPC request, such as {"jsonrpc":"2.0","id":1,"method":"tools/list"})");
  const auto* members = message.as<Value::Object>();
  if (members == nullptr) return error_response({}, invalid);
  if (json::find(*members, "result") != nullptr || json::find(*members, "error") != nullptr)
    return {};
  const Value* id = json::find(*members, "id");
  const bool has_id = id != nullptr && (id->is<std::string>() || id->is<std::int64_t>());
  const auto& method = member<std::string>(*members, "method");
  if (member<std::string>(*members, "jsonrpc") != "2.0" || method.empty() ||
      (id != nullptr && !has_id) || !is_object_or_absent(json::find(*members, "params"))) {
    return error_response(has_id ? *id : Value(), invalid);
  }
  if (id == nullptr) return {};
  const auto result = run_method(call, method, member<Value::Object>(*members, "params"));
  if (!result) return error_response(*id, result.error());
  return object({{"jsonrpc", "2.0"}, {"id", *id}, {"result", *result}});
}

Value answer_batch(server::Call& call, const Value::List& batch) {
  if (batch.empty() || batch.size() > kBatchMessagesMax) {
    return error_response(
        {}, Error(ErrorCode::type_error,
                  fmt::format("a batch must have 1 to {} messages", kBatchMessagesMax)));
  }
  Value::List answers;
  for (const Value& message : batch) {
    if (Value answer = answer_message(call, message); !answer.is_null())
      answers.push_back(std::move(answer));
  }
  return answers.empty() ? Value() : Value(std::move(answers));
}

Result<Value> read_message(net::Exchange& exchange) {
  if (exchange.head().content_length.value_or(0) > kMessageBytesMax) return message_too_large();
  std::string text;
  std::string piece(std::size_t{16} << 10U, '\0');
  while (text.size() <= kMessageBytesMax) {
    BRAID_ASSIGN(const std::size_t size, exchange.read(piece.data(), piece.size()));
    if (size == 0) return json::parse(text);
    text.append(piece, 0, size);
  }
  return message_too_large();
}

Status handle_message(server::Call& call) {
  if (const std::string* version = call.header("mcp-protocol-version");
      version != nullptr && !is_known_version(*version)) {
    return Error(ErrorCode::bad_request, fmt::format("MCP-Protocol-Version must be one of {}",
                                                     fmt::join(kProtocolVersions, ", ")));
  }
  const auto message = read_message(call.exchange());
  if (!message) {
    if (message.error().code() != ErrorCode::parse_error) return message.error();
    return call.reply(error_response({}, message.error()), 400);
  }
  const Value answer = message->is<Value::List>() ? answer_batch(call, *message->as<Value::List>())
                                                  : answer_message(call, *message);
  if (answer.is_null()) return call.exchange().send(202, {}, "");
  const bool is_unanswerable =
      answer.is<Value::Object>() && json::find(*answer.as<Value::Object>(), "id") == nullptr;
  return call.reply(answer, is_unanswerable ? 400 : 200);
}

}  // namespace

Value error_response(const Value& id, const Error& error) {
  return object(
      {{"jsonrpc", "2.0"},
       {"id", id},
       {"error", object({{"code", rpc_code(error.code())}, {"message", error.message()}})}});
}

Error message_too_large() {
  return Error(ErrorCode::resource_limit,
               "an MCP message may have at most 1 MiB; send the data in parts")
      .with("limit", kMessageBytesMax);
}

server::Route protocol_route() {
  return {.name = "mcp",
          .method = "POST",
          .path = "/mcp",
          .summary = "Answer a Model Context Protocol message",
          .admission = server::Route::Admission::kAdapter,
          .body = server::Route::Body::kBytes,
          .request = {shape::text("graph", "Offer only this graph"),
                      shape::flag("read_only", "Offer only the tools that read")},
          .request_types = {"application/json"},
          .handle = handle_message};
}

}  // namespace braid::api::mcp
