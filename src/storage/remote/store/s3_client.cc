// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/s3_client.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <utility>

#include <fmt/format.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/env/real.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/remote/store/location.h"
#include "storage/remote/store/s3_xml.h"

namespace braid::store {
namespace {

constexpr std::size_t kDocumentBytesMax = std::size_t{16} << 20;
constexpr std::int64_t kSlowStoreNs = 60'000'000'000;

struct KnownS3Error {
  std::string_view name;
  ErrorCode code;
  std::string_view message;
};

constexpr std::string_view kWrongRegion = "the bucket is in another region; set AWS_REGION";
constexpr std::string_view kDamagedInTransit = "the request did not match its checksum";
constexpr std::string_view kThrottled = "the server limits the request rate";
constexpr auto kKnownS3Errors = std::to_array<KnownS3Error>({
    {"NoSuchKey", ErrorCode::not_found, "the object does not exist"},
    {"NoSuchVersion", ErrorCode::not_found, "the version does not exist"},
    {"NoSuchBucket", ErrorCode::bad_request, "the bucket does not exist; create it first"},
    {"InvalidBucketName", ErrorCode::bad_request, "the bucket name is not valid"},
    {"SignatureDoesNotMatch", ErrorCode::permission,
     "the signature was refused; check AWS_SECRET_ACCESS_KEY"},
    {"InvalidAccessKeyId", ErrorCode::permission,
     "the access key is unknown; check AWS_ACCESS_KEY_ID"},
    {"ExpiredToken", ErrorCode::permission, "the credentials have expired; renew them"},
    {"TokenRefreshRequired", ErrorCode::permission, "the credentials have expired; renew them"},
    {"InvalidToken", ErrorCode::permission, "the token was refused; check AWS_SESSION_TOKEN"},
    {"InvalidTokenId", ErrorCode::permission, "the token was refused; check AWS_SESSION_TOKEN"},
    {"AccessDenied", ErrorCode::permission,
     "access denied; reading needs s3:ListBucket and s3:GetObject, and writing also s3:PutObject "
     "and s3:DeleteObject"},
    {"RequestTimeTooSkewed", ErrorCode::permission,
     "this machine's clock differs too much from the server's; correct the clock"},
    {"AuthorizationHeaderMalformed", ErrorCode::bad_request,
     "the region or the form of the access key is wrong; check AWS_REGION"},
    {"PermanentRedirect", ErrorCode::bad_request, kWrongRegion},
    {"InvalidRegion", ErrorCode::bad_request, kWrongRegion},
    {"IllegalLocationConstraintException", ErrorCode::bad_request, kWrongRegion},
    {"ConditionalRequestConflict", ErrorCode::unavailable, "another write to the key is running"},
    {"OperationAborted", ErrorCode::unavailable, "another write to the key is running"},
    {"RequestTimeout", ErrorCode::unavailable, "the request was sent too slowly"},
    {"IncompleteBody", ErrorCode::unavailable, "the request was cut short"},
    {"BadDigest", ErrorCode::unavailable, kDamagedInTransit},
    {"XAmzContentSHA256Mismatch", ErrorCode::unavailable, kDamagedInTransit},
    {"SlowDown", ErrorCode::unavailable, kThrottled},
    {"Throttling", ErrorCode::unavailable, kThrottled},
    {"ThrottlingException", ErrorCode::unavailable, kThrottled},
    {"KMS.ThrottlingException", ErrorCode::unavailable, kThrottled},
    {"RequestLimitExceeded", ErrorCode::unavailable, kThrottled},
    {"InvalidObjectState", ErrorCode::permission,
     "the object is in an archive storage class; restore it, and exclude the prefix from the "
     "lifecycle rule"},
    {"EntityTooLarge", ErrorCode::resource_limit, "the object is too large for the store"},
    {"QuotaExceeded", ErrorCode::no_space, "the bucket's quota is used up"},
    {"XMinioAdminBucketQuotaExceeded", ErrorCode::no_space, "the bucket's quota is used up"},
});

ErrorCode code_of_http_status(int status) {
  switch (status) {
    case 401:
    case 403: return ErrorCode::permission;
    case 412: return ErrorCode::precondition_failed;
    case 413: return ErrorCode::resource_limit;
    case 405:
    case 501: return ErrorCode::unsupported;
    case 507: return ErrorCode::no_space;
    case 200:  // the error arose after the status was sent
    case 408:
    case 429:
    case 499: return ErrorCode::unavailable;
    default: return status >= 500 ? ErrorCode::unavailable : ErrorCode::bad_request;
  }
}

Error s3_error(const env::HttpResponse& response, const AwsCredentials& keys) {
  const auto quoted = [&keys](const std::string& text) {
    return quote_message(text, {keys.session_token, keys.secret_key, keys.access_key});
  };
  auto fields = parse_s3_document(response.body).value_or(S3Document{}).fields;
  const std::string name = quote_message(fields["Code"].substr(0, 100), {});
  Error error(code_of_http_status(response.status),
              fmt::format("the server returned HTTP status {}", response.status));
  if (name.empty() && response.status < 500)
    error = error.with("remedy", "check that AWS_ENDPOINT_URL names an S3 server");
  for (const KnownS3Error& known : kKnownS3Errors)
    if (known.name == name) error = Error(known.code, std::string(known.message));
  // A proxy replies in plain text or HTML.
  const bool is_plain = response.body.find('<') == std::string::npos;
  const std::string cause = quoted(is_plain ? response.body : fields["Message"]);
  if (!cause.empty()) error = error.with("cause", cause);
  std::string region = header_of(response, "x-amz-bucket-region");
  if (region.empty()) region = fields["Region"];
  if (is_plain_name(region)) error = error.with("bucket_region", region);
  return error.with("status", std::to_string(response.status)).with("s3_code", name);
}

Result<env::HttpResponse> read_response(env::HttpStream& stream) {
  env::HttpResponse response;
  response.status = stream.head().status;
  response.headers = stream.head().headers;
  std::array<char, 4096> buffer{};
  while (response.body.size() <= kDocumentBytesMax) {
    BRAID_ASSIGN(const std::size_t count, stream.read(buffer.data(), buffer.size()));
    if (count == 0) return response;
    response.body.append(buffer.data(), count);
  }
  return Error(ErrorCode::unavailable, "the server's reply exceeds 16 MiB");
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
  base::Digest digest{};  // stays zero if OpenSSL fails, and the server then refuses the request
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data(), nullptr);
  return std::string(base::as_view(digest));
}

std::string digest_in_base64(const base::Digest& digest, std::size_t size_bytes) {
  std::array<unsigned char, 64> text{};
  const int count = EVP_EncodeBlock(text.data(), digest.data(), static_cast<int>(size_bytes));
  return {text.begin(), text.begin() + count};
}

/// Object Lock and batch deletes require a checksum. Content-MD5 is the one that all stores accept,
/// but OpenSSL lacks MD5 in FIPS mode.
void add_checksum(std::string_view body, const base::Digest& sha256, env::HttpHeaders& headers) {
  base::Digest md5{};
  unsigned size_bytes = 0;
  if (EVP_Digest(body.data(), body.size(), md5.data(), &size_bytes, EVP_md5(), nullptr) == 1) {
    headers["content-md5"] = digest_in_base64(md5, size_bytes);
  } else {
    headers["x-amz-checksum-sha256"] = digest_in_base64(sha256, sha256.size());
  }
}

/// Whether the store refused the credentials themselves, not the action.
bool is_token_error(const Error& error) {
  const std::string& name = *error.detail("s3_code");
  return name.find("Token") != std::string::npos || name == "InvalidAccessKeyId";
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

std::string header_of(const env::HttpResponse& response, std::string_view name) {
  const auto found = response.headers.find(name);
  return found == response.headers.end() ? std::string() : found->second;
}

Result<BucketAddress> bucket_address(std::string_view endpoint, std::string_view region,
                                     std::string_view bucket) {
  if (endpoint.empty()) {
    const std::string host =
        fmt::format("s3.{}.amazonaws.com{}", region, region.starts_with("cn-") ? ".cn" : "");
    // AWS's certificate does not cover a bucket name with a dot.
    if (bucket.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string_view::npos)
      return BucketAddress{"https://", host, fmt::format("/{}", bucket)};
    return BucketAddress{"https://", fmt::format("{}.{}", bucket, host), ""};
  }
  while (endpoint.ends_with('/')) endpoint.remove_suffix(1);
  const std::string scheme = endpoint.starts_with("http://") ? "http://" : "https://";
  if (!endpoint.starts_with(scheme) || endpoint[scheme.size()] == '/' ||
      endpoint.find_first_of("@?# ") != std::string_view::npos) {
    return Error(ErrorCode::bad_request,
                 "AWS_ENDPOINT_URL must have the form https://HOST[:PORT] or http://HOST[:PORT]");
  }
  endpoint.remove_prefix(scheme.size());
  const std::size_t slash = std::min(endpoint.find('/'), endpoint.size());
  return BucketAddress{scheme, std::string(endpoint.substr(0, slash)),
                       fmt::format("{}/{}", endpoint.substr(slash), bucket)};
}

S3Client::S3Client(AwsSettings settings, BucketAddress address)
    : settings_(std::move(settings)),
      address_(std::move(address)),
      http_(std::static_pointer_cast<env::HttpClient>(
          share_in_process(address_.scheme + address_.host, std::make_shared<env::HttpClient>()))),
      credentials_(CredentialProvider::of(settings_)) {}

Retry S3Client::retry(Effect effect) const {
  RetryPolicy policy = settings_.retry;
  if (env::system_clock().steady_ns() < slow_until_ns_) policy.silence_ms = 0;
  return {policy, effect};
}

env::HttpRequest S3Client::sign(const S3Request& request, const AwsCredentials& keys) const {
  const std::string now = amz_date(env::system_clock().now_ms());
  const base::Digest body_digest = base::sha256(request.body);
  const std::string body_hash = base::hex_of(body_digest);
  const std::string path = fmt::format("{}/{}", address_.path, percent_encode(request.key, "/"));
  std::string query;
  for (const auto& [name, value] : request.query)
    query += fmt::format("{}{}={}", query.empty() ? "" : "&", name, percent_encode(value));

  env::HttpRequest http{
      .method = request.method,
      .url = fmt::format("{}{}{}{}", endpoint(), path, query.empty() ? "" : "?", query),
      .headers = request.headers,
      .body = request.body,
      .timeout_ms = 0,
      .ca_file = settings_.ca_file};
  http.headers["host"] = address_.host;
  http.headers["x-amz-date"] = now;
  http.headers["x-amz-content-sha256"] = body_hash;
  if (!keys.session_token.empty()) http.headers["x-amz-security-token"] = keys.session_token;
  if (request.method != "GET") http.headers.emplace("content-type", "application/octet-stream");
  if (request.method == "PUT" || request.query.contains("delete"))
    add_checksum(request.body, body_digest, http.headers);
  std::string names;
  std::string lines;
  for (const auto& [name, value] : http.headers) {
    names.append(names.empty() ? "" : ";").append(name);
    lines += fmt::format("{}:{}\n", name, value);
  }

  const std::string canonical =
      fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, path, query, lines, names, body_hash);
  const std::string scope =
      fmt::format("{}/{}/s3/aws4_request", now.substr(0, 8), settings_.region);
  std::string key = fmt::format("AWS4{}", keys.secret_key);
  for (const std::string_view part : split_at(scope, '/')) key = hmac_sha256(key, part);
  const std::string text = fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", now, scope,
                                       base::hex_of(base::sha256(canonical)));
  http.headers["authorization"] =
      fmt::format("AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
                  keys.access_key, scope, names, base::hex(hmac_sha256(key, text)));
  return http;
}

Result<std::unique_ptr<env::HttpStream>> S3Client::open_signed(const S3Request& request,
                                                               const AwsCredentials& keys,
                                                               Retry& retry) {
  env::HttpRequest http = sign(request, keys);
  http.stall_ms = request.is_slow ? retry.remaining_ms() : retry.attempt_ms();
  http.needs_new_connection = retry.follows_silence();
  count_request(request.kind);
  const std::int64_t start_ns = env::system_clock().steady_ns();
  auto stream = http_->open(std::move(http));
  if (!stream && stream.error().code() == ErrorCode::bad_request)
    return stream.error().with("remedy", "check AWS_ENDPOINT_URL and AWS_CA_BUNDLE");
  if (!stream) return stream;
  const std::int64_t end_ns = env::system_clock().steady_ns();
  const bool may_take_long =
      request.is_slow || (request.body.size() > kSmallBytesMax && !retry.follows_silence());
  if (!may_take_long && (end_ns - start_ns) / 1'000'000 >= settings_.retry.silence_ms)
    slow_until_ns_ = end_ns + kSlowStoreNs;
  const env::HttpResponse& head = (*stream)->head();
  if (head.sent_count > 1) RequestScope::note_retry();
  const std::string version = header_of(head, "x-amz-version-id");
  const bool is_versioned =
      (!version.empty() && version != "null") || header_of(head, "x-amz-delete-marker") == "true";
  if (request.method != "GET" && is_versioned) has_seen_versions_ = true;
  return stream;
}

Result<std::unique_ptr<env::HttpStream>> S3Client::open(const S3Request& request, Retry& retry) {
  for (bool is_first = true;; is_first = false) {
    BRAID_ASSIGN(const AwsCredentials keys, credentials_->get());
    BRAID_ASSIGN(auto stream, open_signed(request, keys, retry));
    if (stream->head().status / 100 == 2) return stream;
    BRAID_ASSIGN(const env::HttpResponse response, read_response(*stream));
    Error error = s3_error(response, keys);
    // The refusal of a repeated write says nothing about the first.
    if (request.method != "GET" && stream->head().sent_count > 1 &&
        error.code() != ErrorCode::precondition_failed)
      return Error(ErrorCode::unavailable, error.message(), error.details());
    if (!is_first || error.code() != ErrorCode::permission ||
        !credentials_->replace(keys, is_token_error(error)))
      return error;
  }
}

Result<env::HttpResponse> S3Client::send(const S3Request& request, Retry& retry) {
  BRAID_ASSIGN(const auto stream, open(request, retry));
  BRAID_ASSIGN(env::HttpResponse response, read_response(*stream));
  if (request.method != "POST" ||
      parse_s3_document(response.body).value_or(S3Document{}).root != "Error")
    return response;
  BRAID_ASSIGN(const AwsCredentials keys, credentials_->get());
  return s3_error(response, keys);
}

}  // namespace braid::store
