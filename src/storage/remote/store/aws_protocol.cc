// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/aws_protocol.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include <fmt/format.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/env/real.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/remote/store/location.h"

namespace braid::store {
namespace {

struct AwsPartition {
  std::string_view region_prefix;
  std::string_view domain;
  /// S3 does not use it.
  std::string_view dual_stack_domain;
};

constexpr auto kAwsPartitions = std::to_array<AwsPartition>({
    {"cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"},
    {"eusc-", "amazonaws.eu", "api.amazonwebservices.eu"},
    {"us-iso-", "c2s.ic.gov", "api.aws.ic.gov"},
    {"us-isob-", "sc2s.sgov.gov", "api.aws.scloud"},
    {"eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"},
    {"us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov"},
});

/// Without the suffix "Exception", and without the codes that contain "Throttl".
constexpr auto kTransientAwsCodes = std::to_array<std::string_view>(
    {"BandwidthLimitExceeded", "IDPCommunicationError", "InternalError", "InternalFailure",
     "InternalServerError", "LimitExceeded", "PriorRequestNotComplete",
     "ProvisionedThroughputExceeded", "RequestLimitExceeded", "RequestTimeout",
     "ServiceUnavailable", "ServiceUnavailableError", "SlowDown", "TooManyRequests",
     "TransactionInProgress"});

AwsPartition partition_of(std::string_view region) {
  for (const AwsPartition& partition : kAwsPartitions)
    if (region.starts_with(partition.region_prefix)) return partition;
  return {"", "amazonaws.com", "api.aws"};
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
  base::Digest digest{};  // stays zero if OpenSSL fails, and the server then refuses the request
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data(), nullptr);
  return std::string(base::as_view(digest));
}

std::string amz_date(std::int64_t now_ms) {
  const std::int64_t seconds = now_ms / 1000;
  const std::chrono::year_month_day date{
      std::chrono::sys_days(std::chrono::days(seconds / 86'400))};
  return fmt::format("{:04}{:02}{:02}T{:02}{:02}{:02}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
}

}  // namespace

std::string s3_host(std::string_view region, AwsHostOptions options) {
  return fmt::format("s3{}{}.{}.{}", options.is_fips ? "-fips" : "",
                     options.is_dual_stack ? ".dualstack" : "", region,
                     partition_of(region).domain);
}

std::string sts_host(std::string_view region, AwsHostOptions options) {
  const AwsPartition partition = partition_of(region);
  // In GovCloud the ordinary IPv4 endpoint is the FIPS endpoint.
  const bool has_suffix =
      options.is_fips && (options.is_dual_stack || !region.starts_with("us-gov-"));
  return fmt::format("sts{}.{}.{}", has_suffix ? "-fips" : "", region,
                     options.is_dual_stack ? partition.dual_stack_domain : partition.domain);
}

void sign_aws_request(env::HttpRequest& request, std::string_view body_hash,
                      const AwsCredentials& keys, std::string_view region,
                      std::string_view service) {
  std::string_view url = request.url;
  if (const std::size_t end = url.find("://"); end != std::string_view::npos)
    url.remove_prefix(end + 3);
  const std::string_view host = url.substr(0, url.find_first_of("/?"));
  url.remove_prefix(host.size());
  const std::string_view path = url.substr(0, url.find('?'));
  const std::string_view query = url.substr(std::min(path.size() + 1, url.size()));

  const std::string now = amz_date(env::system_clock().now_ms());
  request.headers["host"] = host;
  request.headers["x-amz-date"] = now;
  if (!keys.session_token.empty()) request.headers["x-amz-security-token"] = keys.session_token;
  std::string names;
  std::string lines;
  for (const auto& [name, value] : request.headers) {
    names.append(names.empty() ? "" : ";").append(name);
    lines += fmt::format("{}:{}\n", name, value);
  }

  const std::string canonical =
      fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, path.empty() ? "/" : path, query, lines,
                  names, body_hash);
  const std::string scope = fmt::format("{}/{}/{}/aws4_request", now.substr(0, 8), region, service);
  std::string key = fmt::format("AWS4{}", keys.secret_key);
  for (const std::string_view part : base::split_at(scope, '/')) key = hmac_sha256(key, part);
  const std::string text = fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", now, scope,
                                       base::hex_of(base::sha256(canonical)));
  request.headers["authorization"] =
      fmt::format("AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
                  keys.access_key, scope, names, base::hex(hmac_sha256(key, text)));
}

bool is_transient_aws_code(std::string_view code) {
  constexpr std::string_view kSuffix = "Exception";
  if (code.ends_with(kSuffix)) code.remove_suffix(kSuffix.size());
  return code.find("Throttl") != std::string_view::npos ||
         std::ranges::find(kTransientAwsCodes, code) != kTransientAwsCodes.end();
}

}  // namespace braid::store
