// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/header_checks.h"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "base/util/utf8.h"
#include "server/identity/text.h"

namespace braid::server {
namespace {

std::string host_name(std::string_view authority) {
  const std::size_t colon = authority.rfind(':');
  if (colon != std::string_view::npos &&
      base::parse_number<std::uint16_t>(authority.substr(colon + 1))) {
    authority = authority.substr(0, colon);
  }
  return base::lower_case(authority);
}

bool is_loopback_name(const std::string& name) {
  return name == "localhost" || name == "[::1]" ||
         (name.starts_with("127.") && name.find_first_not_of("0123456789.") == std::string::npos);
}

Error header_error(std::string_view name, std::string_view expected) {
  return Error(ErrorCode::bad_request, fmt::format("the header {} must be {}", name, expected))
      .with("header", std::string(name));
}

/// Empty if it is absent. Ignoring an empty or a second value would silently drop a condition.
Result<std::string_view> single_header(const net::Headers& headers, std::string_view wanted) {
  std::string_view found;
  for (const auto& [name, value] : headers) {
    if (name != wanted) continue;
    if (!found.empty() || value.empty() || base::utf8_end(value) != value.size()) {
      return header_error(name, "given once, with a value in UTF-8");
    }
    found = value;
  }
  return found;
}

}  // namespace

Status check_host_and_origin(const net::Headers& headers,
                             const std::vector<std::string>& allowed_hosts, bool allows_any_host) {
  const std::string* const host = net::find_header(headers, "host");
  if (host != nullptr && !allows_any_host) {
    const std::string name = host_name(*host);
    if (!is_loopback_name(name) &&
        std::none_of(allowed_hosts.begin(), allowed_hosts.end(),
                     [&](const std::string& allowed) { return host_name(allowed) == name; })) {
      return Error(ErrorCode::denied, "the Host header does not name this server")
          .with("remedy", "use localhost, or start the server with --allow-host NAME");
    }
  }
  for (const auto& [name, value] : headers) {
    if (name != "origin") continue;
    if (host == nullptr || (value != "http://" + *host && value != "https://" + *host)) {
      return Error(ErrorCode::denied, "requests from another Origin are not allowed");
    }
  }
  return Unit{};
}

Result<std::string> origin_of(const net::RequestHead& request) {
  BRAID_ASSIGN(std::string_view host, single_header(request.headers, "host"));
  const std::string name = host_name(host);
  const bool is_ipv6 = name.size() > 2 && name.starts_with('[') && name.ends_with(']') &&
                       name.find_first_not_of("0123456789abcdef:.", 1) == name.size() - 1;
  if (name.empty() || !(is_ipv6 || base::is_alphanumeric_or("-._~", name)))
    return header_error("host", "a host name or address, with an optional port");
  // Beyond this machine, either the server or a proxy provides TLS.
  const std::string* const scheme = net::find_header(request.headers, "x-forwarded-proto");
  const bool is_tls =
      request.is_tls || !is_loopback_name(name) || (scheme != nullptr && *scheme == "https");
  if (host.ends_with(is_tls ? ":443" : ":80")) host = name;
  return (is_tls ? "https://" : "http://") + base::lower_case(host);
}

Status check_api_version(const net::Headers& headers) {
  const auto version = single_header(headers, kOmnigraphHeader);
  if (version && (version->empty() || *version == kOmnigraphVersion)) return Unit{};
  return header_error(kOmnigraphHeader, fmt::format("given once, as {}", kOmnigraphVersion));
}

Status check_asserted_actor(const net::Headers& headers, const std::string& actor) {
  for (const std::string_view name : {"omnigraph-if-actor", "braid-if-actor"}) {
    BRAID_ASSIGN(const std::string_view expected, single_header(headers, name));
    if (expected.empty() || expected == actor) continue;
    return Error(ErrorCode::precondition_failed, "the credentials belong to another actor")
        .with("expected", std::string(expected))
        .with("actual", actor)
        .because(ErrorReason::kOtherActor);
  }
  return Unit{};
}

Result<WriteOptions> parse_write_headers(const net::Headers& headers) {
  WriteOptions write;
  BRAID_ASSIGN(write.key, single_header(headers, "idempotency-key"));
  BRAID_ASSIGN(write.purpose, single_header(headers, "braid-purpose"));
  BRAID_ASSIGN(const std::string_view commit, single_header(headers, "braid-if-commit"));
  if (!commit.empty()) {
    const auto id = Ulid::parse(commit);
    if (!id) return header_error("braid-if-commit", "a commit id");
    write.if_commit = CommitId{*id};
  }
  BRAID_ASSIGN(const std::string_view version, single_header(headers, "braid-if-version"));
  if (!version.empty()) {
    const auto number = base::parse_number<std::uint64_t>(version);
    if (!number) return header_error("braid-if-version", "a version number");
    write.if_version = Version{*number};
  }
  BRAID_ASSIGN(const std::string_view fence, single_header(headers, "braid-fence"));
  if (!fence.empty()) {
    const std::size_t colon = fence.find(':');
    const auto epoch = base::parse_number<std::uint64_t>(fence.substr(0, colon));
    const auto token = base::parse_number<std::uint64_t>(fence.substr(colon + 1));
    if (colon == std::string_view::npos || !epoch || *epoch == 0 || !token) {
      return header_error("braid-fence", "EPOCH:TOKEN, such as 1:17");
    }
    write.fence = Fence{*epoch, *token};
  }
  return write;
}

}  // namespace braid::server
