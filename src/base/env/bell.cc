// SPDX-License-Identifier: Apache-2.0
#include "base/env/bell.h"

#include <limits>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace braid::env {
namespace {

constexpr std::uint32_t kAll = FUTEX_BITSET_MATCH_ANY;

std::uint32_t bit_of(std::uint32_t number) { return std::uint32_t{1} << (number % 32); }

}  // namespace

std::uint32_t Bell::wait(Message& message, std::uint32_t number) {
  for (;;) {
    const std::uint32_t strokes = strokes_.load(std::memory_order_acquire);
    const std::uint32_t content = message.content_.load(std::memory_order_acquire);
    if (content != 0) {
      message.content_.store(0, std::memory_order_relaxed);
      return content;
    }
    // Returns early when the number is another one by now, when woken, and at times for no reason.
    syscall(SYS_futex, &strokes_, FUTEX_WAIT_BITSET_PRIVATE, strokes, nullptr, nullptr,
            bit_of(number));
  }
}

void Bell::ring() { wake(kAll); }

void Bell::ring_for(std::uint32_t number) { wake(bit_of(number)); }

void Bell::wake(std::uint32_t whom) {
  strokes_.fetch_add(1, std::memory_order_acq_rel);
  syscall(SYS_futex, &strokes_, FUTEX_WAKE_BITSET_PRIVATE, std::numeric_limits<int>::max(), nullptr,
          nullptr, whom);
}

}  // namespace braid::env
