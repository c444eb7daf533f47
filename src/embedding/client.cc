// SPDX-License-Identifier: Apache-2.0
#include "embedding/client.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"

namespace braid::embedding {
namespace {

// The API allows 2,048 texts and 300,000 tokens in a request. A token is at least one byte.
constexpr std::uint32_t kBatchTextsMax = 2'048;
constexpr std::size_t kBatchBytesMax = 300'000;
constexpr std::uint32_t kDelayMsMax = 60'000;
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

std::string embeddings_url(const std::string& base) {
  const std::size_t query = std::min(base.find('?'), base.size());
  std::string url = base.substr(0, query);
  while (url.ends_with('/')) url.pop_back();
  // "http://embeddings" names a host.
  if (!url.ends_with("/embeddings") || url.ends_with("//embeddings")) url += "/embeddings";
  return url + base.substr(query);
}

std::size_t batch_length(std::span<const std::string_view> texts, std::size_t length_max) {
  std::size_t length = 1;
  for (std::size_t bytes = texts[0].size(); length < std::min(texts.size(), length_max); ++length) {
    bytes += texts[length].size();
    if (bytes > kBatchBytesMax) break;
  }
  return length;
}

std::string shortened(std::string_view text, std::size_t bytes_max) {
  const std::size_t end = base::utf8_end(text.substr(0, bytes_max));
  return fmt::format("{}{}", text.substr(0, end), end < text.size() ? "..." : "");
}

bool is_transient_status(int status) {
  return status == 408 || status == 409 || status == 429 || (status >= 500 && status != 501);
}

bool should_retry(const Result<env::HttpResponse>& response) {
  if (!response) return response.error().kind() == ErrorKind::kUnavailable;
  return is_transient_status(response->status) &&
         response->retry_after_seconds <= kDelayMsMax / 1'000 &&
         response->body.find("insufficient_quota") == std::string::npos;
}

bool rejects_dimensions(const env::HttpResponse& response) {
  return (response.status == 400 || response.status == 422) &&
         response.body.find("dimension") != std::string::npos;
}

std::pair<ErrorCode, const char*> classify_status(int status) {
  if (status == 401 || status == 403) return {ErrorCode::unauthenticated, "check the API key"};
  if (status == 429) return {ErrorCode::busy, "retry later, or check the account's quota"};
  if (is_transient_status(status))
    return {ErrorCode::unavailable, "retry later, or check that the texts fit the model"};
  if (status >= 300 && status < 400)
    return {ErrorCode::bad_request, "redirects are not followed; configure the final URL"};
  if (status == 400 || status == 413 || status == 422)
    return {ErrorCode::bad_request, "check the model, the batch size and the length of the texts"};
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
      url_(embeddings_url(options_.url)) {}

Result<Vectors> Client::embed(std::span<const std::string_view> texts, std::string_view model,
                              std::size_t dimensions, const Poll& poll) {
  Vectors all;
  Batch batch{{}, model.empty() ? options_.model : std::string(model), dimensions};
  for (; !texts.empty(); texts = texts.subspan(batch.texts.size())) {
    batch.texts = texts.first(batch_length(texts, options_.batch_size));
    auto vectors = embed_batch(batch, poll);
    if (!vectors) {
      BRAID_TRY(poll());  // a cancellation is not a failure of the endpoint
      const Error error = vectors.error()
                              .prefixed("the embedding request failed")
                              .with("endpoint", redacted(url_.substr(0, url_.find('?'))));
      if (error.detail("remedy") != nullptr) return error;
      return error.with("remedy", error.code() == ErrorCode::deadline_exceeded
                                      ? "raise the embedding timeout, or lower the batch size"
                                      : "check the URL, and that the endpoint is running");
    }
    std::ranges::move(*vectors, std::back_inserter(all));
  }
  return all;
}

bool Client::accepts_dimensions(const std::string& model) {
  const env::Lock lock(mutex_);
  return !fixed_size_models_.contains(model);
}

Result<Vectors> Client::embed_batch(const Batch& batch, const Poll& poll) {
  const bool sends_dimensions = accepts_dimensions(batch.model);
  BRAID_ASSIGN(env::HttpResponse response, post(batch, sends_dimensions, poll));
  if (sends_dimensions && rejects_dimensions(response)) {
    BRAID_ASSIGN(response, post(batch, false, poll));
    if (response.status != 200) return refusal(response, batch);
    BRAID_ASSIGN(Vectors vectors,
                 decode_response(response.body, batch.texts.size(), batch.dimensions));
    const env::Lock lock(mutex_);
    fixed_size_models_.insert(batch.model);
    return vectors;
  }
  if (response.status != 200) return refusal(response, batch);
  return decode_response(response.body, batch.texts.size(), batch.dimensions);
}

Result<env::HttpResponse> Client::post(const Batch& batch, bool sends_dimensions,
                                       const Poll& poll) {
  const std::string body = encode_request(
      batch.texts, batch.model, sends_dimensions ? std::optional(batch.dimensions) : std::nullopt);
  // Leaves room for a larger model, so that the error can report its size.
  const std::size_t components =
      batch.texts.size() * std::max<std::size_t>(batch.dimensions, 4'096);
  env::HttpRequest request{
      .method = "POST",
      .url = url_,
      .headers = {{"Content-Type", "application/json"}},
      .body = body,
      .timeout_ms = options_.timeout_ms,
      .response_bytes_max = kResponseBaseBytes + components * kComponentBytesMax,
      .poll = poll};
  if (!options_.api_key.empty()) request.headers["Authorization"] = "Bearer " + options_.api_key;
  std::uint32_t delay_ms = options_.retry_delay_ms;
  for (std::uint32_t retry = 0;; ++retry) {
    auto response = http_.send(request);
    if (retry == options_.retries || !should_retry(response)) return response;
    const auto jittered_ms =
        static_cast<std::int64_t>(delay_ms - random_.u64() % (delay_ms / 4 + 1));
    BRAID_TRY(
        wait(std::max(jittered_ms, response ? response->retry_after_seconds * 1'000 : 0), poll));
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

Error Client::refusal(const env::HttpResponse& response, const Batch& batch) const {
  const auto [code, remedy] = classify_status(response.status);
  // An authentication error may quote a part of the key, which redacted() would not find.
  const std::string reason = code == ErrorCode::unauthenticated
                                 ? std::string()
                                 : shortened(redacted(decode_error_message(response.body)), 400);
  Error error(
      code, fmt::format("HTTP status {}{}{}", response.status, reason.empty() ? "" : ": ", reason),
      {{"status", std::to_string(response.status)}, {"remedy", remedy}});
  if (response.retry_after_seconds > 0)
    error = error.with("retry_after_seconds", std::to_string(response.retry_after_seconds));
  const int status = response.status;
  if (status != 400 && status != 413 && status != 422 && status != 500) return error;
  // The usual cause is a text that is too long, and servers do not say which.
  const std::string_view longest =
      std::ranges::max(batch.texts, {}, [](std::string_view text) { return text.size(); });
  return error.with("longest_text", shortened(longest, 60))
      .with("longest_text_bytes", longest.size());
}

std::string Client::redacted(std::string text) const {
  constexpr std::string_view kMask = "[API key]";
  const std::string& key = options_.api_key;
  if (key.empty()) return text;
  std::string out;
  std::size_t begin = 0;
  for (std::size_t at = text.find(key); at != std::string::npos; at = text.find(key, begin)) {
    out.append(text, begin, at - begin).append(kMask);
    begin = at + key.size();
  }
  return out.append(text, begin);
}

}  // namespace braid::embedding
