// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/studio/page_routes.h"

#include <string>
#include <string_view>

#include "clients/cli/studio/bundle.h"
#include "server/pipeline/call.h"

namespace braid::cli::studio {
namespace {

constexpr const char* kContentSecurityPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; "
    "img-src 'self' data:; connect-src 'self'; worker-src 'self'; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'none'";

constexpr std::string_view kMissingStudio =
    "This build of Braid does not include the studio.\n"
    "To add it, install Node.js, run `npm ci --prefix studio` in the source directory, and build "
    "again.\nThe HTTP API is available, and /openapi.json describes it.\n";

Status send_bundled_file(server::Call& call) {
  net::Exchange& exchange = call.exchange();
  // The server parses no fields for a public route.
  std::string_view name = exchange.head().target;
  name = name.substr(0, name.find('?'));
  name = name == "/" ? "index.html" : name.substr(name.rfind('/') + 1);
  if (name == "index.html" && bundled_files().empty()) {
    return exchange.send(200, {{"Content-Type", "text/plain; charset=utf-8"}}, kMissingStudio);
  }
  for (const BundledFile& file : bundled_files()) {
    if (file.name != name) continue;
    const std::string* const cached = call.header("if-none-match");
    const bool is_cached = cached != nullptr && *cached == file.etag;
    return exchange.send(is_cached ? 304 : 200,
                         {{"Content-Type", std::string(file.media_type)},
                          {"Content-Security-Policy", kContentSecurityPolicy},
                          {"Referrer-Policy", "no-referrer"},
                          {"Cache-Control", "no-cache"},
                          {"ETag", std::string(file.etag)}},
                         is_cached ? std::string_view() : file.bytes);
  }
  return Error(ErrorCode::not_found, "the studio has no file of this name");
}

}  // namespace

void add_page_routes(server::Routes& routes) {
  routes.push_back({.name = "studio",
                    .method = "GET",
                    .path = "/",
                    .summary = "Open the studio",
                    .admission = server::Route::Admission::kPublic,
                    .response_types = {"text/html"},
                    .handle = send_bundled_file});
  routes.push_back({.name = "studio_file",
                    .method = "GET",
                    .path = "/studio/{file}",
                    .summary = "Get a file of the studio",
                    .admission = server::Route::Admission::kPublic,
                    .response_types = {"*/*"},
                    .handle = send_bundled_file});
}

}  // namespace braid::cli::studio
