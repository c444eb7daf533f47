// SPDX-License-Identifier: Apache-2.0
// Signs requests to one bucket with Signature Version 4, sends them and interprets S3's errors.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "env/http.h"
#include "env/mutex.h"
#include "store/aws_settings.h"
#include "store/requests.h"

namespace braid::store {

struct BucketAddress {
  /// With "://".
  std::string scheme;
  std::string host;
  /// Empty if the host names the bucket.
  std::string path;
};
Result<BucketAddress> bucket_address(std::string_view endpoint, std::string_view region,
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
};

class S3Client {
 public:
  S3Client(AwsSettings settings, BucketAddress address);

  /// One attempt. A status other than 2xx is an error with the details `status` and `s3_code`.
  /// Only an absent key is `not_found`.
  Result<std::unique_ptr<env::HttpStream>> open(const S3Request& request, std::uint32_t stall_ms);
  /// As open(), with the whole body.
  Result<env::HttpResponse> send(const S3Request& request, std::uint32_t stall_ms);

  Retry retry(Effect effect) const { return {settings_.retry, effect}; }
  std::string endpoint() const { return address_.scheme + address_.host; }

 private:
  env::HttpRequest sign(const S3Request& request, const AwsCredentials& keys) const;
  AwsCredentials credentials() BRAID_EXCLUDES(mutex_);
  /// Whether the settings now hold other credentials.
  bool reload_credentials(const AwsCredentials& refused) BRAID_EXCLUDES(mutex_);

  const AwsSettings settings_;
  const BucketAddress address_;
  const std::shared_ptr<env::HttpClient> http_;
  env::Mutex mutex_;
  AwsCredentials credentials_ BRAID_GUARDED_BY(mutex_);
};

/// Empty if the header is absent.
std::string header_of(const env::HttpResponse& response, std::string_view name);

}  // namespace braid::store
