// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/error_response.h"

#include <cstdint>
#include <map>
#include <utility>

#include "base/util/utf8.h"
#include "formats/json/json.h"
#include "server/http/status.h"

namespace braid::server {
namespace {

constexpr const char* kOmnigraphCodeDetail = "omnigraph_code";

Value detail_text(const Error& error, std::string_view name) {
  const std::string* const text = error.detail(name);
  return text == nullptr ? Value() : Value(valid_utf8(*text));
}

std::uint64_t detail_number(const Error& error, std::string_view name, std::uint64_t fallback = 0) {
  const std::string* const text = error.detail(name);
  return text == nullptr ? fallback : net::parse_number<std::uint64_t>(*text).value_or(fallback);
}

std::string omnigraph_code(const Error& error, int status) {
  if (const std::string* const code = error.detail(kOmnigraphCodeDetail)) return *code;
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

int response_status(const Error& error, bool is_omnigraph) {
  const int status = net::status_of(error);
  if (status == 504) return 503;  // this server is not a gateway
  if (!is_omnigraph) return status;
  if (error.code() == ErrorCode::outcome_unknown) return 500;
  if (status == 507) return 503;
  return status == 422 ? 400 : status;
}

Value::Object disposition(const Error& error) {
  const auto make = [](const char* effects, const char* action) {
    return json::object({{"effects", effects}, {"action", action}});
  };
  if (error.code() == ErrorCode::outcome_unknown) return make("unknown", "reconcile");
  if (detail_number(error, "parts_committed") + detail_number(error, "statements_committed") > 0) {
    return make("partial", "reconcile");
  }
  switch (error.kind()) {
    case ErrorKind::kConflict:
    case ErrorKind::kFenced:
    case ErrorKind::kGone: return make("none", "refresh");
    case ErrorKind::kUnavailable: return make("none", "retry");
    case ErrorKind::kCorrupt: return make("unknown", "recover");
    default: return make("none", "fix");
  }
}

Value span_of(const Error& error, bool has_length) {
  const auto& span = error.span();
  if (!span) return {};
  auto place = json::object({{"line", span->line}, {"column", span->column}, {"byte", span->byte}});
  if (has_length) json::set(place, "length", span->length);
  return place;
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

/// A repeated detail becomes an array.
Value::Object native_details(const Error& error) {
  std::map<std::string_view, Value::List> values;
  for (const auto& [name, value] : error.details()) {
    if (name == kOmnigraphCodeDetail || name == net::kStatusDetail) continue;
    values[name].emplace_back(valid_utf8(value));
  }
  Value::Object details;
  for (const auto& [name, value] : error.details()) {
    const auto entry = values.extract(name);
    if (!entry) continue;
    const Value::List& list = entry.mapped();
    json::set(details, name, list.size() == 1 ? list.front() : Value(list));
  }
  return details;
}

std::string hide_paths(std::string text, const std::vector<std::string>& paths) {
  constexpr std::string_view kHidden = "<path>";
  for (const std::string& path : paths) {
    for (std::size_t at = 0; (at = text.find(path, at)) != std::string::npos;
         at += kHidden.size()) {
      text.replace(at, path.size(), kHidden);
    }
  }
  return text;
}

}  // namespace

ErrorResponse error_response(const Error& error, bool is_omnigraph) {
  const int status = response_status(error, is_omnigraph);
  net::Headers headers = {{"Content-Type", "application/json"}};
  if (status == 401) headers.emplace_back("WWW-Authenticate", "Bearer");
  if (status == 429 || status == 503) {
    headers.emplace_back("Retry-After",
                         std::to_string(detail_number(error, "retry_after_seconds", 1)));
  }
  if (const std::string* const allow = error.detail("allow")) headers.emplace_back("Allow", *allow);
  Value::Object body = json::object(
      {{"error", valid_utf8(error.message())},
       {"code", is_omnigraph ? omnigraph_code(error, status) : std::string(name_of(error.code()))},
       {"disposition", disposition(error)}});
  if (is_omnigraph) {
    add_omnigraph_detail(error, body);
  } else {
    json::set(body, "kind", std::string(name_of(error.kind())));
    json::set(body, "details", native_details(error));
    json::set(body, "span", span_of(error, true));
  }
  return {status, std::move(headers), std::move(body)};
}

std::vector<Field> error_fields() {
  using Type = Field::Type;
  return {{.name = "error", .help = "A message for people", .is_required = true},
          {.name = "code", .help = "A stable name for programs", .is_required = true},
          {.name = "disposition",
           .type = Type::kObject,
           .is_required = true,
           .members = {{.name = "effects", .choices = {"none", "partial", "unknown"}},
                       {.name = "action",
                        .choices = {"fix", "refresh", "retry", "recover", "reconcile"}}}},
          {.name = "kind"},
          {.name = "details", .type = Type::kObject},
          {.name = "span",
           .type = Type::kObject,
           .members = {{"line", Type::kInteger},
                       {"column", Type::kInteger},
                       {"byte", Type::kInteger},
                       {"length", Type::kInteger}},
           .is_nullable = true}};
}

Error with_omnigraph_code(const Error& error, std::string code) {
  return error.with(kOmnigraphCodeDetail, std::move(code));
}

bool is_server_fault(const Error& error) {
  const ErrorCode code = error.code();
  return error.kind() == ErrorKind::kCorrupt || code == ErrorCode::permission ||
         code == ErrorCode::no_space || code == ErrorCode::locked;
}

bool is_deposed(const Error& error) {
  return error.code() == ErrorCode::fenced && error.detail("placement_epoch") != nullptr;
}

Error without_server_paths(const Error& error, const std::string& graph_path) {
  if (is_server_fault(error)) {
    return {error.code(), "the server could not complete the request; its log has the cause"};
  }
  std::vector<std::string> paths;
  std::vector<Error::Detail> details;
  for (const auto& [name, value] : error.details()) {
    const bool is_path =
        (name == "file" || name == "path" || name == "directory") && value.size() > 1 &&
        (value.starts_with('/') || value == graph_path || value.starts_with(graph_path + "/"));
    if (is_path) {
      paths.push_back(value);
    } else {
      details.emplace_back(name, value);
    }
  }
  if (graph_path.find('/') != std::string::npos) paths.push_back(graph_path);
  for (auto& detail : details) detail.second = hide_paths(std::move(detail.second), paths);
  const Error hidden(error.code(), hide_paths(error.message(), paths), std::move(details));
  const auto& span = error.span();
  return span ? hidden.at(*span) : hidden;
}

std::string valid_utf8(std::string text) {
  for (std::size_t at = 0;
       (at += base::utf8_end(std::string_view(text).substr(at))) < text.size();) {
    text[at] = '?';
  }
  return text;
}

}  // namespace braid::server
