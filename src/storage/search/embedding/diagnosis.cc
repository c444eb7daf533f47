// SPDX-License-Identifier: Apache-2.0
#include "storage/search/embedding/diagnosis.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "storage/search/embedding/protocol.h"

namespace braid::embedding {
namespace {

bool mentions(std::string_view text, std::initializer_list<std::string_view> phrases) {
  return std::ranges::any_of(phrases, [text](std::string_view phrase) {
    return text.find(phrase) != std::string_view::npos;
  });
}

/// `reason` is in lower case.
Cause cause_of(const env::HttpResponse& response, std::string_view reason) {
  const int status = response.status;
  if (status == 401 || status == 403 || status == 407) return Cause::kCredentials;
  // Gemini reports a wrong key with status 400.
  if (status == 400 && mentions(reason, {"api key not valid", "valid api key", "api key expired"}))
    return Cause::kCredentials;
  if (status == 402) return Cause::kQuota;
  if (status == 429) {
    // OpenAI: the request alone exceeds the tokens of a minute, so no wait helps.
    if (mentions(reason, {"request too large"})) return Cause::kSize;
    return mentions(response.body, {"insufficient_quota", "PerDay"}) ? Cause::kQuota
                                                                     : Cause::kRateLimit;
  }
  if (status == 413) return Cause::kSize;
  // Ollama and llama.cpp report a long text with status 500. TEI reports a failed model with 424.
  if (status == 400 || status == 422 || status == 424 || status == 500) {
    if (mentions(reason, {"context length", "too large", "too long", "tokens", "batch size"}))
      return Cause::kSize;
    return status < 424 ? Cause::kInvalid : Cause::kServerError;
  }
  if (status == 408 || status == 409 || status > 501) return Cause::kTransient;
  return status >= 300 && status < 400 ? Cause::kRedirect : Cause::kSettings;
}

/// The duration at the start of the text, such as "1.5", "250ms", "6m0s" or "20 seconds"; or 0.
std::int64_t leading_duration_ms(std::string_view text, double default_unit_ms = 1'000) {
  constexpr double kDurationMsMax = 1e12;
  constexpr std::pair<std::string_view, double> kUnits[] = {
      {"ms", 1}, {"milli", 1}, {"s", 1'000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}};
  double total_ms = 0;
  while (!text.empty() && text[0] >= '0' && text[0] <= '9') {
    double number = 0;
    const char* const end =
        std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed)
            .ptr;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (text.starts_with(' ')) text.remove_prefix(1);
    const auto* const unit = std::ranges::find_if(
        kUnits, [text](const auto& known) { return text.starts_with(known.first); });
    const bool has_unit = unit != std::end(kUnits);
    total_ms += number * (has_unit ? unit->second : default_unit_ms);
    if (!has_unit) break;
    text.remove_prefix(unit->first.size());
  }
  return static_cast<std::int64_t>(std::ceil(std::min(total_ms, kDurationMsMax)));
}

/// The duration that follows the words, which may be the name of a JSON member; or 0.
std::int64_t duration_after_ms(std::string_view text, std::string_view words) {
  const std::size_t at = text.find(words);
  if (at == std::string_view::npos) return 0;
  const std::size_t start = text.find_first_not_of("\": \t\r\n", at + words.size());
  return start == std::string_view::npos ? 0 : leading_duration_ms(text.substr(start));
}

std::int64_t requested_wait_ms(const env::HttpResponse& response, std::string_view reason) {
  const auto header = [&](std::string_view name) {
    const auto found = response.headers.find(name);
    return found == response.headers.end() ? std::string_view() : std::string_view(found->second);
  };
  const std::int64_t stated_ms = std::max(
      {std::min<std::int64_t>(response.retry_after_seconds, 1'000'000'000) * 1'000,
       leading_duration_ms(header("retry-after")), leading_duration_ms(header("retry-after-ms"), 1),
       duration_after_ms(response.body, "\"retryDelay"), duration_after_ms(reason, "try again in"),
       duration_after_ms(reason, "retry in")});
  if (stated_ms > 0) return stated_ms;
  // The times until a model has loaded and until a limit is fully restored. An earlier request may
  // succeed, so a long one is no reason to give up.
  std::int64_t estimate_ms = duration_after_ms(response.body, "\"estimated_time");
  for (const char* const limit : {"requests", "tokens"}) {
    if (header(fmt::format("x-ratelimit-remaining-{}", limit)) != "0") continue;
    estimate_ms = std::max(estimate_ms,
                           leading_duration_ms(header(fmt::format("x-ratelimit-reset-{}", limit))));
  }
  return std::min<std::int64_t>(estimate_ms, kDelayMsMax);
}

}  // namespace

Diagnosis diagnose(const env::HttpResponse& response) {
  Diagnosis found{.reason = decode_error_message(response.body)};
  const std::string reason = base::lower_case(found.reason);
  found.cause = cause_of(response, reason);
  if (response.status == 429 || found.cause == Cause::kTransient ||
      found.cause == Cause::kServerError)
    found.wait_ms = requested_wait_ms(response, reason);
  return found;
}

bool rejects_dimensions(const env::HttpResponse& response) {
  return (response.status == 400 || response.status == 413 || response.status == 422) &&
         mentions(base::lower_case(response.body), {"dimension"});
}

bool rejects_truncation_field(const env::HttpResponse& response) {
  if (response.status != 400 && response.status != 422) return false;
  // The refusal of a long text may also name the field, so the message must call it unknown.
  const std::string body = base::lower_case(response.body);
  return mentions(body, {"truncat", "embedcontentconfig", "embed_content_config"}) &&
         mentions(body, {"unknown name", "unknown field", "unknown parameter", "unrecognized",
                         "not supported", "unsupported", "extra inputs"}) &&
         !mentions(body, {"token", "length", "too long", "exceed"});
}

bool rejects_role_field(const env::HttpResponse& response, std::string_view field) {
  return !field.empty() && (response.status == 400 || response.status == 422) &&
         mentions(response.body, {field});
}

std::string without_secret(std::string_view text, std::string_view secret) {
  const std::size_t length_min = std::clamp<std::size_t>(secret.size(), 1, 8);
  std::string out;
  while (!text.empty()) {
    std::size_t length = 0;
    while (length < text.size() && mentions(secret, {text.substr(0, length + 1)})) ++length;
    const bool is_secret = length >= length_min;
    out += is_secret ? std::string_view("[API key]") : text.substr(0, 1);
    text.remove_prefix(is_secret ? length : 1);
  }
  return out;
}

}  // namespace braid::embedding
