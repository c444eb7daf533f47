// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/resource_metadata.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "base/util/ascii.h"
#include "formats/json/json.h"
#include "server/pipeline/error_response.h"
#include "server/pipeline/header_checks.h"
#include "server/pipeline/pipeline.h"

namespace braid::server {
namespace {

constexpr std::string_view kMetadataPath = "/.well-known/oauth-protected-resource";

struct ProtectedResource {
  std::string url;
  std::string metadata_url;
  Value::List issuers;
};

/// `target` is a path with its query. Any path but that of MCP belongs to the server as a whole.
Result<ProtectedResource> resource_at(std::string_view target, const net::RequestHead& request,
                                      identity::Authenticator* authenticator) {
  BRAID_ASSIGN(identity::SignIn sign_in,
               authenticator == nullptr ? identity::SignIn() : authenticator->sign_in());
  if (sign_in.issuers.empty()) {
    return Error(ErrorCode::not_found, "this server has no issuer at which to sign in")
        .with("remedy", "ask the operator for a token");
  }
  std::string& base = sign_in.public_url;
  if (base.empty()) {
    BRAID_ASSIGN(base, origin_of(request));
  }
  std::string path = target.substr(0, target.find('?')) == "/mcp" ? "/mcp" : "";
  // The query is part of a resource, unless tokens are accepted only for the URL without it.
  const auto is_accepted = [&](std::string_view rest) {
    return std::ranges::count(sign_in.audiences, base + std::string(rest)) > 0;
  };
  if (!path.empty() && base::is_alphanumeric_or("-._~/?&=%+:,@", target) &&
      (is_accepted(target) || !is_accepted(path))) {
    path = target;
  }
  return ProtectedResource{base + path, base + std::string(kMetadataPath) + path,
                           Value::List(sign_in.issuers.begin(), sign_in.issuers.end())};
}

Status send_resource_metadata(const Pipeline& pipeline, Call& call) {
  const net::RequestHead& request = call.exchange().head();
  BRAID_ASSIGN(const ProtectedResource resource,
               resource_at(std::string_view(request.target).substr(kMetadataPath.size()), request,
                           pipeline.options().authenticator));
  return call.reply(json::object({{"resource", resource.url},
                                  {"authorization_servers", resource.issuers},
                                  {"bearer_methods_supported", Value::List(1, "header")},
                                  {"resource_name", "Braid"}}));
}

}  // namespace

void add_resource_metadata_routes(Pipeline* pipeline, Routes& routes) {
  for (const bool is_mcp : {false, true}) {
    routes.push_back(
        {.name = is_mcp ? "resource_metadata_mcp" : "resource_metadata",
         .method = "GET",
         .path = std::string(kMetadataPath) + (is_mcp ? "/mcp" : ""),
         .summary = is_mcp ? "Find where to sign in for MCP" : "Find where to sign in",
         .admission = Route::Admission::kPublic,
         .response = {{"resource"},
                      {.name = "authorization_servers", .is_list = true},
                      {.name = "bearer_methods_supported", .is_list = true},
                      {"resource_name"}},
         .handle = [pipeline](Call& call) { return send_resource_metadata(*pipeline, call); }});
  }
}

Error with_resource_metadata(const Error& error, identity::Authenticator& authenticator,
                             const net::RequestHead& request) {
  const auto resource = resource_at(request.target, request, &authenticator);
  return resource ? error.with(kResourceMetadataDetail, resource->metadata_url) : error;
}

}  // namespace braid::server
