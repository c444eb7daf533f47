// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/requests.h"

#include <algorithm>
#include <map>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "base/env/fork.h"
#include "base/env/mutex.h"
#include "base/env/real.h"
#include "base/env/terminal.h"
#include "base/util/ascii.h"
#include "storage/remote/store/stores.h"

namespace braid::store {
namespace {

constexpr std::uint32_t kFirstBackoffMs = 10;
constexpr std::uint32_t kBackoffMsMax = 1000;
constexpr std::uint32_t kShortAttemptsMax = 2;

thread_local RequestScope* innermost_scope = nullptr;

struct ProcessState {
  env::Mutex mutex;
  std::map<std::string, std::uint64_t, std::less<>> counts BRAID_GUARDED_BY(mutex);
  std::map<std::string, std::weak_ptr<void>> shared BRAID_GUARDED_BY(mutex);
};

/// Never destroyed: a graph may still send requests while the process exits.
ProcessState& process_state() { return env::per_process<ProcessState>(); }

void back_off(std::uint64_t delay_ms) {
  env::Mutex mutex;
  const env::Lock lock(mutex);
  env::CondVar().wait_for(mutex, static_cast<std::int64_t>(delay_ms) * 1'000'000);
}

}  // namespace

std::string setting(const std::string& name) {
  return env::environment_variable(name).value_or("");
}

Result<std::uint32_t> parse_setting(std::string_view name, std::string_view text,
                                    std::uint32_t fallback, std::uint32_t least,
                                    std::uint32_t most) {
  if (text.empty()) return fallback;
  const auto value = base::parse_number<std::uint64_t>(text);
  if (value && *value >= least && *value <= most) return static_cast<std::uint32_t>(*value);
  return Error(ErrorCode::bad_request, fmt::format("{} must be an integer from {} to {}, not '{}'",
                                                   name, least, most, text));
}

Result<RetryPolicy> retry_policy_from_settings() {
  RetryPolicy policy;
  const std::string name = "BRAID_STORAGE_TIMEOUT_MS";
  BRAID_ASSIGN(policy.timeout_ms,
               parse_setting(name, setting(name), policy.timeout_ms, 10, 3'600'000));
  policy.attempts_max += policy.timeout_ms / (kBackoffMsMax / 2);  // enough to fill the timeout
  return policy;
}

RequestScope::RequestScope(std::uint32_t first_attempt_ms)
    : outer_(innermost_scope),
      first_attempt_ms_(first_attempt_ms == 0 && outer_ != nullptr ? outer_->first_attempt_ms_
                                                                   : first_attempt_ms) {
  innermost_scope = this;
}

RequestScope::~RequestScope() { innermost_scope = outer_; }

void RequestScope::note_retry() {
  for (RequestScope* scope = innermost_scope; scope != nullptr; scope = scope->outer_)
    scope->has_retried_ = true;
}

Retry::Retry(RetryPolicy policy, Effect effect) : policy_(policy), effect_(effect) {
  if (effect == Effect::kBulkWrite) policy_.timeout_ms *= 3;
  note_progress();
}

void Retry::note_progress() {
  abandoned_count_ = 0;
  restart_timeout();
}

void Retry::restart_timeout() {
  deadline_ns_ = env::system_clock().steady_ns() + (std::int64_t{policy_.timeout_ms} * 1'000'000);
}

std::uint32_t Retry::remaining_ms() const {
  const std::int64_t left_ns = deadline_ns_ - env::system_clock().steady_ns();
  return static_cast<std::uint32_t>(std::max<std::int64_t>(left_ns / 1'000'000, 1));
}

std::uint32_t Retry::attempt_ms() {
  const std::uint32_t left_ms = remaining_ms();
  if (attempts_ >= policy_.attempts_max) return left_ms;
  if (innermost_scope != nullptr && innermost_scope->first_attempt_ms_ != 0) {
    const std::uint64_t doubled_ms = std::uint64_t{innermost_scope->first_attempt_ms_}
                                     << (std::clamp(attempts_, 1U, 32U) - 1);
    return static_cast<std::uint32_t>(std::min<std::uint64_t>(doubled_ms, left_ms));
  }
  is_short_attempt_ = policy_.silence_ms != 0 && policy_.silence_ms < left_ms &&
                      abandoned_count_ < kShortAttemptsMax;
  return is_short_attempt_ ? policy_.silence_ms : left_ms;
}

Status Retry::run(const std::function<Status()>& attempt) {
  std::uint32_t backoff_ms = kFirstBackoffMs;
  bool has_second_timeout = effect_ == Effect::kBulkWrite;
  for (attempts_ = 1;; ++attempts_) {
    if (attempts_ > 1) RequestScope::note_retry();
    is_short_attempt_ = false;
    Status status = attempt();
    if (status) return status;
    const Error& error = status.error();
    const bool is_transient = error.kind() == ErrorKind::kUnavailable;
    if (!is_transient && (attempts_ == 1 || effect_ == Effect::kRead)) return status;
    follows_silence_ = error.code() == ErrorCode::deadline_exceeded;
    if (follows_silence_ && is_short_attempt_) {
      ++abandoned_count_;
      restart_timeout();
    } else if (std::exchange(has_second_timeout, false)) {
      restart_timeout();
    }
    if (!is_transient || attempts_ >= policy_.attempts_max || backoff_ms >= remaining_ms()) {
      return Error(ErrorCode::unavailable, error.message(), error.details())
          .with("attempts", attempts_);
    }
    back_off((backoff_ms + (env::system_random().u64() % backoff_ms)) / 2);
    backoff_ms = std::min(backoff_ms * 2, kBackoffMsMax);
  }
}

env::PieceVisitor pieces_into(std::string& bytes) {
  return [&bytes](std::uint64_t offset, std::string_view piece) -> Status {
    if (offset == 0) bytes.clear();
    bytes += piece;
    return Unit{};
  };
}

env::PieceVisitor pieces_into(env::File& file) {
  return [&file, is_used = false](std::uint64_t offset, std::string_view piece) mutable -> Status {
    if (std::exchange(is_used, true) && offset == 0) BRAID_TRY(file.truncate(0));
    return file.write_at(offset, piece);
  };
}

void count_request(std::string_view kind) {
  ProcessState& state = process_state();
  const env::Lock lock(state.mutex);
  auto found = state.counts.find(kind);
  if (found == state.counts.end()) found = state.counts.emplace(kind, 0).first;
  ++found->second;
}

std::map<std::string, std::uint64_t> request_counts() {
  ProcessState& state = process_state();
  const env::Lock lock(state.mutex);
  return {state.counts.begin(), state.counts.end()};
}

std::shared_ptr<void> share_in_process(const std::string& key, std::shared_ptr<void> fresh) {
  ProcessState& state = process_state();
  const env::Lock lock(state.mutex);
  std::erase_if(state.shared, [](const auto& entry) { return entry.second.expired(); });
  std::weak_ptr<void>& registered = state.shared[key];
  if (auto live = registered.lock()) return live;
  registered = fresh;
  return fresh;
}

}  // namespace braid::store
