// SPDX-License-Identifier: Apache-2.0
// SCHEME://[USER[:PASSWORD]@]HOST[:PORT][/DATABASE]
// Layer: cli. Threads: values.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "braid/result.h"

namespace braid::cli {

struct BoltUrl {
  /// Whether the scheme is `bolt` or `neo4j`, with or without a suffix.
  static bool has_scheme(std::string_view location);
  /// `bad_request`, which quotes nothing of the text.
  static Result<BoltUrl> parse(std::string_view text);
  /// Without the credentials.
  std::string printable() const;

  bool is_routed() const { return scheme.starts_with("neo4j"); }
  bool is_tls() const { return scheme.find('+') != std::string::npos; }
  bool verifies_certificate() const { return scheme.ends_with("+s"); }

  std::string scheme;
  std::optional<std::string> user;
  std::optional<std::string> password;
  /// Without brackets.
  std::string host;
  std::string host_and_port;
  /// Empty: the server's default.
  std::string database;
};

}  // namespace braid::cli
