// SPDX-License-Identifier: Apache-2.0
// The AWS_* environment variables and the shared `credentials` and `config` files. Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "storage/remote/store/aws_protocol.h"
#include "storage/remote/store/requests.h"

namespace braid::store {

/// Where the credentials come from.
struct CredentialSource {
  enum class Kind : std::uint8_t { kKeys, kWebIdentity, kProcess, kContainer, kInstance };
  Kind kind = Kind::kKeys;
  AwsCredentials keys = {};
  /// The URL of the container endpoint or of the metadata service; or the command.
  std::string address = {};
  /// The web identity token or the container's authorization token. The file takes precedence.
  std::string token_file = {};
  std::string token = {};
  /// The role of a web identity, as encoded parameters of STS.
  std::string web_role = {};
  /// The roles that are then assumed, each with the credentials before it; encoded likewise.
  std::vector<std::string> roles = {};
};

/// The URL that the two AWS_CONTAINER_CREDENTIALS_*_URI variables name. Plain HTTP is accepted only
/// for loopback and for the addresses of ECS and EKS. Sends no request.
Result<std::string> container_url(std::string_view relative_uri, std::string_view full_uri);

struct AwsSettings {
  CredentialSource source;
  std::string region;
  /// Empty for AWS itself.
  std::string endpoint;
  /// The host of S3 if `endpoint` is empty.
  std::string aws_host;
  std::string sts_url;
  std::string ca_file;
  /// For each request that creates an object. Empty: the bucket's default applies.
  std::map<std::string, std::string> encryption_headers;
  RetryPolicy retry;
};
/// Sends no request.
Result<AwsSettings> load_aws_settings();

using AwsProfile = std::map<std::string, std::string, std::less<>>;
/// The settings of `[name]` and `[profile name]`. A nested setting is called `parent.child`.
/// `bad_request` {line} for a malformed line, which the error does not quote.
Result<AwsProfile> parse_aws_profile(std::string_view text, std::string_view name);

}  // namespace braid::store
