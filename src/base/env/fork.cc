// SPDX-License-Identifier: Apache-2.0
#include "base/env/fork.h"

#include <chrono>
#include <fcntl.h>
#include <mutex>
#include <pthread.h>
#include <set>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>
#include <utility>
#include <vector>

#include "base/util/assert.h"

namespace braid::env {
namespace {

constexpr std::chrono::milliseconds kForkWaitMax{500};
constexpr std::chrono::microseconds kForkPoll{200};

/// Which activities may begin.
enum class ForkGate : std::uint8_t { kEverything, kSteps, kNone };

struct ForkState {
  struct ForeignMutex {
    void* mutex;
    void (*lock)(void*);
    void (*unlock)(void*);
  };

  std::atomic<std::uint64_t> depth{0};
  std::atomic<bool> pauses{false};
  std::atomic<ForkGate> gate{ForkGate::kEverything};
  std::atomic<int> active_threads{0};
  pthread_key_t exit_key = {};
  /// Held from before a fork until after it.
  std::mutex forking;
  bool has_paused = false;
  /// Guards the members below.
  std::mutex mutex;
  std::set<int> uninherited;
  std::vector<ForeignMutex> foreign;
};

ForkState& fork_state();
thread_local bool is_thread_active = false;

void begin_activity(Activity::Kind kind) {
  ForkState& state = fork_state();
  const ForkGate needed = kind == Activity::Kind::kStep ? ForkGate::kSteps : ForkGate::kEverything;
  for (;; --state.active_threads) {
    while (state.gate > needed) std::this_thread::sleep_for(kForkPoll);
    ++state.active_threads;
    if (state.gate <= needed) break;
  }
  is_thread_active = true;
}

void end_activity() {
  if (std::exchange(is_thread_active, false)) --fork_state().active_threads;
}

/// Makes an activity of the thread's exit, where OpenSSL and RocksDB take their global mutexes in
/// the destructors of pthread keys. Those run after this one.
struct ThreadExit {
  ~ThreadExit() {
    if (!is_thread_active) begin_activity(Activity::Kind::kStep);
    ::pthread_setspecific(fork_state().exit_key, &is_thread_active);
  }
};

/// Setting the key again causes a second call, after the destructors of the other keys.
void end_thread_exit(void* value) {
  ForkState& state = fork_state();
  if (value == &state || ::pthread_setspecific(state.exit_key, &state) != 0) end_activity();
}

void await_no_activity(ForkState& state) {
  const auto is_quiet = [&] { return state.active_threads == (is_thread_active ? 1 : 0); };
  const auto deadline = std::chrono::steady_clock::now() + kForkWaitMax;
  for (;; std::this_thread::sleep_for(kForkPoll)) {
    state.gate = ForkGate::kNone;
    if (is_quiet() || std::chrono::steady_clock::now() >= deadline) return;
    state.gate = ForkGate::kSteps;
  }
}

void before_fork() {
  ForkState& state = fork_state();
  state.forking.lock();
  state.has_paused = state.pauses;
  if (state.has_paused) await_no_activity(state);
  state.mutex.lock();
  if (!state.has_paused) return;
  for (const ForkState::ForeignMutex& each : state.foreign) each.lock(each.mutex);
}

void after_fork() {
  ForkState& state = fork_state();
  if (state.has_paused) {
    for (const ForkState::ForeignMutex& each : state.foreign) each.unlock(each.mutex);
  }
  state.mutex.unlock();
  state.gate = ForkGate::kEverything;
  state.forking.unlock();
}

void after_fork_in_child() {
  ForkState& state = fork_state();
  ++state.depth;
  state.active_threads = is_thread_active ? 1 : 0;
  // The numbers stay in use, because their owners may still close them.
  const int unconnected = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  for (const int own : state.uninherited) {
    if (::dup3(unconnected, own, O_CLOEXEC) < 0) ::close(own);
  }
  ::close(unconnected);
  state.uninherited.clear();  // a daemon closes all descriptors, and then reuses their numbers
  after_fork();
}

ForkState& fork_state() {
  static ForkState& state = []() -> ForkState& {
    ForkState& made = *std::make_unique<ForkState>().release();
    const bool is_registered = ::pthread_key_create(&made.exit_key, end_thread_exit) == 0 &&
                               ::pthread_atfork(before_fork, after_fork, after_fork_in_child) == 0;
    BRAID_ASSERT(is_registered);
    return made;
  }();
  return state;
}

/// Before the program has threads that could fork meanwhile.
[[maybe_unused]] const ForkState& kForkStateAtLoad = fork_state();

}  // namespace

std::uint64_t fork_depth() { return fork_state().depth.load(std::memory_order_relaxed); }

int open_uninherited(const std::function<int()>& open) {
  ForkState& state = fork_state();
  const std::lock_guard lock(state.mutex);
  const int descriptor = open();
  if (descriptor >= 0) state.uninherited.insert(descriptor);
  return descriptor;
}

void close_uninherited(int descriptor) {
  if (descriptor < 0) return;
  ForkState& state = fork_state();
  const std::lock_guard lock(state.mutex);
  state.uninherited.erase(descriptor);
  ::close(descriptor);
}

void pause_activities_at_fork() { fork_state().pauses = true; }

void hold_at_fork(void* mutex, void (*lock)(void*), void (*unlock)(void*)) {
  ForkState& state = fork_state();
  const std::lock_guard held(state.mutex);
  state.foreign.push_back({mutex, lock, unlock});
}

Activity::Activity(Kind kind) : is_counted_(fork_state().pauses && !is_thread_active) {
  if (!is_counted_) return;
  begin_activity(kind);
  thread_local const ThreadExit kAtExit;
}

Activity::~Activity() {
  if (is_counted_) end_activity();
}

void Activity::await_request(const std::function<void()>& wait) {
  const bool was_active = is_thread_active;
  end_activity();
  wait();
  if (was_active) begin_activity(Kind::kRequest);
}

}  // namespace braid::env
