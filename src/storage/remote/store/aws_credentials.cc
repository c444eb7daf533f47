// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/aws_credentials.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <utility>

#include <fmt/format.h>
#include <simdjson.h>

#include "base/env/captured_process.h"
#include "base/env/env.h"
#include "base/env/fork.h"
#include "base/env/http.h"
#include "base/env/real.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/percent.h"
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
/// The pauses between this many attempts add up to about a second.
constexpr int kDoubtfulRefusalsMax = 8;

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

/// The file is read each time, because its owner rotates the token.
Result<std::string> token_of(const CredentialSource& source) {
  if (source.token_file.empty()) return source.token;
  BRAID_ASSIGN(std::string token,
               env::read_file(env::posix_file_system(), source.token_file, kCredentialBytesMax));
  return std::string(base::trim_end(token));
}

/// The requests for one set of credentials. A retry starts again with the first of them, so it has
/// a current token and signature.
class Issuer {
 public:
  using Attempt = std::function<Result<IssuedCredentials>(const AwsSettings&, Issuer&)>;

  explicit Issuer(const AwsSettings& settings)
      : settings_(settings), retry_(settings.retry, Effect::kRead) {}

  Result<IssuedCredentials> run(const Attempt& attempt) {
    Result<IssuedCredentials> issued = IssuedCredentials{};
    int doubtful_count = 0;
    const Status status = retry_.run([&]() -> Status {
      is_doubtful_ = false;
      issued = attempt(settings_, *this);
      if (issued) return Unit{};
      if (is_doubtful_ && ++doubtful_count < kDoubtfulRefusalsMax)
        return Error(ErrorCode::unavailable, issued.error().message());
      return issued.error();
    });
    if (status || is_doubtful_) return issued;
    return status.error();
  }

  /// The body of the reply. `secret` is what the request discloses.
  Result<std::string> ask(env::HttpRequest request, std::string_view secret) {
    const bool is_sts = request.method == "POST";
    request.response_bytes_max = kCredentialBytesMax;
    request.ca_file = settings_.ca_file;
    request.is_direct = !is_sts;
    request.stall_ms = retry_.attempt_ms();
    count_request("aws.credentials");
    BRAID_ASSIGN(env::HttpResponse response, env::HttpClient().send(request));
    if (response.status == 200) return std::move(response.body);
    S3Document refusal = parse_s3_document(response.body).value_or(S3Document{});
    const std::string& name = refusal.fields["Code"];
    const bool is_transient = response.status >= 500 || response.status == 429 ||
                              response.status == 408 || is_transient_aws_code(name);
    is_doubtful_ = name == "InvalidIdentityToken" || name == "RequestExpired" ||
                   (response.status == 401 && request.headers.contains("x-aws-ec2-metadata-token"));
    const std::string cause =
        name.empty() ? response.body : fmt::format("{}: {}", name, refusal.fields["Message"]);
    return Error(is_transient ? ErrorCode::unavailable : ErrorCode::permission,
                 fmt::format("the server returned HTTP status {}", response.status))
        .with("cause", quote_message(cause, {secret, base::percent_encode(secret)}));
  }

 private:
  const AwsSettings& settings_;
  Retry retry_;
  /// The last refusal may pass, but is a `permission` error if it lasts. For example, STS refuses a
  /// valid token while it cannot fetch the key of the identity provider.
  bool is_doubtful_ = false;
};

env::HttpRequest sts_request(const AwsSettings& settings, std::string_view form) {
  return {"POST", settings.sts_url, {{"content-type", "application/x-www-form-urlencoded"}}, form};
}

Result<IssuedCredentials> parse_sts_reply(std::string_view reply) {
  auto fields = parse_s3_document(reply).value_or(S3Document{}).fields;
  return issued_from({fields["AccessKeyId"], fields["SecretAccessKey"], fields["SessionToken"]},
                     fields["Expiration"]);
}

Result<IssuedCredentials> from_web_identity(const AwsSettings& settings, Issuer& issuer) {
  BRAID_ASSIGN(const std::string token, token_of(settings.source));
  const std::string form =
      fmt::format("Action=AssumeRoleWithWebIdentity&Version=2011-06-15&{}&WebIdentityToken={}",
                  settings.source.web_role, base::percent_encode(token));
  BRAID_ASSIGN(const std::string reply, issuer.ask(sts_request(settings, form), token));
  return parse_sts_reply(reply);
}

Result<IssuedCredentials> from_role(std::string_view role, const AwsCredentials& keys,
                                    const AwsSettings& settings, Issuer& issuer) {
  const std::string form = fmt::format("Action=AssumeRole&Version=2011-06-15&{}", role);
  env::HttpRequest request = sts_request(settings, form);
  sign_aws_request(request, base::hex_of(base::sha256(form)), keys, settings.region, "sts");
  BRAID_ASSIGN(const std::string reply, issuer.ask(std::move(request), keys.session_token));
  return parse_sts_reply(reply);
}

Result<IssuedCredentials> from_container(const AwsSettings& settings, Issuer& issuer) {
  BRAID_ASSIGN(const std::string token, token_of(settings.source));
  env::HttpRequest request{"GET", settings.source.address};
  if (!token.empty()) request.headers["authorization"] = token;
  BRAID_ASSIGN(const std::string reply, issuer.ask(std::move(request), token));
  return parse_credentials_json(reply, false);
}

/// IMDSv2: a session token, the name of the role, then its credentials.
Result<IssuedCredentials> from_instance(const AwsSettings& settings, Issuer& issuer) {
  const std::string& service = settings.source.address;
  env::HttpRequest request{"PUT", service + "/latest/api/token"};
  request.headers["x-aws-ec2-metadata-token-ttl-seconds"] = "300";
  BRAID_ASSIGN(const std::string token, issuer.ask(request, ""));
  request = {"GET", service + "/latest/meta-data/iam/security-credentials/"};
  request.headers["x-aws-ec2-metadata-token"] = base::trim_end(token);
  BRAID_ASSIGN(const std::string roles, issuer.ask(request, token));
  request.url += base::percent_encode(roles.substr(0, roles.find_first_of("\r\n")), "+=,@");
  BRAID_ASSIGN(const std::string reply, issuer.ask(request, token));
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
  const bool is_usable = now && now->source.kind == SourceKind::kKeys &&
                         now->endpoint == settings.endpoint &&
                         now->source.roles == settings.source.roles;
  return IssuedCredentials{is_usable ? now->source.keys : settings.source.keys};
}

Result<IssuedCredentials> attributed_to(std::string_view source, Result<IssuedCredentials> issued) {
  if (issued) return issued;
  const Error cause = issued.error().prefixed(fmt::format("no credentials from {}", source));
  // A missing token file must not read as an absent object.
  const bool is_transient = cause.kind() == ErrorKind::kUnavailable;
  return Error(is_transient ? ErrorCode::unavailable : ErrorCode::permission, cause.message(),
               cause.details());
}

Result<IssuedCredentials> from_source(const AwsSettings& settings) {
  Issuer issuer(settings);
  switch (settings.source.kind) {
    case SourceKind::kWebIdentity:
      return attributed_to("web identity (STS)", issuer.run(from_web_identity));
    case SourceKind::kProcess: return attributed_to("credential_process", from_process(settings));
    case SourceKind::kContainer:
      return attributed_to("the container endpoint", issuer.run(from_container));
    case SourceKind::kInstance:
      return attributed_to("instance metadata", issuer.run(from_instance));
    case SourceKind::kKeys: break;
  }
  return from_files(settings);
}

Result<IssuedCredentials> fetch_credentials(const AwsSettings& settings) {
  BRAID_ASSIGN(IssuedCredentials issued, from_source(settings));
  for (const std::string& role : settings.source.roles) {
    const auto assume = std::bind_front(from_role, role, issued.keys);
    BRAID_ASSIGN(issued,
                 attributed_to("the profile's role_arn (STS)", Issuer(settings).run(assume)));
  }
  return issued;
}

bool is_plain_keys(const CredentialSource& source) {
  return source.kind == SourceKind::kKeys && source.roles.empty();
}

/// The providers whose keys may have come from a file.
class KeyProviders {
 public:
  void add(const std::shared_ptr<CredentialProvider>& provider) {
    const env::Lock lock(mutex_);
    std::erase_if(providers_, [](const auto& known) { return known.expired(); });
    providers_.push_back(provider);
  }
  std::vector<std::weak_ptr<CredentialProvider>> list() {
    const env::Lock lock(mutex_);
    return providers_;
  }

 private:
  env::Mutex mutex_;
  std::vector<std::weak_ptr<CredentialProvider>> providers_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace

std::optional<std::int64_t> parse_expiration(std::string_view text) {
  bool is_valid = true;
  // Takes the digits, and one of the separators if there are any.
  const auto take = [&](std::size_t digits, unsigned most, std::string_view separators) {
    const auto value = text.size() < digits
                           ? std::nullopt
                           : base::parse_number<std::uint64_t>(text.substr(0, digits));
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
  return std::string(base::trim_end(message));
}

std::shared_ptr<CredentialProvider> CredentialProvider::of(const AwsSettings& settings) {
  auto fresh = std::make_shared<CredentialProvider>(settings);
  const CredentialSource& source = settings.source;
  if (source.kind == SourceKind::kKeys) env::per_process<KeyProviders>().add(fresh);
  if (is_plain_keys(source)) return fresh;
  std::string key = fmt::format(
      "credentials\n{}\n{}\n{}\n{}\n{}\n{}\n{}", static_cast<int>(source.kind), source.address,
      source.token_file, source.token, source.web_role, source.keys.access_key, settings.sts_url);
  for (const std::string& role : source.roles) key.append("\n").append(role);
  return std::static_pointer_cast<CredentialProvider>(share_in_process(key, std::move(fresh)));
}

Status CredentialProvider::reload_all() {
  Status outcome = Unit{};
  for (const auto& known : env::per_process<KeyProviders>().list()) {
    const auto provider = known.lock();
    if (provider == nullptr) continue;
    BRAID_TRY(load_aws_settings());
    const Cached next = provider->renew(provider->cached());
    if (next.failure) outcome = *next.failure;
  }
  return outcome;
}

CredentialProvider::CredentialProvider(AwsSettings settings) : settings_(std::move(settings)) {
  if (is_plain_keys(settings_.source))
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
  if (!is_token_error && !is_plain_keys(settings_.source)) return false;
  return renew(seen).keys != refused;
}

}  // namespace braid::store
