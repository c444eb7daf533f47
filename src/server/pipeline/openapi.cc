// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/openapi.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/util/ascii.h"
#include "engine/api/fields.h"
#include "engine/api/response.h"
#include "engine/api/result_schema.h"
#include "formats/json/json.h"
#include "server/pipeline/error_response.h"

namespace braid::server {
namespace {

using api::text_list;
using json::object;

struct CommonHeader {
  const char* name;
  const char* help;
  bool is_for_writes;
};
constexpr CommonHeader kCommonHeaders[] = {
    {"Omnigraph-Http-Api", "Selects OmniGraph's response shapes and semantics", false},
    {"Braid-If-Actor", "Fail unless the credentials belong to this actor", false},
    {"Idempotency-Key", "A retry with the same key gets the first result", true},
    {"Braid-If-Commit", "Write only if this commit is the head of the branch", true},
    {"Braid-If-Version", "Write only if the branch has this version", true},
    {"Braid-Fence", "A fencing token, as EPOCH:TOKEN", true},
    {"Braid-Purpose", "The reason for the write, stored in its commit", true}};

Value::List action_list(const Route& route) {
  Value::List names;
  for (const Action action : route.actions) names.emplace_back(std::string(name_of(action)));
  return names;
}

Value::Object reference(const std::string& name) {
  return object({{"$ref", "#/components/" + name}});
}

Value::Object field_schema(const Field& field) {
  Value::Object schema;
  if (field.type == Field::Type::kObject) {
    schema = object_schema(field.members);
  } else if (field.type != Field::Type::kAny) {
    json::set(schema, "type", std::string(type_name(field.type)));
  }
  if (!field.choices.empty()) json::set(schema, "enum", text_list(field.choices));
  if (field.is_list) schema = object({{"type", "array"}, {"items", schema}});
  if (field.is_nullable) {
    schema = object({{"anyOf", Value::List{schema, object({{"type", "null"}})}}});
  }
  if (!field.help.empty()) json::set(schema, "description", base::plain(field.help));
  return schema;
}

/// `json` is null if the content cannot be JSON.
Value::Object content_of(const std::vector<Field>* json, const std::vector<std::string>& types) {
  Value::Object content;
  for (const std::string& type : types) {
    const auto schema = type == "application/json" ? object({}) : object({{"type", "string"}});
    json::set(content, type, object({{"schema", schema}}));
  }
  if (json != nullptr) {
    json::set(content, "application/json", object({{"schema", object_schema(*json)}}));
  }
  return content;
}

void add_request(const Route& route, Value::Object& operation) {
  const std::vector<std::string_view> placeholders = placeholders_of(route);
  Value::List parameters;
  std::vector<Field> body;
  bool needs_body = false;
  for (const Field& field : route.request) {
    const bool is_in_path = std::count(placeholders.begin(), placeholders.end(), field.name) > 0;
    if (!is_in_path && has_json_body(route)) {
      body.push_back(field);
      needs_body |= field.is_required;
      continue;
    }
    auto parameter = object({{"name", field.name},
                             {"in", is_in_path ? "path" : "query"},
                             {"required", field.is_required}});
    if (field.type == Field::Type::kObject && !field.is_list) {
      json::set(parameter, "content", content_of(&field.members, {}));
    } else {
      json::set(parameter, "schema", field_schema(field));
    }
    parameters.emplace_back(std::move(parameter));
  }
  for (const CommonHeader& header : kCommonHeaders) {
    if (header.is_for_writes ? route.commit_owners.empty() : route.actions.empty()) continue;
    parameters.emplace_back(reference(std::string("parameters/") + header.name));
  }
  json::set(operation, "parameters", std::move(parameters));
  if (route.body == Route::Body::kNone) return;
  auto content = content_of(has_json_body(route) ? &body : nullptr, route.request_types);
  if (content.names.empty()) content = content_of(nullptr, {"application/octet-stream"});
  json::set(operation, "requestBody", object({{"required", needs_body}, {"content", content}}));
}

Value::Object operation_of(const Route& route) {
  const bool has_json = !route.response.empty() || route.response_types.empty();
  auto success =
      object({{"description", "Success"},
              {"content", content_of(has_json ? &route.response : nullptr, route.response_types)}});
  if (route.has_declared_result) api::describe_result(route.operation, success);
  auto operation = object(
      {{"operationId", route.name},
       {"summary", route.summary},
       {"x-braid-actions", action_list(route)},
       {"x-braid-commit-owners", text_list(route.commit_owners)},
       {"responses", object({{"200", success}, {"default", reference("responses/Error")}})}});
  add_request(route, operation);
  Value::List security;
  if (route.admission != Route::Admission::kPublic) {
    if (!route.needs_signature) security.emplace_back(object({{"bearer", Value::List()}}));
    security.emplace_back(object({{"signature", Value::List()}}));
  }
  json::set(operation, "security", std::move(security));
  return operation;
}

Value::Object components() {
  Value::Object parameters;
  for (const CommonHeader& header : kCommonHeaders) {
    json::set(parameters, header.name,
              object({{"name", header.name},
                      {"in", "header"},
                      {"description", header.help},
                      {"schema", object({{"type", "string"}})}}));
  }
  const auto retry = object({{"description", "With 429 and 503: the seconds to wait"},
                             {"schema", object({{"type", "integer"}})}});
  const auto content = object({{"schema", reference("schemas/Error")}});
  const auto error = object({{"description", "An error"},
                             {"headers", object({{"Retry-After", retry}})},
                             {"content", object({{"application/json", content}})}});
  const auto bearer = object({{"type", "http"}, {"scheme", "bearer"}});
  const auto signature = object({{"type", "apiKey"},
                                 {"in", "header"},
                                 {"name", "Signature"},
                                 {"description", "An HTTP message signature (RFC 9421)"}});
  auto schemas = object({{"Error", object_schema(api::error_fields())}});
  api::add_shared_schemas(schemas);
  return object({{"parameters", parameters},
                 {"schemas", schemas},
                 {"responses", object({{"Error", error}})},
                 {"securitySchemes", object({{"bearer", bearer}, {"signature", signature}})}});
}

}  // namespace

Value::Object object_schema(const std::vector<Field>& members) {
  if (members.empty()) return object({{"type", "object"}, {"additionalProperties", true}});
  Value::Object properties;
  Value::List required;
  for (const Field& member : members) {
    json::set(properties, member.name, field_schema(member));
    if (member.is_required) required.emplace_back(member.name);
  }
  auto schema = object({{"type", "object"}});
  json::set(schema, "properties", std::move(properties));
  if (!required.empty()) json::set(schema, "required", std::move(required));
  return schema;
}

Value openapi_document(const Routes& routes) {
  std::map<std::string_view, Value::Object> operations;
  for (const Route& route : routes) {
    json::set(operations[route.path], base::lower_case(route.method), operation_of(route));
  }
  Value::Object paths;
  for (auto& [path, methods] : operations) json::set(paths, path, std::move(methods));
  auto document = object(
      {{"openapi", "3.1.0"}, {"info", object({{"title", "Braid"}, {"version", BRAID_VERSION}})}});
  json::set(document, "paths", std::move(paths));
  json::set(document, "components", components());
  return document;
}

QueryResult route_table(const Routes& routes) {
  constexpr const char* kAdmissions[] = {"public", "read", "write", "stream", "adapter"};
  QueryResult table;
  table.columns = {"name",    "method",        "path",           "admission",
                   "actions", "commit_owners", "needs_signature"};
  for (const Route& route : routes) {
    table.rows.push_back({route.name, route.method, route.path,
                          kAdmissions[static_cast<std::size_t>(route.admission)],
                          action_list(route), text_list(route.commit_owners),
                          route.needs_signature});
  }
  return table;
}

}  // namespace braid::server
