// SPDX-License-Identifier: Apache-2.0
// What S3 and STS have in common: host names, signatures and transient errors. Nothing here uses
// the network. Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "base/env/http.h"

namespace braid::store {

struct AwsCredentials {
  std::string access_key;
  std::string secret_key;
  std::string session_token;
  friend bool operator==(const AwsCredentials&, const AwsCredentials&) = default;
};

struct AwsHostOptions {
  bool is_fips = false;
  bool is_dual_stack = false;
};
std::string s3_host(std::string_view region, AwsHostOptions options);
std::string sts_host(std::string_view region, AwsHostOptions options);

/// Adds the headers of Signature Version 4. The URL must be encoded and its parameters sorted.
/// `body_hash` is the SHA-256 of the body in hexadecimal.
void sign_aws_request(env::HttpRequest& request, std::string_view body_hash,
                      const AwsCredentials& keys, std::string_view region,
                      std::string_view service);

/// Whether AWS's SDKs retry this error code, whatever the HTTP status.
bool is_transient_aws_code(std::string_view code);

}  // namespace braid::store
