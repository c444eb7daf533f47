// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/bolt/url.h"

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "engine/api/header_values.h"
#include "server/http/proxy.h"

namespace braid::cli {
namespace {

Error invalid_bolt_url(std::string_view part) {
  return Error(ErrorCode::bad_request, fmt::format("the Bolt URL has an invalid {}", part))
      .with("remedy",
            "write bolt[+s|+ssc]://[USER:PASSWORD@]HOST[:PORT][/DATABASE], and percent-encode "
            "'/', '?', '@' and '%' in the password, or set NEO4J_PASSWORD");
}

Result<std::string> decoded_url_part(std::string_view text, std::string_view part) {
  Result<std::string> decoded = api::percent_decode(text, false);
  if (!decoded || base::utf8_end(*decoded) != decoded->size()) return invalid_bolt_url(part);
  return decoded;
}

}  // namespace

bool BoltUrl::has_scheme(std::string_view location) {
  const std::string name = base::lower_case(location.substr(0, location.find_first_of("+:")));
  return (name == "bolt" || name == "neo4j") && location.find("://") != std::string_view::npos;
}

Result<BoltUrl> BoltUrl::parse(std::string_view text) {
  constexpr std::size_t kAbsent = std::string_view::npos;
  if (!has_scheme(text)) return invalid_bolt_url("scheme");
  BoltUrl url;
  url.scheme = base::lower_case(text.substr(0, text.find("://")));
  const std::string suffix = url.scheme.substr(url.is_routed() ? 5 : 4);
  if (!suffix.empty() && suffix != "+s" && suffix != "+ssc") return invalid_bolt_url("scheme");
  text.remove_prefix(url.scheme.size() + 3);
  if (text.find('?') != kAbsent) return invalid_bolt_url("'?'");
  if (const std::size_t slash = text.find('/'); slash != kAbsent) {
    BRAID_ASSIGN(url.database, decoded_url_part(text.substr(slash + 1), "database"));
    text = text.substr(0, slash);
  }
  if (const std::size_t at = text.rfind('@'); at != kAbsent) {
    const std::string_view credentials = text.substr(0, at);
    const std::size_t colon = credentials.find(':');
    BRAID_ASSIGN(url.user, decoded_url_part(credentials.substr(0, colon), "user"));
    if (colon != kAbsent) {
      BRAID_ASSIGN(url.password, decoded_url_part(credentials.substr(colon + 1), "password"));
    }
    text.remove_prefix(at + 1);
  }
  const bool has_port = !text.ends_with(']') && text.find(':') != kAbsent;
  const auto origin = net::Origin::parse(fmt::format("http://{}{}", text, has_port ? "" : ":7687"));
  if (!origin) return invalid_bolt_url("host or port");
  url.host = origin->host;
  url.host_and_port = origin->host_and_port;
  return url;
}

std::string BoltUrl::printable() const {
  return fmt::format("{}://{}{}{}", scheme, host_and_port, database.empty() ? "" : "/", database);
}

}  // namespace braid::cli
