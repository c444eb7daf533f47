// SPDX-License-Identifier: Apache-2.0
// Requests vectors from the configured endpoint, in batches and with retries.
// Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "braid/embedding.h"
#include "embedding/protocol.h"
#include "env/env.h"
#include "env/http.h"
#include "env/mutex.h"

namespace braid::embedding {

/// Called while waiting. An error ends the wait and is returned.
using Poll = std::function<Status()>;

inline constexpr const char* kConfigureEndpoint =
    "set BRAID_EMBED_URL (in C++, OpenOptions::embedding) to an OpenAI-compatible endpoint";

/// `bad_request` {option}.
Status validate(const EmbeddingOptions& options);

class Client {
 public:
  /// Requires: valid options. Opens no connection.
  Client(const env::Env& env, EmbeddingOptions options);

  /// Returns a vector for each text. An empty `model` selects the configured one. Requires: no text
  /// is empty. Errors never contain the API key.
  Result<Vectors> embed(std::span<const std::string_view> texts, std::string_view model,
                        std::size_t dimensions, const Poll& poll);

 private:
  struct Batch {
    std::span<const std::string_view> texts;
    std::string model;
    std::size_t dimensions = 0;
  };
  Result<Vectors> embed_batch(const Batch& batch, const Poll& poll);
  /// Returns the outcome of the last attempt.
  Result<env::HttpResponse> post(const Batch& batch, bool sends_dimensions, const Poll& poll);
  Status wait(std::int64_t delay_ms, const Poll& poll) const;
  Error refusal(const env::HttpResponse& response, const Batch& batch) const;
  bool accepts_dimensions(const std::string& model) BRAID_EXCLUDES(mutex_);
  std::string redacted(std::string text) const;

  const env::Clock& clock_;
  env::Random& random_;
  EmbeddingOptions options_;
  std::string url_;
  env::HttpClient http_;
  env::Mutex mutex_;
  /// Models for which the endpoint has rejected the field `dimensions`.
  std::set<std::string> fixed_size_models_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::embedding
