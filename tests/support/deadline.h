// SPDX-License-Identifier: Apache-2.0
// Ends a test program whose threads wait for each other in vain, and names the line that waited.
// It aborts, because a test cannot return while it has threads that it cannot join.
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <source_location>
#include <thread>

namespace braid {

/// Immutable, so threads may share one.
class Deadline {
 public:
  /// How long to block between two checks.
  static constexpr std::int64_t kCheckEveryNs = 1'000'000'000;

  explicit Deadline(std::source_location where = std::source_location::current()) : where_(where) {}

  void check() const {
    if (std::chrono::steady_clock::now() < end_) return;
    std::fprintf(stderr, "%s:%u: the deadline of this wait has passed\n", where_.file_name(),
                 static_cast<unsigned>(where_.line()));
    std::abort();
  }
  void yield() const {
    check();
    std::this_thread::yield();
  }

 private:
  /// Enough for a sanitizer's build on a busy machine.
  static constexpr std::chrono::minutes kPatience{3};

  std::source_location where_;
  std::chrono::steady_clock::time_point end_ = std::chrono::steady_clock::now() + kPatience;
};

template <typename Condition>
void spin_while(const Condition& holds,
                std::source_location where = std::source_location::current()) {
  for (const Deadline deadline(where); holds();) deadline.yield();
}

}  // namespace braid
