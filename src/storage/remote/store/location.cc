// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/location.h"

#include <algorithm>
#include <cstddef>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/percent.h"
#include "base/util/utf8.h"
#include "storage/remote/store/stores.h"

namespace braid::store {
namespace {

constexpr std::size_t kPrefixBytesMax = 512;
constexpr std::size_t kGraphNameBytesMax = 255;

bool is_printable_text(std::string_view text) {
  return base::utf8_end(text) == text.size() &&
         std::ranges::none_of(text, [](char c) { return static_cast<unsigned char>(c) < ' '; });
}

/// Removes the query parameters called `name`, and returns their values.
std::vector<std::string> take_parameter(std::string& url, std::string_view name) {
  std::vector<std::string> values;
  const std::size_t mark = url.find('?');
  if (mark == std::string::npos) return values;
  const std::string query = url.substr(mark + 1);
  url.resize(mark);
  for (const std::string_view pair : base::split_at(query, '&')) {
    const std::size_t equals = pair.find('=');
    if (equals != std::string_view::npos &&
        base::percent_decode_strictly(pair.substr(0, equals)) == name) {
      values.emplace_back(pair.substr(equals + 1));
    } else if (!pair.empty()) {
      url.append(url.size() == mark ? "?" : "&").append(pair);
    }
  }
  return values;
}

/// With "://", in lower case. Empty if there is none.
std::string scheme_of(std::string_view location) {
  const std::size_t end = location.find("://");
  return base::lower_case(end == std::string_view::npos ? "" : location.substr(0, end + 3));
}

Error invalid_location(std::string_view location, std::string_view cause) {
  return {ErrorCode::bad_request, fmt::format("invalid URL {}: {}", printable(location), cause)};
}

}  // namespace

LocationKind kind_of(std::string_view location) {
  const std::string scheme = scheme_of(location);
  if (scheme == "s3://") return LocationKind::kS3;
  if (scheme == "postgresql://" || scheme == "postgres://") return LocationKind::kPostgres;
  return LocationKind::kDirectory;
}

std::string printable(std::string_view location) {
  std::string text(location);
  const std::size_t scheme = text.find("://");
  if (scheme == std::string::npos) return text;
  if (kind_of(location) != LocationKind::kS3) {
    take_parameter(text, "password");
    take_parameter(text, "sslpassword");
  }
  // Up to the last '@', which also hides a password that lacks its percent-encoding.
  const std::size_t colon = text.find_first_of(":/", scheme + 3);
  const std::size_t at = text.rfind('@');
  if (at != std::string::npos && colon < at && text[colon] == ':') text.erase(colon, at - colon);
  return text;
}

Result<S3Location> parse_s3_location(std::string_view location) {
  if (kind_of(location) != LocationKind::kS3)
    return invalid_location(location, "expected s3://BUCKET/PREFIX");
  std::string_view rest = location.substr(std::string_view("s3://").size());
  while (rest.ends_with('/')) rest.remove_suffix(1);
  const std::vector<std::string_view> parts = base::split_at(rest, '/');
  if (!is_plain_name(parts[0])) {
    return invalid_location(location, "expected s3://BUCKET/PREFIX with a valid bucket name")
        .with("remedy",
              "set the server in AWS_ENDPOINT_URL and the credentials in "
              "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  }
  S3Location parsed{std::string(parts[0]), {}};
  for (std::size_t i = 1; i < parts.size(); ++i) {
    if (parts[i].empty() || parts[i] == "." || parts[i] == "..")
      return invalid_location(location, "a part of the prefix is empty, '.' or '..'");
    parsed.prefix.append(parts[i]).push_back('/');
  }
  if (parsed.prefix.size() > kPrefixBytesMax + 1 || !is_printable_text(parsed.prefix))
    return invalid_location(location, "the prefix must be at most 512 bytes of printable UTF-8");
  return parsed;
}

Result<PostgresLocation> parse_postgres_location(std::string_view location) {
  if (kind_of(location) != LocationKind::kPostgres || !is_printable_text(location))
    return invalid_location(location, "expected postgresql://HOST/DATABASE?graph=NAME");
  // libpq would take a part of such a password for the host, and quote it in its errors.
  const std::size_t at = location.rfind('@');
  if (at != std::string_view::npos &&
      location.find_first_of("/?@", location.find("//") + 2) != at) {
    return invalid_location(location,
                            "in a name or a password, write @ as %40, / as %2F and ? as %3F");
  }
  PostgresLocation parsed{scheme_of(location), {}};
  parsed.url += location.substr(parsed.url.size());
  const std::vector<std::string> names = take_parameter(parsed.url, "graph");
  if (names.size() != 1) {
    return invalid_location(location,
                            "name one graph, as in postgresql://HOST/DATABASE?graph=NAME");
  }
  parsed.graph = base::percent_decode_strictly(names[0]).value_or("");
  if (parsed.graph.empty() || parsed.graph.size() > kGraphNameBytesMax ||
      !is_printable_text(parsed.graph)) {
    return invalid_location(
        location, "the graph name must be 1 to 255 bytes of printable UTF-8, percent-encoded");
  }
  return parsed;
}

bool is_plain_name(std::string_view name) {
  return !name.empty() && name != "." && name != ".." && base::is_alphanumeric_or("._-", name);
}

Status check_key(std::string_view key) {
  if (std::ranges::all_of(base::split_at(key, '/'), is_plain_name)) return Unit{};
  return Error(ErrorCode::bad_request,
               "an object key must have parts of [A-Za-z0-9._-] joined by /")
      .with("key", base::percent_encode(key, "/ "));
}

Status check_prefix(std::string_view prefix) {
  if (prefix.empty()) return Unit{};
  if (!prefix.ends_with('/')) return Error(ErrorCode::bad_request, "a key prefix must end with /");
  return check_key(prefix.substr(0, prefix.size() - 1));
}

}  // namespace braid::store
