// SPDX-License-Identifier: Apache-2.0
// Requests vectors from the configured endpoint, in batches and with retries. A batch that the
// endpoint refuses is split until its parts are accepted or are single texts.
// Threads: any.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/env.h"
#include "base/env/http.h"
#include "base/env/mutex.h"
#include "base/util/poll.h"
#include "braid/embedding.h"
#include "storage/search/embedding/diagnosis.h"
#include "storage/search/embedding/protocol.h"

namespace braid::embedding {

/// Called while waiting. An error ends the wait and is returned.
using Poll = base::Poll;

inline constexpr const char* kConfigureEndpoint =
    "set BRAID_EMBED_URL (in C++, OpenOptions::embedding) to an OpenAI-compatible endpoint";

/// `bad_request` {option}.
Status validate(const EmbeddingOptions& options);

/// Whether the other texts are still wanted once the endpoint has refused one.
enum class AfterRefusal : std::uint8_t { kStop, kContinue };

struct Job {
  /// None is empty.
  std::span<const std::string_view> texts;
  /// Empty: the configured one. schema::kEndpointsModel: the request names none.
  std::string_view model;
  std::size_t dimensions = 0;
  Role role = Role::kDocument;
  AfterRefusal after_refusal = AfterRefusal::kStop;
  Poll poll;
  /// Receives the index of a text, and its vector or the reason why the endpoint refuses it.
  std::function<void(std::size_t, Result<Value::Vector>)> deliver;
};

class Client {
 public:
  /// Requires: valid options. Opens no connection.
  Client(const env::Env& env, EmbeddingOptions options);

  /// An error concerns all texts that were not delivered. Errors never contain the API key.
  Status embed(const Job& job);
  /// The configured model, or else the one in the URL, or else schema::kEndpointsModel.
  std::string default_model() const;
  std::size_t batch_size() const { return options_.batch_size; }

 private:
  class Splitter;

  struct Batch {
    std::vector<std::string_view> texts;
    std::string model;
    std::size_t dimensions = 0;
    /// Whether Cause::kServerError is retried.
    bool is_patient = true;
    Role role = Role::kDocument;
  };
  struct Reply {
    Result<Vectors> vectors;
    /// Of an error.
    Cause cause = Cause::kSettings;
  };
  /// What the endpoint's refusals have shown about a model.
  struct Limits {
    Wishes wishes = {};
    /// The longest text that a test has found to be embedded whole.
    std::size_t whole_bytes = 0;
    /// Whether a test has found a text to be shortened.
    bool shortens = false;
    std::size_t batch_texts = 0;
    /// How many batches of that size were accepted since it was set.
    std::uint32_t full_batches = 0;
  };

  /// exchange(), after which it makes sure that no text was shortened.
  Reply request(const Batch& batch, const Poll& poll);
  Reply exchange(const Batch& batch, const Poll& poll);
  /// Asks a server behind /v1 what it is, once. Returns whether its own route is used from now on.
  Result<bool> find_own_route(const Poll& poll);
  /// Returns the index of a text whose end does not affect its vector, if there is one.
  Result<std::optional<std::size_t>> find_shortened(const Batch& batch, const Poll& poll);
  Result<bool> is_shortened(const Batch& batch, std::string_view text, const Poll& poll);
  Result<env::HttpResponse> post(const Batch& batch, const Wishes& wishes, const Poll& poll);
  /// Returns the outcome of the last attempt.
  Result<env::HttpResponse> post_as(const Route& route, const Batch& batch, const Wishes& wishes,
                                    const Poll& poll);
  Status wait(std::int64_t delay_ms, const Poll& poll) const;
  Error status_error(int status, const Diagnosis& diagnosis) const;
  /// Names the endpoint, and adds a remedy if there is none.
  Error explained(const Error& error) const;
  std::string redacted(std::string_view text) const;

  Route route() const BRAID_EXCLUDES(mutex_);
  void use_route(Route route) BRAID_EXCLUDES(mutex_);
  env::HttpRequest http_request(const Route& route, const Poll& poll) const;
  Limits limits(const std::string& model) BRAID_EXCLUDES(mutex_);
  Limits& limits_locked(const std::string& model) BRAID_REQUIRES(mutex_);
  void note_accepted(const Batch& batch, const Wishes& wishes) BRAID_EXCLUDES(mutex_);
  void limit_batches(const std::string& model, std::size_t texts) BRAID_EXCLUDES(mutex_);

  const env::Clock& clock_;
  env::Random& random_;
  EmbeddingOptions options_;
  std::atomic<bool> has_asked_server_{false};
  env::HttpClient http_;
  mutable env::Mutex mutex_;
  Route route_ BRAID_GUARDED_BY(mutex_);
  std::map<std::string, Limits> limits_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::embedding
