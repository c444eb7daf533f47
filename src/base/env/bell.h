// SPDX-License-Identifier: Apache-2.0
// Where many threads sleep at once, each until somebody has left it a message: one system call
// wakes them all. To wake one after another costs a call each, and each that wakes takes the
// processor from who is waking the others.
//
// Threads: any. A message has one who leaves it and one who takes it; both keep the Bell alive
// until they are through with it.
#pragma once

#include <atomic>
#include <cstdint>

namespace braid::env {

/// What one thread is told.
class Message {
 public:
  /// `content` is not 0. Whoever waits learns of it when the bell rings. What the caller wrote
  /// before is visible to the waiter after.
  void leave(std::uint32_t content) { content_.store(content, std::memory_order_release); }

 private:
  friend class Bell;
  std::atomic<std::uint32_t> content_{0};
};

class Bell {
 public:
  /// Blocks until there is a message, takes it and returns it. `number`: by which it can be woken
  /// alone.
  std::uint32_t wait(Message& message, std::uint32_t number);
  /// Wakes all; who has no message goes on sleeping.
  void ring();
  /// Wakes the thread of this number, and perhaps some others.
  void ring_for(std::uint32_t number);

 private:
  void wake(std::uint32_t whom);

  /// Whoever saw an older number does not fall asleep any more.
  std::atomic<std::uint32_t> strokes_{0};
};

}  // namespace braid::env
