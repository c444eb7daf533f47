// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/aws_credentials.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

#include <fmt/format.h>
#include <simdjson.h>

#include "base/env/captured_process.h"
#include "base/env/env.h"
#include "base/env/http.h"
#include "base/env/real.h"
#include "base/util/utf8.h"
#include "storage/remote/store/location.h"
#include "storage/remote/store/s3_xml.h"

namespace braid::store {
namespace {

using SourceKind = CredentialSource::Kind;

constexpr std::size_t kCredentialBytesMax = std::size_t{1} << 20;
constexpr std::size_t kQuotedBytesMax = 500;
constexpr std::uint32_t kProcessTimeoutMs = 60'000;
constexpr std::int64_t kRenewAheadMs = 300'000;
constexpr std::int64_t kStaleAheadMs = 30'000;
/// Credentials that look expired on arrival are used this long, because the clocks may differ.
constexpr std::int64_t kLifetimeMsMin = 1'000;
constexpr std::int64_t kRenewalPauseMs = 5'000;

std::int64_t wall_ms() { return env::system_clock().now_ms(); }

Error bad_credentials(std::string_view problem) {
  return {ErrorCode::permission, fmt::format("the reply {}", problem)};
}

Result<IssuedCredentials> issued_from(AwsCredentials keys, std::string_view expiration) {
  if (keys.access_key.empty() || keys.secret_key.empty())
    return bad_credentials("lacks AccessKeyId or SecretAccessKey");
  IssuedCredentials issued{std::move(keys), parse_expiration(expiration)};
  if (issued.expires_ms || expiration.empty()) return issued;
  return bad_credentials("has an Expiration that is not a time such as 2030-01-31T12:00:00Z");
}

std::string without_final_space(std::string text) {
  text.erase(text.find_last_not_of(" \t\r\n") + 1);
  return text;
}

/// The file is read each time, because its owner rotates the token.
Result<std::string> token_of(const CredentialSource& source) {
  if (source.token_file.empty()) return source.token;
  BRAID_ASSIGN(std::string token,
               env::read_file(env::posix_file_system(), source.token_file, kCredentialBytesMax));
  return without_final_space(std::move(token));
}

/// The body of the reply, with retries. `secret` is what the request discloses.
Result<std::string> ask_issuer(const AwsSettings& settings, env::HttpRequest request,
                               std::string_view secret) {
  request.response_bytes_max = kCredentialBytesMax;
  request.ca_file = settings.ca_file;
  request.is_direct = settings.source.kind != SourceKind::kWebIdentity;
  Retry retry(settings.retry, Effect::kRead);
  std::string body;
  BRAID_TRY(retry.run([&]() -> Status {
    request.stall_ms = retry.attempt_ms();
    count_request("aws.credentials");
    BRAID_ASSIGN(env::HttpResponse response, env::HttpClient().send(request));
    if (response.status == 200) {
      body = std::move(response.body);
      return Unit{};
    }
    S3Document refusal = parse_s3_document(response.body).value_or(S3Document{});
    const std::string& name = refusal.fields["Code"];
    const bool is_transient = response.status >= 500 || response.status == 429 ||
                              name == "Throttling" || name == "IDPCommunicationError";
    const std::string cause =
        name.empty() ? response.body : fmt::format("{}: {}", name, refusal.fields["Message"]);
    return Error(is_transient ? ErrorCode::unavailable : ErrorCode::permission,
                 fmt::format("the server returned HTTP status {}", response.status))
        .with("cause", quote_message(cause, {secret, percent_encode(secret)}));
  }));
  return body;
}

Result<IssuedCredentials> from_web_identity(const AwsSettings& settings) {
  const CredentialSource& source = settings.source;
  BRAID_ASSIGN(const std::string token, token_of(source));
  const std::string form = fmt::format(
      "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn={}&RoleSessionName={}"
      "&WebIdentityToken={}",
      percent_encode(source.role_arn), percent_encode(source.session_name), percent_encode(token));
  const env::HttpHeaders headers{{"content-type", "application/x-www-form-urlencoded"}};
  BRAID_ASSIGN(const std::string reply,
               ask_issuer(settings, {"POST", source.address, headers, form}, token));
  auto fields = parse_s3_document(reply).value_or(S3Document{}).fields;
  return issued_from({fields["AccessKeyId"], fields["SecretAccessKey"], fields["SessionToken"]},
                     fields["Expiration"]);
}

Result<IssuedCredentials> from_container(const AwsSettings& settings) {
  BRAID_ASSIGN(const std::string token, token_of(settings.source));
  env::HttpRequest request{"GET", settings.source.address};
  if (!token.empty()) request.headers["authorization"] = token;
  BRAID_ASSIGN(const std::string reply, ask_issuer(settings, std::move(request), token));
  return parse_credentials_json(reply, false);
}

/// IMDSv2: a session token, the name of the role, then its credentials.
Result<IssuedCredentials> from_instance(const AwsSettings& settings) {
  const std::string& service = settings.source.address;
  env::HttpRequest request{"PUT", service + "/latest/api/token"};
  request.headers["x-aws-ec2-metadata-token-ttl-seconds"] = "300";
  BRAID_ASSIGN(const std::string token, ask_issuer(settings, request, ""));
  request = {"GET", service + "/latest/meta-data/iam/security-credentials/"};
  request.headers["x-aws-ec2-metadata-token"] = without_final_space(token);
  BRAID_ASSIGN(const std::string roles, ask_issuer(settings, request, token));
  request.url += percent_encode(roles.substr(0, roles.find_first_of("\r\n")), "+=,@");
  BRAID_ASSIGN(const std::string reply, ask_issuer(settings, request, token));
  return parse_credentials_json(reply, false);
}

Result<IssuedCredentials> from_process(const AwsSettings& settings) {
  BRAID_ASSIGN(
      const std::string output,
      env::capture_output(settings.source.address, kProcessTimeoutMs, kCredentialBytesMax));
  return parse_credentials_json(output, true);
}

/// Another program may have put new keys into the credentials file.
Result<IssuedCredentials> from_files(const AwsSettings& settings) {
  const auto now = load_aws_settings();
  const bool is_usable =
      now && now->source.kind == SourceKind::kKeys && now->endpoint == settings.endpoint;
  return IssuedCredentials{is_usable ? now->source.keys : settings.source.keys};
}

Result<IssuedCredentials> fetch_credentials(const AwsSettings& settings) {
  const auto from = [](std::string_view source, Result<IssuedCredentials> issued) {
    if (issued) return issued;
    const Error cause = issued.error().prefixed(fmt::format("no credentials from {}", source));
    // A missing token file must not read as an absent object.
    const bool is_transient = cause.kind() == ErrorKind::kUnavailable;
    return Result<IssuedCredentials>(
        Error(is_transient ? ErrorCode::unavailable : ErrorCode::permission, cause.message(),
              cause.details()));
  };
  switch (settings.source.kind) {
    case SourceKind::kWebIdentity: return from("web identity (STS)", from_web_identity(settings));
    case SourceKind::kProcess: return from("credential_process", from_process(settings));
    case SourceKind::kContainer: return from("the container endpoint", from_container(settings));
    case SourceKind::kInstance: return from("instance metadata", from_instance(settings));
    case SourceKind::kKeys: break;
  }
  return from_files(settings);
}

}  // namespace

std::optional<std::int64_t> parse_expiration(std::string_view text) {
  bool is_valid = true;
  // Takes the digits, and one of the separators if there are any.
  const auto take = [&](std::size_t digits, unsigned most, std::string_view separators) {
    const auto value = text.size() < digits ? std::nullopt : parse_unsigned(text.substr(0, digits));
    text.remove_prefix(std::min(digits, text.size()));
    const bool is_separated = !text.empty() && separators.find(text[0]) != std::string_view::npos;
    if (is_separated) text.remove_prefix(1);
    is_valid = is_valid && value && *value <= most && (is_separated || separators.empty());
    return static_cast<unsigned>(value.value_or(0));
  };
  const std::chrono::year_month_day date{std::chrono::year(static_cast<int>(take(4, 9999, "-"))),
                                         std::chrono::month(take(2, 12, "-")),
                                         std::chrono::day(take(2, 31, "Tt "))};
  std::int64_t minutes = std::int64_t{take(2, 23, ":")} * 60;
  minutes += take(2, 59, ":");
  const std::int64_t seconds = take(2, 60, "");
  if (text.starts_with('.'))
    text.remove_prefix(std::min(text.find_first_not_of("0123456789", 1), text.size()));
  if (text.starts_with('+') || text.starts_with('-')) {
    const std::int64_t sign = text[0] == '+' ? 1 : -1;
    text.remove_prefix(1);
    minutes -= sign * 60 * take(2, 23, text.size() == 4 ? "" : ":");
    minutes -= sign * take(2, 59, "");
  } else if (text == "Z" || text == "z") {
    text = {};
  }
  if (!is_valid || !text.empty() || !date.ok()) return std::nullopt;
  const std::int64_t days = std::chrono::sys_days(date).time_since_epoch().count();
  return ((days * 86'400) + (minutes * 60) + seconds) * 1000;
}

Result<IssuedCredentials> parse_credentials_json(std::string_view text, bool is_process) {
  const simdjson::padded_string padded(text);
  simdjson::dom::parser parser;
  simdjson::dom::object reply;
  if (parser.parse(padded).get(reply) != simdjson::SUCCESS)
    return bad_credentials("is not a JSON object");
  std::int64_t version = 0;
  if (is_process && (reply["Version"].get(version) != simdjson::SUCCESS || version != 1))
    return bad_credentials("must have \"Version\": 1");
  const auto field = [&reply](std::string_view name) {
    std::string_view value;
    return reply[name].get(value) == simdjson::SUCCESS ? std::string(value) : std::string();
  };
  return issued_from({field("AccessKeyId"), field("SecretAccessKey"),
                      field(is_process ? "SessionToken" : "Token")},
                     field("Expiration"));
}

std::string quote_message(std::string message, std::initializer_list<std::string_view> secrets) {
  constexpr std::string_view kHidden = "***";
  for (const std::string_view secret : secrets) {
    if (secret.empty()) continue;
    for (std::size_t at = message.find(secret); at < kQuotedBytesMax;
         at = message.find(secret, at + kHidden.size()))
      message.replace(at, secret.size(), kHidden);
  }
  message.resize(base::utf8_end(std::string_view(message).substr(0, kQuotedBytesMax)));
  std::ranges::replace_if(message, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return without_final_space(std::move(message));
}

std::shared_ptr<CredentialProvider> CredentialProvider::of(const AwsSettings& settings) {
  auto fresh = std::make_shared<CredentialProvider>(settings);
  const CredentialSource& source = settings.source;
  if (source.kind == SourceKind::kKeys) return fresh;
  const std::string key = fmt::format(
      "credentials\n{}\n{}\n{}\n{}\n{}\n{}", static_cast<int>(source.kind), source.address,
      source.token_file, source.token, source.role_arn, source.session_name);
  return std::static_pointer_cast<CredentialProvider>(share_in_process(key, std::move(fresh)));
}

CredentialProvider::CredentialProvider(AwsSettings settings) : settings_(std::move(settings)) {
  if (settings_.source.kind == SourceKind::kKeys)
    cached_ = {settings_.source.keys, 0, env::kNever, env::kNever, env::kNever, {}};
}

CredentialProvider::Cached CredentialProvider::cached() {
  const env::Lock lock(mutex_);
  return cached_;
}

CredentialProvider::Cached CredentialProvider::renew(const Cached& seen) {
  const env::Lock fetching(fetch_mutex_);
  Cached next = cached();
  if (next.fetch_count != seen.fetch_count) return next;
  ++next.fetch_count;
  const auto issued = fetch_credentials(settings_);
  const std::int64_t now_ms = wall_ms();
  if (!issued) {
    next.failure = issued.error();
    next.renew_ms = std::max(next.renew_ms, now_ms + kRenewalPauseMs);
    next.stale_ms = std::min(std::max(next.stale_ms, next.renew_ms), next.expires_ms);
  } else if (const auto expires_ms = issued->expires_ms) {
    const std::int64_t lifetime_ms = std::max(*expires_ms - now_ms, kLifetimeMsMin);
    const std::int64_t end_ms = now_ms + lifetime_ms;
    next = {issued->keys,
            next.fetch_count,
            end_ms - std::min(kRenewAheadMs, lifetime_ms / 2),
            end_ms - std::min(kStaleAheadMs, lifetime_ms / 4),
            end_ms,
            {}};
  } else {
    next = {issued->keys, next.fetch_count, env::kNever, env::kNever, env::kNever, {}};
  }
  const env::Lock lock(mutex_);
  cached_ = next;
  return next;
}

// The request that notices may be a lease renewal, which cannot wait for a slow source.
void CredentialProvider::renew_in_background() {
  const env::Lock lock(mutex_);
  if (renewer_ == nullptr) {
    renewer_ = env::real_env().workers.start("credentials", [this] {
      if (const Cached seen = cached(); wall_ms() >= seen.renew_ms) renew(seen);
      return env::NextStep::when_woken();
    });
  }
  renewer_->wake();
}

Result<AwsCredentials> CredentialProvider::get() {
  const Cached seen = cached();
  const std::int64_t now_ms = wall_ms();
  if (now_ms < seen.stale_ms) {
    if (now_ms >= seen.renew_ms) renew_in_background();
    return seen.keys;
  }
  const Cached next = renew(seen);
  if (next.failure && wall_ms() >= next.expires_ms) return *next.failure;
  return next.keys;
}

bool CredentialProvider::replace(const AwsCredentials& refused, bool is_token_error) {
  const Cached seen = cached();
  if (seen.keys != refused) return true;
  // New temporary credentials would have the same permissions.
  if (!is_token_error && settings_.source.kind != SourceKind::kKeys) return false;
  return renew(seen).keys != refused;
}

}  // namespace braid::store
