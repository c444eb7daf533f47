// SPDX-License-Identifier: Apache-2.0
// Signs requests to one bucket with Signature Version 4, sends them and interprets S3's errors.
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/env/http.h"
#include "storage/remote/store/aws_credentials.h"
#include "storage/remote/store/requests.h"

namespace braid::store {

struct BucketAddress {
  /// With "://".
  std::string scheme;
  std::string host;
  /// Empty if the host names the bucket.
  std::string path;
};
Result<BucketAddress> bucket_address(std::string_view endpoint, const std::string& aws_host,
                                     std::string_view bucket);

struct S3Request {
  /// For request_counts().
  std::string_view kind;
  std::string method;
  /// Empty for the bucket itself.
  std::string key = {};
  std::map<std::string, std::string> query = {};
  /// The names are in lower case.
  env::HttpHeaders headers = {};
  std::string_view body = {};
  /// The server may work on it for long, and a second attempt would disturb the first.
  bool is_slow = false;
};

class S3Client {
 public:
  S3Client(AwsSettings settings, BucketAddress address);

  /// One attempt. A status other than 2xx is an error with the details `status` and `s3_code`.
  /// Only an absent key is `not_found`.
  Result<std::unique_ptr<env::HttpStream>> open(const S3Request& request, Retry& retry);
  /// As open(), with the whole body. An error document with status 200 is an error too.
  Result<env::HttpResponse> send(const S3Request& request, Retry& retry);

  Retry retry(Effect effect) const;
  std::string endpoint() const { return address_.scheme + address_.host; }
  bool has_seen_versions() const { return has_seen_versions_; }

 private:
  env::HttpRequest sign(const S3Request& request, const AwsCredentials& keys) const;
  Result<std::unique_ptr<env::HttpStream>> open_signed(const S3Request& request,
                                                       const AwsCredentials& keys, Retry& retry);

  const AwsSettings settings_;
  const BucketAddress address_;
  const std::shared_ptr<env::HttpClient> http_;
  const std::shared_ptr<CredentialProvider> credentials_;
  /// Until then the store counts as slow, and no attempt is given up early.
  std::atomic<std::int64_t> slow_until_ns_{0};
  std::atomic<bool> has_seen_versions_{false};
};

/// Content-MD5 is the checksum that all stores accept, but OpenSSL lacks MD5 in FIPS mode.
bool uses_sha256_checksums();
/// In base64.
std::string sha256_checksum(std::string_view body);

/// Empty if the header is absent.
std::string header_of(const env::HttpResponse& response, std::string_view name);

}  // namespace braid::store
