// SPDX-License-Identifier: Apache-2.0
// Parses storage URLs and validates keys. Errors: `bad_request`. Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "braid/result.h"

namespace braid::store {

struct S3Location {
  std::string bucket;
  /// Empty, or ends with '/'.
  std::string prefix;
};
/// The prefix is taken literally, as the AWS command line does.
Result<S3Location> parse_s3_location(std::string_view location);

struct PostgresLocation {
  /// For libpq: without the parameter `graph`.
  std::string url;
  std::string graph;
};
Result<PostgresLocation> parse_postgres_location(std::string_view location);

/// Whether it matches [A-Za-z0-9._-]+ and is neither "." nor "..".
bool is_plain_name(std::string_view name);
Status check_key(std::string_view key);
Status check_prefix(std::string_view prefix);

}  // namespace braid::store
