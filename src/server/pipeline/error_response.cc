// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/error_response.h"

#include <utility>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "engine/api/errors.h"

namespace braid::server {
namespace {

std::string hide_paths(std::string text, const std::vector<std::string>& paths) {
  for (const std::string& path : paths) text = base::replace_all(std::move(text), path, "<path>");
  return text;
}

}  // namespace

ErrorResponse error_response(const Error& error, int status) {
  if (status == 504) status = 503;  // this server is not a gateway
  net::Headers headers = {{"Content-Type", "application/json"}};
  if (status == 401) {
    const std::string* const url = error.detail(kResourceMetadataDetail);
    headers.emplace_back("WWW-Authenticate",
                         url == nullptr ? "Bearer" : "Bearer resource_metadata=\"" + *url + '"');
  }
  if (status == 429 || status == 503) {
    headers.emplace_back("Retry-After",
                         std::to_string(api::detail_number(error, "retry_after_seconds", 1)));
  }
  if (const std::string* const allow = error.detail("allow")) headers.emplace_back("Allow", *allow);
  return {status, std::move(headers), api::error_object(error)};
}

bool is_server_fault(const Error& error) {
  const ErrorCode code = error.code();
  return error.kind() == ErrorKind::kCorrupt || code == ErrorCode::permission ||
         code == ErrorCode::no_space || code == ErrorCode::locked;
}

bool is_deposed(const Error& error) { return error.reason() == ErrorReason::kDeposed; }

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
  return base::rewritten(error, hide_paths(error.message(), paths), std::move(details));
}

}  // namespace braid::server
