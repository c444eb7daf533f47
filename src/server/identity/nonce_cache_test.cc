// SPDX-License-Identifier: Apache-2.0
#include "server/identity/nonce_cache.h"

#include <cstdint>
#include <string>

#include <gtest/gtest.h>

#include "support/sim_time.h"

namespace braid::identity {
namespace {

constexpr std::int64_t kMinuteMs = 60'000;

Status add(NonceCache& cache, char digest, const env::Clock& clock) {
  return cache.add({}, {std::string(32, digest), clock.now_ms() + kMinuteMs}, clock);
}

TEST(NonceCache, ClockStepsAheadAndBackThenANonceIsStillRefused) {
  env::ManualClock clock;
  NonceCache cache;
  const std::int64_t start_ms = clock.now_ms();
  ASSERT_TRUE(add(cache, 'a', clock));
  clock.set_ms(start_ms + (600 * kMinuteMs));
  ASSERT_TRUE(add(cache, 'b', clock));
  clock.set_ms(start_ms);
  const Status again = add(cache, 'a', clock);
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().code(), ErrorCode::unauthenticated);
}

TEST(NonceCache, NonceExpiresThenItsActorHasRoomAgain) {
  env::ManualClock clock;
  NonceCache cache(1);
  ASSERT_TRUE(add(cache, 'a', clock));
  EXPECT_FALSE(add(cache, 'b', clock));
  clock.advance_ms(kMinuteMs + 1);
  EXPECT_TRUE(add(cache, 'b', clock));
}

}  // namespace
}  // namespace braid::identity
