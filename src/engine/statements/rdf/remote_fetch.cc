// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/rdf/remote_fetch.h"

#include <fmt/format.h>

#include "base/env/terminal.h"
#include "base/util/ascii.h"
#include "query/lang/sparql/rdf/naming.h"
#include "query/lang/sparql/rdf/term.h"
#include "storage/schema/schema.h"

namespace braid::engine {
namespace {

/// Compares the whole authority, so a URL with user information or escapes matches no host.
Status check_allowed_host(const std::string& url) {
  const std::string lower = base::lower_case(url);
  const bool is_tls = lower.starts_with("https://");
  if (!rdf::is_valid_iri(url) || !(is_tls || lower.starts_with("http://")))
    return Error(ErrorCode::denied, "LOAD and SERVICE accept only valid http and https IRIs");
  const std::size_t begin = lower.find("//") + 2;
  const std::string host = lower.substr(begin, lower.find_first_of("/?#", begin) - begin);
  const char* const port = is_tls ? ":443" : ":80";
  const std::string listed =
      base::lower_case(env::environment_variable("BRAID_SPARQL_ALLOWED_HOSTS").value_or(""));
  for (std::size_t at = 0; at < listed.size() && !host.empty();) {
    const std::string entry = listed.substr(at, listed.find_first_of(", ", at) - at);
    if (!entry.empty() && (entry == host || entry == host + port || entry + port == host))
      return Unit{};
    at += entry.size() + 1;
  }
  return Error(ErrorCode::denied, "LOAD and SERVICE are not allowed to reach this host")
      .with("host", host.substr(host.rfind('@') + 1))
      .with("remedy", "the operator can list it in BRAID_SPARQL_ALLOWED_HOSTS");
}

}  // namespace

Result<FetchedDocument> fetch_from_allowed_host(env::HttpRequest request) {
  constexpr int kRedirectsMax = 5;
  env::HttpClient client;
  for (int redirects = 0;; ++redirects) {
    BRAID_TRY(check_allowed_host(request.url));
    BRAID_ASSIGN(env::HttpResponse response, client.send(request));
    if (response.status / 100 == 2)
      return FetchedDocument{request.url, response.headers["content-type"],
                             std::move(response.body)};
    const std::string& location = response.headers["location"];
    if (response.status / 100 != 3 || location.empty() || redirects == kRedirectsMax) {
      return Error(response.status >= 500 ? ErrorCode::unavailable : ErrorCode::bad_request,
                   fmt::format("<{}> answered with HTTP status {}", request.url, response.status));
    }
    request.url = rdf::resolve_iri(request.url, location);
    if (response.status == 303) {
      request.method = "GET";
      request.body = {};
    }
  }
}

}  // namespace braid::engine
