// SPDX-License-Identifier: Apache-2.0
// Waiting for a lock that can only be tried.
// Threads: any.
#pragma once

#include <algorithm>
#include <cstdint>

#include "braid/result.h"
#include "env/clock.h"
#include "env/mutex.h"

namespace braid::engine {

inline constexpr std::int64_t kLockPollMs = 20;

/// Tries until it succeeds, fails otherwise than by `locked`, or the time is over.
template <class Try>
auto try_for(const env::Clock& clock, std::int64_t wait_ms, const Try& attempt) {
  const std::int64_t start_ns = clock.steady_ns();
  env::Mutex mutex;
  env::CondVar never;
  for (;;) {
    auto result = attempt();
    if (result || result.error().code() != ErrorCode::locked) return result;
    const std::int64_t waited_ms = (clock.steady_ns() - start_ns) / 1'000'000;
    if (waited_ms >= wait_ms) return result;
    const env::Lock lock(mutex);
    never.wait_for(mutex, std::min(kLockPollMs, wait_ms - waited_ms) * 1'000'000);
  }
}

}  // namespace braid::engine
