// SPDX-License-Identifier: Apache-2.0
// Lets a forked child open graphs. The child has none of its parent's threads, so it must inherit
// no mutex that one of them holds, and it must not keep the parent's file locks and sockets.
// The child never uses or destroys the engine's objects that it has inherited.
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>

namespace braid::env {

/// The number of forks between the process that loaded Braid and this one.
std::uint64_t fork_depth();

/// The one T of this process. A forked child gets a new one. It is never destroyed, because threads
/// may use it while the process exits.
template <class T>
T& per_process() {
  struct Instance {
    const std::uint64_t depth = fork_depth();
    T value;
  };
  static std::atomic<Instance*> current{nullptr};
  Instance* found = current.load();
  if (found != nullptr && found->depth == fork_depth()) return found->value;
  auto made = std::make_unique<Instance>();
  return current.compare_exchange_strong(found, made.get()) ? made.release()->value : found->value;
}

/// Returns the descriptor from `open`, which may be -1. In a forked child, its number stands for an
/// unconnected socket. `open` must not block.
int open_uninherited(const std::function<int()>& open);
void close_uninherited(int descriptor);

/// From now on, fork() waits up to half a second for a moment without an Activity. Libraries have
/// global mutexes, and so has each static variable during its first use.
void pause_activities_at_fork();
/// Such a fork() also holds this mutex, whose owners wait for no other thread.
void hold_at_fork(void* mutex, void (*lock)(void*), void (*unlock)(void*));

/// Marks this thread as running the engine's code. Activities may nest.
class Activity {
 public:
  /// While a fork waits, a request does not begin. A step does, because requests wait for steps.
  enum class Kind : std::uint8_t { kRequest, kStep };
  explicit Activity(Kind kind);
  ~Activity();
  Activity(const Activity&) = delete;
  Activity& operator=(const Activity&) = delete;

  /// Runs `wait`, which holds no mutex, outside this thread's activity. A request follows it.
  static void await_request(const std::function<void()>& wait);

 private:
  const bool is_counted_;
};

}  // namespace braid::env
