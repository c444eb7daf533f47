// SPDX-License-Identifier: Apache-2.0
// The state of `braid work run`, which a client sends to the server with each step.
// Layer: operations.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/work.h"

namespace braid::ops::work_group {

struct Attempt {
  work::Claim claim = {};
  std::string branch = {};
  /// By the steady clock; never later than the time that the lease counts from.
  std::int64_t renewed_ms = 0;
  work::Finish finish = {};
  /// The item is not at fault, so it gets the attempt back.
  bool is_deferred = false;
};

struct WorkerState {
  std::optional<Attempt> attempt = {};
  /// The item of the attempt that has just ended: its id, attempt, state and reason.
  std::optional<work::Item> report = {};
  bool is_stopping = false;
  /// By the step: the queue is drained, the lease is held, or a commit step is needed.
  bool answer = false;
};

Value::Object state_object(const WorkerState& state);
/// Absent members get their defaults.
Result<WorkerState> parse_worker_state(std::string_view json);

}  // namespace braid::ops::work_group
