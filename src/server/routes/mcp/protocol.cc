// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/protocol.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "engine/api/shape.h"
#include "formats/json/json.h"
#include "server/routes/mcp/stateless.h"
#include "server/routes/mcp/tools.h"

namespace braid::routes::mcp {
namespace {

using json::member;
using json::object;

constexpr std::string_view kGraphsUri = "omnigraph://graphs";
constexpr std::string_view kEventStart = "data: ";
constexpr std::size_t kBatchMessagesMax = 32;
constexpr const char* kInstructions =
    "Braid is a graph database with branches, in which every write is one commit. Read `schema` "
    "first; `access` shows which branches you may use and create. Prefer a stored query's tool "
    "where one fits; otherwise use `query`, `search` and `mutate`. For a change of several steps, "
    "call `branches_create`, write to that branch, review it with `branches_diff`, and call "
    "`branches_merge`. If the target is protected, if you may not merge, or if a person should "
    "review the change, call `request_open` instead; then fix on your branch what `request_check` "
    "and the comments in `request_show` report. If a manual merge is pending, list it with "
    "`branches_conflicts`, then either call `branches_resolve` and merge again, or call "
    "`branches_abort`. Change a schema with `schema_plan` and `schema_apply`, and undo a commit "
    "with `revert`. Give each write a `purpose` for the history, and a unique `idempotency_key` "
    "that you repeat when you retry. If a result has `next_page_token`, pass it as `page_token` to "
    "get the rest.";
constexpr const char* kProposeInstructions =
    "Braid is a graph database with branches. You propose changes, and a reviewer merges them. "
    "Read "
    "`schema` first, and look for existing nodes with `search` and `query`. Call "
    "`branches_create`, "
    "write to that branch with `mutate`, check it with `branches_diff`, and call `request_open`. "
    "Then fix on your branch what `request_check` and the comments in `request_show` report, and "
    "answer with `request_comment`. Give each write a `purpose` for the history, and a unique "
    "`idempotency_key` that you repeat when you retry. Results omit vectors, so set single "
    "properties instead of replacing a whole node. If a result has `next_page_token`, pass it as "
    "`page_token` to get the rest.";

const char* instructions_for(const server::Call& call) {
  return call.text("tools") == kProposeTools ? kProposeInstructions : kInstructions;
}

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

Value::Object rpc_error(const Error& error) {
  return object({{"code", rpc_code(error.code())}, {"message", error.message()}});
}

Value capabilities() {
  return object({{"tools", Value::Object()}, {"resources", Value::Object()}});
}
Value server_info() { return object({{"name", "braid"}, {"version", BRAID_VERSION}}); }

Value initialize(const server::Call& call, const Value::Object& parameters) {
  const auto& wanted = member<std::string>(parameters, "protocolVersion");
  return object(
      {{"protocolVersion", has_handshake(wanted) ? wanted : std::string(kProtocolVersions[1])},
       {"capabilities", capabilities()},
       {"serverInfo", server_info()},
       {"instructions", instructions_for(call)}});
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
  BRAID_ASSIGN(const Value result, tools.run_for_resource(resource.tool, arguments));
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

/// The methods that all revisions have.
Result<Value> run_method(server::Call& call, const std::string& method,
                         const Value::Object& parameters) {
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

/// Null unless it has a valid one.
Value id_of(const Value& message) {
  const auto* members = message.as<Value::Object>();
  const Value* id = members == nullptr ? nullptr : json::find(*members, "id");
  return id != nullptr && (id->is<std::string>() || id->is<std::int64_t>()) ? *id : Value();
}

/// Accepts a request or a notification.
Status check_message(const Value& message) {
  const auto* members = message.as<Value::Object>();
  if (members != nullptr && member<std::string>(*members, "jsonrpc") == "2.0" &&
      !member<std::string>(*members, "method").empty() &&
      (json::find(*members, "id") == nullptr || !id_of(message).is_null()) &&
      is_object_or_absent(json::find(*members, "params"))) {
    return Unit{};
  }
  return Error(
      ErrorCode::type_error,
      R"(expected a JSON-RPC request, such as {"jsonrpc":"2.0","id":1,"method":"tools/list"})");
}

/// For the revisions with a handshake. Null for a notification or a response, which get no answer.
Value answer_message(server::Call& call, const Value& message) {
  const auto* members = message.as<Value::Object>();
  if (members != nullptr &&
      (json::find(*members, "result") != nullptr || json::find(*members, "error") != nullptr))
    return {};
  const Value id = id_of(message);
  if (const Status valid = check_message(message); !valid) return error_response(id, valid.error());
  if (members == nullptr || id.is_null()) return {};
  const auto& method = member<std::string>(*members, "method");
  const auto& parameters = member<Value::Object>(*members, "params");
  Result<Value> result =
      method == "initialize" ? initialize(call, parameters) : Value(Value::Object());
  if (method != "initialize" && method != "ping") result = run_method(call, method, parameters);
  if (!result) return error_response(id, result.error());
  return object({{"jsonrpc", "2.0"}, {"id", id}, {"result", *result}});
}

Result<Value> run_stateless_method(server::Call& call, const std::string& method,
                                   const Value::Object& parameters) {
  if (method == "server/discover") {
    return object({{"supportedVersions", protocol_versions()},
                   {"capabilities", capabilities()},
                   {"instructions", instructions_for(call)}});
  }
  if (method == "subscriptions/listen") {
    const Value* filter = json::find(parameters, "notifications");
    if (filter != nullptr && filter->is<Value::Object>()) return Value::Object();
    return Error(ErrorCode::bad_request, "\"notifications\" must be an object");
  }
  auto result = run_method(call, method, parameters);
  if (result && method.ends_with("/list") && json::find(parameters, "cursor") != nullptr)
    return Error(ErrorCode::bad_request, "a list has only one page; omit the cursor");
  if (result || result.error().code() != ErrorCode::not_found) return result;
  return Error(ErrorCode::bad_request, result.error().message());
}

/// Braid has nothing to notify of, so it acknowledges an empty subscription and ends it.
Status send_subscription(server::Call& call, const Value& id, const Value& meta,
                         const Value& response) {
  const auto notification = [](const char* method, const Value& parameters) -> Value {
    return object({{"jsonrpc", "2.0"}, {"method", method}, {"params", parameters}});
  };
  std::string events;
  for (const Value& message :
       {notification("notifications/subscriptions/acknowledged",
                     object({{"_meta", meta}, {"notifications", Value::Object()}})),
        response,
        notification("notifications/cancelled", object({{"_meta", meta}, {"requestId", id}}))}) {
    events += fmt::format("{}{}\n\n", kEventStart, json::to_exact_text(message));
  }
  return call.exchange().send(200, {{"Content-Type", "text/event-stream"}}, events);
}

Status answer_stateless(server::Call& call, const Result<Value>& message) {
  const Value id = message ? id_of(*message) : Value();
  const auto refuse = [&](const Value& error, int status) {
    return call.reply(id.is_null() ? object({{"jsonrpc", "2.0"}, {"error", error}})
                                   : object({{"jsonrpc", "2.0"}, {"id", id}, {"error", error}}),
                      status);
  };
  if (!message) return refuse(rpc_error(message.error()), 400);
  if (const Status valid = check_message(*message); !valid)
    return refuse(rpc_error(valid.error()), 400);
  const Value::Object& request = *message->as<Value::Object>();
  if (const Value error = check_stateless(request, call.exchange().head().headers);
      !error.is_null())
    return refuse(error, 400);
  if (id.is_null()) return call.exchange().send(202, {}, "");
  const auto& method = member<std::string>(request, "method");
  const auto outcome = run_stateless_method(call, method, member<Value::Object>(request, "params"));
  if (!outcome) {
    return refuse(rpc_error(outcome.error()),
                  outcome.error().code() == ErrorCode::unsupported ? 404 : 200);
  }
  Value::Object result = *outcome->as<Value::Object>();
  Value::Object meta = object({{"io.modelcontextprotocol/serverInfo", server_info()}});
  const bool is_subscription = method == "subscriptions/listen";
  if (is_subscription) {
    json::set(meta, "io.modelcontextprotocol/subscriptionId", id);
  } else if (method != "tools/call") {
    // A result depends on the caller's rights, and any commit or deployment can change it.
    json::set(result, "ttlMs", 0);
    json::set(result, "cacheScope", "private");
  }
  json::set(result, "resultType", "complete");
  json::set(result, "_meta", meta);
  const Value response = object({{"jsonrpc", "2.0"}, {"id", id}, {"result", std::move(result)}});
  return is_subscription ? send_subscription(call, id, meta, response) : call.reply(response);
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

Result<Value> read_message(server::Call& call) {
  if (call.exchange().head().content_length.value_or(0) > kMessageBytesMax)
    return message_too_large();
  BRAID_ASSIGN(const std::string text, call.read_body(kMessageBytesMax));
  if (text.size() > kMessageBytesMax) return message_too_large();
  // A tool's arguments are copied for its route.
  return json::parse(text, [&](std::uint64_t bytes) { return call.hold(2 * bytes); });
}

Status handle_message(server::Call& call) {
  const auto message = read_message(call);
  if (!message && message.error().code() != ErrorCode::parse_error) return message.error();
  const Value unread;
  if (is_stateless(message ? *message : unread, call.exchange().head().headers))
    return answer_stateless(call, message);
  if (!message) return call.reply(error_response({}, message.error()), 400);
  const Value answer = message->is<Value::List>() ? answer_batch(call, *message->as<Value::List>())
                                                  : answer_message(call, *message);
  if (answer.is_null()) return call.exchange().send(202, {}, "");
  const bool is_unanswerable =
      answer.is<Value::Object>() && json::find(*answer.as<Value::Object>(), "id") == nullptr;
  return call.reply(answer, is_unanswerable ? 400 : 200);
}

}  // namespace

Value error_response(const Value& id, const Error& error) {
  return object({{"jsonrpc", "2.0"}, {"id", id}, {"error", rpc_error(error)}});
}

std::string lines_of(std::string body) {
  if (body.starts_with(kEventStart)) {
    body.erase(0, kEventStart.size());
    for (std::size_t end = 0; (end = body.find("\n\n", end)) != std::string::npos;)
      body.erase(++end, 1 + kEventStart.size());
  }
  body.erase(body.find_last_not_of('\n') + 1);
  return body;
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
                      shape::flag("read_only", "Offer only the tools that read"),
                      shape::choice("tools", {std::begin(kToolSets), std::end(kToolSets)},
                                    "The set of tools; propose is short, and omits vectors")},
          .request_types = {"application/json"},
          .handle = handle_message};
}

}  // namespace braid::routes::mcp
