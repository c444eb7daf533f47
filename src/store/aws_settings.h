// SPDX-License-Identifier: Apache-2.0
// The AWS_* environment variables and the shared `credentials` and `config` files. Threads: any.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "braid/result.h"
#include "store/requests.h"

namespace braid::store {

struct AwsCredentials {
  std::string access_key;
  std::string secret_key;
  std::string session_token;
  friend bool operator==(const AwsCredentials&, const AwsCredentials&) = default;
};

struct AwsSettings {
  AwsCredentials credentials;
  std::string region;
  /// Empty for AWS itself.
  std::string endpoint;
  std::string ca_file;
  RetryPolicy retry;
};
Result<AwsSettings> load_aws_settings();

using AwsProfile = std::map<std::string, std::string, std::less<>>;
/// The settings of `[name]` and `[profile name]`. A nested setting is called `parent.child`.
/// `bad_request` {line} for a malformed line, which the error does not quote.
Result<AwsProfile> parse_aws_profile(std::string_view text, std::string_view name);

}  // namespace braid::store
