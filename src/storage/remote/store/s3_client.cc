// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/s3_client.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include "base/env/real.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/percent.h"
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
constexpr std::string_view kWrongClock =
    "this machine's clock differs too much from the server's; correct the clock";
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
    {"RequestTimeTooSkewed", ErrorCode::permission, kWrongClock},
    {"RequestExpired", ErrorCode::permission, kWrongClock},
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
    {"XAmzContentChecksumMismatch", ErrorCode::unavailable, kDamagedInTransit},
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
  if (is_transient_aws_code(name))
    error = Error(ErrorCode::unavailable, "the server is failing or limits the request rate");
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

std::string digest_in_base64(const base::Digest& digest, std::size_t size_bytes) {
  std::array<unsigned char, 64> text{};
  const int count = EVP_EncodeBlock(text.data(), digest.data(), static_cast<int>(size_bytes));
  return {text.begin(), text.begin() + count};
}

/// Empty if OpenSSL lacks MD5.
std::string md5_checksum(std::string_view body) {
  base::Digest md5{};
  unsigned size_bytes = 0;
  if (EVP_Digest(body.data(), body.size(), md5.data(), &size_bytes, EVP_md5(), nullptr) == 1)
    return digest_in_base64(md5, size_bytes);
  ERR_clear_error();  // the next TLS call of this thread would report it
  return {};
}

/// Object Lock and batch deletes require a checksum.
void add_checksum(std::string_view body, const base::Digest& sha256, env::HttpHeaders& headers) {
  if (uses_sha256_checksums()) {
    headers["x-amz-sdk-checksum-algorithm"] = "SHA256";
    headers["x-amz-checksum-sha256"] = digest_in_base64(sha256, sha256.size());
  } else {
    headers["content-md5"] = md5_checksum(body);
  }
}

/// Only these take encryption headers. S3 refuses them on a read and on a part of an upload.
bool creates_object(const S3Request& request) {
  return request.method == "PUT" ? !request.query.contains("uploadId")
                                 : request.method == "POST" && request.query.contains("uploads");
}

/// A request that was delayed succeeds with a new signature. The difference between the clocks is
/// not compensated, because commit times and retention follow this machine's clock.
bool is_stale_signature(const Error& error) {
  const std::string& name = *error.detail("s3_code");
  return name == "RequestTimeTooSkewed" || name == "RequestExpired";
}

/// Whether the store refused the credentials themselves, not the action.
bool is_token_error(const Error& error) {
  const std::string& name = *error.detail("s3_code");
  return name.find("Token") != std::string::npos || name == "InvalidAccessKeyId";
}

}  // namespace

bool uses_sha256_checksums() {
  static const bool kLacksMd5 = md5_checksum("").empty();
  return kLacksMd5;
}

std::string sha256_checksum(std::string_view body) {
  const base::Digest digest = base::sha256(body);
  return digest_in_base64(digest, digest.size());
}

std::string header_of(const env::HttpResponse& response, std::string_view name) {
  const auto found = response.headers.find(name);
  return found == response.headers.end() ? std::string() : found->second;
}

Result<BucketAddress> bucket_address(std::string_view endpoint, const std::string& aws_host,
                                     std::string_view bucket) {
  if (endpoint.empty()) {
    // AWS's certificate does not cover a bucket name with a dot.
    if (bucket.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string_view::npos)
      return BucketAddress{"https://", aws_host, fmt::format("/{}", bucket)};
    return BucketAddress{"https://", fmt::format("{}.{}", bucket, aws_host), ""};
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
  const base::Digest body_digest = base::sha256(request.body);
  const std::string body_hash = base::hex_of(body_digest);
  const std::string path =
      fmt::format("{}/{}", address_.path, base::percent_encode(request.key, "/"));
  std::string query;
  for (const auto& [name, value] : request.query)
    query += fmt::format("{}{}={}", query.empty() ? "" : "&", name, base::percent_encode(value));

  env::HttpRequest http{
      .method = request.method,
      .url = fmt::format("{}{}{}{}", endpoint(), path, query.empty() ? "" : "?", query),
      .headers = request.headers,
      .body = request.body,
      .timeout_ms = 0,
      .ca_file = settings_.ca_file};
  http.headers["x-amz-content-sha256"] = body_hash;
  if (request.method != "GET") http.headers.emplace("content-type", "application/octet-stream");
  if (request.method == "PUT" || request.query.contains("delete"))
    add_checksum(request.body, body_digest, http.headers);
  if (creates_object(request))
    http.headers.insert(settings_.encryption_headers.begin(), settings_.encryption_headers.end());
  sign_aws_request(http, body_hash, keys, settings_.region, "s3");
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
    if (creates_object(request) && *error.detail("s3_code") == "AccessDenied") {
      error = error.with("remedy",
                         "if the bucket requires encryption, check BRAID_S3_ENCRYPTION and "
                         "BRAID_S3_KMS_KEY_ID, and the permission to use that key");
    }
    // The refusal of a repeated write says nothing about the first.
    if (request.method != "GET" && stream->head().sent_count > 1 &&
        error.code() != ErrorCode::precondition_failed)
      return Error(ErrorCode::unavailable, error.message(), error.details());
    if (!is_first || error.code() != ErrorCode::permission) return error;
    if (!is_stale_signature(error) && !credentials_->replace(keys, is_token_error(error)))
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
