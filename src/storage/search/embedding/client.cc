// SPDX-License-Identifier: Apache-2.0
#include "storage/search/embedding/client.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "base/util/utf8.h"
#include "storage/schema/vector_models.h"
#include "storage/search/embedding/prefixes.h"

namespace braid::embedding {
namespace {

constexpr std::uint32_t kBatchTextsMax = 2'048;  // OpenAI's limit
/// A lowered batch size doubles after so many full batches, since long texts may have lowered it.
constexpr std::uint32_t kBatchesBeforeGrowth = 32;
constexpr std::size_t kReasonBytesMax = 400;
constexpr std::int64_t kWaitPollNs = 20'000'000;
// Generous enough for indented JSON.
constexpr std::size_t kResponseBaseBytes = std::size_t{1} << 20;
constexpr std::size_t kComponentBytesMax = 64;

Error invalid_option(const char* name, std::string_view requirement) {
  return Error(ErrorCode::bad_request, fmt::format("the embedding option {} {}", name, requirement))
      .with("option", name);
}

Status check_range(const char* name, std::uint32_t value, std::uint32_t low, std::uint32_t high) {
  if (value >= low && value <= high) return Unit{};
  return invalid_option(name, fmt::format("must be between {} and {}", low, high));
}

bool is_visible_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

Status check_url(std::string_view url) {
  if (!url.starts_with("http://") && !url.starts_with("https://"))
    return invalid_option("url", "must begin with http:// or https://");
  url.remove_prefix(url.find("//") + 2);
  const std::string_view authority = url.substr(0, url.find_first_of("/?"));
  if (authority.empty() || !is_visible_ascii(url) || url.find('#') != std::string_view::npos)
    return invalid_option("url", "must name a host, and be ASCII without spaces or \"#\"");
  if (authority.find('@') != std::string_view::npos)
    return invalid_option("url", "must not contain credentials; use the API key");
  return Unit{};
}

bool is_worth_retrying(const Diagnosis& diagnosis, bool is_patient) {
  return diagnosis.wait_ms <= kDelayMsMax &&
         (diagnosis.cause == Cause::kRateLimit || diagnosis.cause == Cause::kTransient ||
          (diagnosis.cause == Cause::kServerError && is_patient));
}

bool is_wrong_path(int status) { return status == 404 || status == 405 || status / 100 == 3; }

std::pair<ErrorCode, const char*> code_and_remedy(Cause cause) {
  switch (cause) {
    // Not `unauthenticated`, which would tell the caller that its own credentials are wrong.
    case Cause::kCredentials:
      return {ErrorCode::unavailable, "the operator must check the embedding endpoint's API key"};
    case Cause::kQuota: return {ErrorCode::busy, "check the account's quota and billing"};
    case Cause::kRateLimit: return {ErrorCode::busy, "retry later, or allow more retries"};
    case Cause::kTransient: return {ErrorCode::unavailable, "retry later"};
    case Cause::kServerError:
      return {ErrorCode::unavailable, "retry later, or check that the texts fit the model"};
    case Cause::kRedirect:
      return {ErrorCode::bad_request, "redirects are not followed; configure the final URL"};
    case Cause::kSize:
      return {ErrorCode::bad_request, "shorten the text, or split it among several nodes"};
    case Cause::kInvalid: return {ErrorCode::bad_request, "check the model and the text"};
    case Cause::kSettings: break;
  }
  return {ErrorCode::bad_request, "check the model and the URL; most URLs end in /v1"};
}

}  // namespace

Status validate(const EmbeddingOptions& options) {
  BRAID_TRY(check_url(options.url));
  if (!is_visible_ascii(options.api_key))
    return invalid_option("api_key", "must be ASCII without spaces or line breaks");
  if (base::utf8_end(options.model) != options.model.size())
    return invalid_option("model", "must be UTF-8");
  BRAID_TRY(check_range("batch_size", options.batch_size, 1, kBatchTextsMax));
  BRAID_TRY(check_range("timeout_ms", options.timeout_ms, 1, 3'600'000));
  BRAID_TRY(check_range("retries", options.retries, 0, 20));
  return check_range("retry_delay_ms", options.retry_delay_ms, 0, kDelayMsMax);
}

Client::Client(const env::Env& env, EmbeddingOptions options)
    : clock_(env.clock),
      random_(env.random),
      options_(std::move(options)),
      route_(route_of(options_.url)) {}

std::string Client::default_model() const {
  PrefixedModel model = PrefixedModel::parse(options_.model);
  const Route configured = route_of(options_.url);
  if (model.name.empty()) model.name = model_in(configured);
  if (model.name.empty()) model.name = schema::kEndpointsModel;
  if (!model.prefixes) model.prefixes = known_prefixes(model.name);
  if (model.prefixes == Prefixes()) model.prefixes.reset();
  return model.text();
}

Route Client::route() const {
  const env::Lock lock(mutex_);
  return route_;
}

void Client::use_route(Route route) {
  const env::Lock lock(mutex_);
  route_ = std::move(route);
}

Client::Reply Client::exchange(const Batch& batch, const Poll& poll) {
  const Provider& provider = provider_of(route(), batch.model);
  Wishes wishes = limits(batch.model).wishes;
  auto response = post(batch, wishes, poll);
  for (; response; response = post(batch, wishes, poll)) {
    if (wishes.size && rejects_dimensions(*response)) {
      wishes.size = false;
    } else if (wishes.whole_texts && rejects_truncation_field(*response)) {
      wishes.whole_texts = false;
    } else if (wishes.role && rejects_role_field(*response, provider.role_field)) {
      wishes.role = false;
    } else {
      break;
    }
  }
  if (!response) return {response.error()};
  if (response->status != 200) {
    const Diagnosis diagnosis = diagnose(*response);
    // An endpoint that asks for a pause gets no smaller batches meanwhile.
    const bool is_paused = diagnosis.cause == Cause::kServerError && diagnosis.wait_ms > 0;
    return {status_error(response->status, diagnosis),
            is_paused ? Cause::kTransient : diagnosis.cause};
  }
  auto vectors = decode_response(response->body, batch.texts.size(), batch.dimensions);
  if (vectors) {
    note_accepted(batch, wishes);
    return {std::move(vectors)};
  }
  if (vectors.error().detail(kTextIndex) != nullptr) return {std::move(vectors), Cause::kInvalid};
  // Some gateways send their errors with status 200.
  std::string reason = response->body.starts_with('{') ? decode_error_message(response->body) : "";
  if (reason.empty() || vectors.error().code() == ErrorCode::type_error)
    return {std::move(vectors)};
  return {status_error(200, {Cause::kServerError, std::move(reason)})};
}

Result<env::HttpResponse> Client::post(const Batch& batch, const Wishes& wishes, const Poll& poll) {
  const Route own = route();
  auto response = post_as(own, batch, wishes, poll);
  if ((own.api != Api::kOllama && own.api != Api::kTei) || !response ||
      !is_wrong_path(response->status))
    return response;
  // A URL that ends in /embed may also be the base of an OpenAI-compatible API.
  const Route compatible{Api::kOpenAi, options_.url};
  auto second = post_as(compatible, batch, wishes, poll);
  if (second && is_wrong_path(second->status)) return response;
  if (second && second->status == 200) use_route(compatible);
  return second;
}

env::HttpRequest Client::http_request(const Route& route, const Poll& poll) const {
  env::HttpRequest sent{.url = route.url,
                        .timeout_ms = options_.timeout_ms,
                        .response_bytes_max = kResponseBaseBytes,
                        .poll = poll};
  if (const std::string& key = options_.api_key; !key.empty()) {
    sent.headers[route.api == Api::kGemini ? "x-goog-api-key" : "Authorization"] =
        route.api == Api::kGemini ? key : "Bearer " + key;
  }
  return sent;
}

Result<env::HttpResponse> Client::post_as(const Route& route, const Batch& batch,
                                          const Wishes& wishes, const Poll& poll) {
  BRAID_ASSIGN(
      const Request encoded,
      encode_request(route, {batch.texts, batch.model, batch.dimensions, batch.role}, wishes));
  env::HttpRequest sent = http_request({route.api, encoded.url}, poll);
  sent.method = "POST";
  sent.headers["Content-Type"] = "application/json";
  sent.body = encoded.body;
  // Leaves room for a larger model, so that the error can report its size.
  sent.response_bytes_max +=
      batch.texts.size() * std::max<std::size_t>(batch.dimensions, 4'096) * kComponentBytesMax;
  std::uint32_t delay_ms = options_.retry_delay_ms;
  for (std::uint32_t retry = 0;; ++retry) {
    auto response = http_.send(sent);
    if (retry == options_.retries ||
        (response ? response->status == 200 : response.error().kind() != ErrorKind::kUnavailable))
      return response;
    const Diagnosis diagnosis = response ? diagnose(*response) : Diagnosis{Cause::kTransient};
    if (!is_worth_retrying(diagnosis, batch.is_patient)) return response;
    const auto jittered_ms =
        static_cast<std::int64_t>(delay_ms - random_.u64() % (delay_ms / 4 + 1));
    BRAID_TRY(wait(std::max(jittered_ms, diagnosis.wait_ms), poll));
    delay_ms = std::min(2 * delay_ms, kDelayMsMax);
  }
}

Status Client::wait(std::int64_t delay_ms, const Poll& poll) const {
  const std::int64_t end_ns = clock_.steady_ns() + delay_ms * 1'000'000;
  env::Mutex mutex;
  env::CondVar timer;
  while (true) {
    BRAID_TRY(poll());
    const std::int64_t left_ns = end_ns - clock_.steady_ns();
    if (left_ns <= 0) return Unit{};
    const env::Lock lock(mutex);
    timer.wait_for(mutex, std::min(left_ns, kWaitPollNs));
  }
}

Error Client::status_error(int status, const Diagnosis& diagnosis) const {
  const auto [code, remedy] = code_and_remedy(diagnosis.cause);
  // An authentication error may quote a part of the key that is too short for redacted().
  const std::string reason =
      diagnosis.cause == Cause::kCredentials
          ? "the endpoint does not accept Braid's API key"
          : redacted(std::string_view(diagnosis.reason).substr(0, 4 * kReasonBytesMax));
  const std::size_t end = base::utf8_end(std::string_view(reason).substr(0, kReasonBytesMax));
  Error error(code,
              fmt::format("HTTP status {}{}{}{}", status, reason.empty() ? "" : ": ",
                          reason.substr(0, end), end < reason.size() ? "..." : ""),
              {{"status", std::to_string(status)}, {"remedy", remedy}});
  if (diagnosis.wait_ms == 0) return error;
  return error.with("retry_after_seconds", std::to_string((diagnosis.wait_ms + 999) / 1'000));
}

Error Client::explained(const Error& error) const {
  const auto sent = encode_request(route(), {}, {});
  const std::string_view url = sent ? sent->url : options_.url;
  Error named = error.prefixed("the embedding request failed")
                    .with("endpoint", redacted(url.substr(0, url.find('?'))))
                    .because(ErrorReason::kEmbeddingFailed);
  if (named.detail("remedy") != nullptr || named.detail(kTextIndex) != nullptr) return named;
  return named.with("remedy", named.code() == ErrorCode::deadline_exceeded
                                  ? "raise the embedding timeout, or lower the batch size"
                                  : "check the URL, and that the endpoint is running");
}

std::string Client::redacted(std::string_view text) const {
  std::string masked = without_secret(text, options_.api_key);
  // The key may also be in the URL, as in "?key=".
  const std::string_view url = options_.url;
  for (const std::string_view name : {"key=", "token="}) {
    const std::size_t at = url.find(name, url.find('?'));
    if (at == std::string_view::npos) continue;
    const std::string_view rest = url.substr(at + name.size());
    masked = without_secret(masked, rest.substr(0, rest.find('&')));
  }
  return masked;
}

Client::Limits& Client::limits_locked(const std::string& model) {
  return limits_.try_emplace(model, Limits{.batch_texts = options_.batch_size}).first->second;
}

Client::Limits Client::limits(const std::string& model) {
  const env::Lock lock(mutex_);
  return limits_locked(model);
}

void Client::note_accepted(const Batch& batch, const Wishes& wishes) {
  const env::Lock lock(mutex_);
  Limits& known = limits_locked(batch.model);
  known.wishes = {known.wishes.size && wishes.size, known.wishes.role && wishes.role,
                  known.wishes.whole_texts && wishes.whole_texts};
  if (batch.texts.size() < known.batch_texts) return;
  known.full_batches += 1;
  if (known.full_batches < kBatchesBeforeGrowth) return;
  known.batch_texts = std::min<std::size_t>(2 * known.batch_texts, options_.batch_size);
  known.full_batches = 0;
}

void Client::limit_batches(const std::string& model, std::size_t texts) {
  const env::Lock lock(mutex_);
  Limits& known = limits_locked(model);
  if (texts >= known.batch_texts) return;
  known.batch_texts = texts;
  known.full_batches = 0;
}

}  // namespace braid::embedding
