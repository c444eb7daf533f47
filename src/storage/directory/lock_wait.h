// SPDX-License-Identifier: Apache-2.0
// Waiting for what another process holds or does, which can only be tried or looked at.
// Threads: any.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/env/clock.h"
#include "base/env/mutex.h"
#include "braid/result.h"

namespace braid::backend {

inline constexpr std::int64_t kLockPollMs = 20;

/// What `look` gave last: it is called again while `goes_on` holds of that, and there is time.
template <class Look, class GoesOn>
auto poll_for(const env::Clock& clock, std::int64_t wait_ms, const Look& look,
              const GoesOn& goes_on) {
  const std::int64_t start_ns = clock.steady_ns();
  env::Mutex mutex;
  env::CondVar never;
  for (;;) {
    auto result = look();
    if (!goes_on(result)) return result;
    const std::int64_t waited_ms = (clock.steady_ns() - start_ns) / 1'000'000;
    if (waited_ms >= wait_ms) return result;
    const env::Lock lock(mutex);
    never.wait_for(mutex, std::min(kLockPollMs, wait_ms - waited_ms) * 1'000'000);
  }
}

/// Tries until it succeeds, fails otherwise than by `locked`, or the time is over.
template <class Try>
auto try_for(const env::Clock& clock, std::int64_t wait_ms, const Try& attempt) {
  return poll_for(clock, wait_ms, attempt, [](const auto& result) {
    return !result && result.error().code() == ErrorCode::locked;
  });
}

}  // namespace braid::backend
