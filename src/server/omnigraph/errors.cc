// SPDX-License-Identifier: Apache-2.0
#include "server/omnigraph/errors.h"

#include <utility>

#include "base/util/error_reason.h"
#include "base/util/http_status.h"
#include "formats/json/json.h"
#include "server/pipeline/header_checks.h"

namespace braid::omnigraph {
namespace {

using api::detail_number, api::span_of, api::valid_utf8;

Value detail_text(const Error& error, std::string_view name) {
  const std::string* const text = error.detail(name);
  return text == nullptr ? Value() : Value(valid_utf8(*text));
}

std::string omnigraph_code(const Error& error, int status) {
  const std::string* const header = error.detail("header");
  if (header != nullptr && *header == server::kOmnigraphHeader) return "api_contract_mismatch";
  if (error.reason() == ErrorReason::kOtherActor) return "actor_mismatch";
  if (error.code() == ErrorCode::outcome_unknown) return "outcome_unknown";
  constexpr std::pair<int, const char*> kCodes[] = {{401, "unauthorized"},
                                                    {403, "forbidden"},
                                                    {404, "not_found"},
                                                    {405, "method_not_allowed"},
                                                    {408, "request_timeout"},
                                                    {409, "conflict"},
                                                    {410, "change_feed_gap"},
                                                    {412, "precondition_failed"},
                                                    {413, "payload_too_large"},
                                                    {415, "unsupported_media_type"},
                                                    {416, "range_not_satisfiable"},
                                                    {429, "too_many_requests"},
                                                    {503, "service_unavailable"}};
  for (const auto& [number, code] : kCodes) {
    if (number == status) return code;
  }
  return status < 500 ? "bad_request" : "internal";
}

void add_omnigraph_detail(const Error& error, Value::Object& body) {
  if (error.code() == ErrorCode::precondition_failed) {
    json::set(body, "precondition_failure",
              json::object({{"expected", detail_text(error, "expected")},
                            {"actual", detail_text(error, "actual")}}));
  } else if (error.code() == ErrorCode::key_conflict && error.detail("entity_kind") != nullptr) {
    json::set(body, "key_conflict",
              json::object({{"entity_kind", detail_text(error, "entity_kind")},
                            {"type_name", detail_text(error, "type")},
                            {"entity_id", detail_text(error, "id")}}));
  } else if (error.code() == ErrorCode::read_set_changed) {
    const std::string* const type = error.detail("type");
    json::set(body, "read_set_conflict",
              json::object({{"member", type == nullptr ? "graph" : *type}}));
  } else if (error.code() == ErrorCode::schema_conflict && error.detail("commit") != nullptr) {
    json::set(body, "change_diff_refusal",
              json::object({{"reason", detail_text(error, "reason")},
                            {"graph_commit_id", detail_text(error, "commit")}}));
  } else if (error.kind() == ErrorKind::kGone && error.detail("commit") != nullptr) {
    json::set(body, "change_feed_gap",
              json::object({{"first_unreadable_commit_id", detail_text(error, "commit")}}));
  } else if (error.code() == ErrorCode::resource_limit && error.detail("resource") != nullptr) {
    json::set(body, "resource_limit",
              json::object({{"resource", detail_text(error, "resource")},
                            {"limit", detail_number(error, "limit")},
                            {"actual", detail_number(error, "actual")}}));
  } else if (error.kind() == ErrorKind::kInvalid && error.span()) {
    const std::string* const code = error.detail("code");
    json::set(body, "diagnostic",
              json::object({{"code", code == nullptr ? std::string(name_of(error.code())) : *code},
                            {"expected", valid_utf8(error.message())},
                            {"position", span_of(error, false)},
                            {"fix", detail_text(error, "remedy")}}));
  }
}

}  // namespace

server::ErrorResponse error_response(const Error& error) {
  int status = base::status_of(error);
  if (error.code() == ErrorCode::outcome_unknown && status != 504) status = 500;
  if (status == 507) status = 503;
  if (status == 422) status = 400;
  server::ErrorResponse response = server::error_response(error, status);
  Value::Object body = json::object({{"error", *json::find(response.body, "error")},
                                     {"code", omnigraph_code(error, response.status)},
                                     {"disposition", *json::find(response.body, "disposition")}});
  add_omnigraph_detail(error, body);
  response.body = std::move(body);
  return response;
}

}  // namespace braid::omnigraph
