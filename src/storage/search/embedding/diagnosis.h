// SPDX-License-Identifier: Apache-2.0
// What an endpoint's error response means. Providers use one status for several causes, so the
// message counts as well.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/env/http.h"

namespace braid::embedding {

inline constexpr std::uint32_t kDelayMsMax = 60'000;

enum class Cause : std::uint8_t {
  kCredentials,
  /// A quota that waiting for a minute does not restore.
  kQuota,
  kRateLimit,
  kTransient,
  kRedirect,
  /// The URL or the model.
  kSettings,
  /// A text or the batch is too large.
  kSize,
  /// The request is invalid, because of a text or of a setting.
  kInvalid,
  /// The server has failed, because of a text or by itself.
  kServerError,
};

struct Diagnosis {
  Cause cause = Cause::kSettings;
  /// The endpoint's message, which may contain the API key.
  std::string reason = {};
  /// How long the endpoint asks to wait; 0 if it does not say.
  std::int64_t wait_ms = 0;
};

/// Requires: the status is not 200.
Diagnosis diagnose(const env::HttpResponse& response);

/// Whether the request may succeed without its number of dimensions.
bool rejects_dimensions(const env::HttpResponse& response);
/// Whether the endpoint does not know the field that turns truncation off.
bool rejects_truncation_field(const env::HttpResponse& response);

/// The same for the field that states the role of the texts.
bool rejects_role_field(const env::HttpResponse& response, std::string_view field);

/// Masks each part of `secret` that has at least eight characters, or the whole of a shorter one.
std::string without_secret(std::string_view text, std::string_view secret);

}  // namespace braid::embedding
