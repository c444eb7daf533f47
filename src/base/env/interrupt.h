// SPDX-License-Identifier: Apache-2.0
// Turns Ctrl-C into a call instead of the end of the process.
// Threads: one thread creates the guards; the handler may run on any.
#pragma once

namespace braid::env {

/// While it exists, SIGINT calls `handler`, which must be async-signal-safe.
class InterruptGuard {
 public:
  using Handler = void (*)(int);
  explicit InterruptGuard(Handler handler);
  ~InterruptGuard();
  InterruptGuard(const InterruptGuard&) = delete;
  InterruptGuard& operator=(const InterruptGuard&) = delete;

 private:
  Handler previous_ = nullptr;
};

}  // namespace braid::env
