// SPDX-License-Identifier: Apache-2.0
// What the storage clients share: settings, retries, counters and connection sharing.
// Timeouts use the machine's clock, because the servers are never simulated.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/env/file_system.h"
#include "braid/result.h"

namespace braid::store {

/// A larger write is a bulk transfer.
inline constexpr std::size_t kSmallBytesMax = std::size_t{1} << 20;
/// Where LogStore::read() stops.
inline constexpr std::uint64_t kLogReadBytes = std::uint64_t{16} << 20;

/// An environment variable; empty if it is not set.
std::string setting(const std::string& name);
/// `fallback` if `text`, the value of the setting `name`, is empty.
Result<std::uint32_t> parse_setting(std::string_view name, std::string_view text,
                                    std::uint32_t fallback, std::uint32_t least,
                                    std::uint32_t most);

struct RetryPolicy {
  std::uint32_t timeout_ms = 5000;
  std::uint32_t attempts_max = 12;
  /// An attempt that is silent for this long is repeated; see Retry::attempt_ms(). 0: never.
  std::uint32_t silence_ms = 2000;
};
Result<RetryPolicy> retry_policy_from_settings();

enum class Effect : std::uint8_t {
  kRead,
  kWrite,
  /// Has three times the timeout, which starts again at the first failure.
  kBulkWrite,
};
inline Effect effect_of_writing(std::string_view bytes) {
  return bytes.size() > kSmallBytesMax ? Effect::kBulkWrite : Effect::kWrite;
}

/// Applies to the requests of this thread while it exists. Scopes nest. Threads: one.
class RequestScope {
 public:
  /// `first_attempt_ms`: how long a first attempt may be silent. It doubles with each further
  /// attempt. 0: as outside this scope.
  explicit RequestScope(std::uint32_t first_attempt_ms = 0);
  ~RequestScope();
  RequestScope(const RequestScope&) = delete;
  RequestScope& operator=(const RequestScope&) = delete;

  /// Whether a request was sent more than once.
  bool has_retried() const { return has_retried_; }
  /// Tells all scopes of this thread.
  static void note_retry();

 private:
  friend class Retry;

  RequestScope* const outer_;
  const std::uint32_t first_attempt_ms_;
  bool has_retried_ = false;
};

/// The attempts of one request. Threads: one at a time.
class Retry {
 public:
  Retry(RetryPolicy policy, Effect effect);

  /// Repeats `attempt`, with jittered backoff, while it fails with an error of kind kUnavailable.
  /// A write that may have taken effect always fails with `unavailable`.
  Status run(const std::function<Status()>& attempt);
  /// How long an attempt may wait for the server; at least 1.
  std::uint32_t remaining_ms() const;
  /// How long this attempt may be silent; at least 1. Two attempts get only `silence_ms`, which
  /// does not count towards the timeout, so that a slow server still has all of it to reply.
  std::uint32_t attempt_ms();
  /// Whether the previous attempt timed out, so that idle connections may be dead too.
  bool follows_silence() const { return follows_silence_; }
  /// Starts the timeout again.
  void note_progress();

 private:
  void restart_timeout();

  RetryPolicy policy_;
  Effect effect_;
  std::int64_t deadline_ns_ = 0;
  std::uint32_t attempts_ = 0;
  std::uint32_t abandoned_count_ = 0;
  bool is_short_attempt_ = false;
  bool follows_silence_ = false;
};

/// Receives an object in order. Offset 0 discards what an earlier attempt delivered.
env::PieceVisitor pieces_into(std::string& bytes);
env::PieceVisitor pieces_into(env::File& file);

void count_request(std::string_view kind);

/// The live object that this process registered under `key`, or else `fresh`.
std::shared_ptr<void> share_in_process(const std::string& key, std::shared_ptr<void> fresh);

}  // namespace braid::store
