// SPDX-License-Identifier: Apache-2.0
// A clock that moves on by a millisecond whenever somebody looks at it.
#pragma once

#include <cstdint>

#include "base/env/clock.h"

namespace braid::query_test {

class SlowClock final : public env::Clock {
 public:
  std::int64_t now_ms() const override { return 0; }
  std::int64_t steady_ns() const override { return ++looks_ * 1'000'000; }
  std::int64_t looks() const { return looks_; }

 private:
  mutable std::int64_t looks_ = 0;
};

}  // namespace braid::query_test
