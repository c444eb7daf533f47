// SPDX-License-Identifier: Apache-2.0
// Runs engine calls without the GIL, and lets Ctrl-C cancel them.
// Threads: any that holds the GIL.
#pragma once

#include <atomic>
#include <csignal>
#include <pthread.h>
#include <thread>
#include <unistd.h>

#include <pybind11/pybind11.h>

#include "braid/query_types.h"
#include "engine/api/errors.h"

namespace braid::python {

class WithoutGil {
 public:
  WithoutGil() : state_(PyEval_SaveThread()) {}
  WithoutGil(const WithoutGil&) = delete;
  WithoutGil& operator=(const WithoutGil&) = delete;
  ~WithoutGil() {
    try {
      PyEval_RestoreThread(state_);
    } catch (...) {
      // The interpreter is exiting, and ends this daemon thread with pthread_exit(). Unwinding
      // would release Python objects without the GIL.
      for (;;) ::pause();
    }
  }

 private:
  PyThreadState* state_;
};

template <class Work>
auto without_gil(const Work& work) {
  const WithoutGil released;
  return work();
}

/// While it exists on the main thread, SIGINT cancels the token. The signal is then passed on to
/// the previous handler. Other libraries chain to the handler that they find, so ours does not
/// stay.
class InterruptScope {
 public:
  static void initialise(pthread_t main) {
    main_thread = main;
    ::pthread_atfork(nullptr, nullptr, [] {
      main_thread = ::pthread_self();
      handlers_running = 0;
      if (target != nullptr) restore();
    });
  }

  explicit InterruptScope(const Cancellation& token) {
    if (::pthread_self() != main_thread) return;
    struct sigaction action = {};
    action.sa_handler = on_interrupt;
    action.sa_flags = SA_RESTART;
    target = &token;
    ::sigaction(SIGINT, &action, &previous);
    is_active_ = previous.sa_handler != SIG_DFL && previous.sa_handler != SIG_IGN;
    if (!is_active_) restore();
  }
  InterruptScope(const InterruptScope&) = delete;
  InterruptScope& operator=(const InterruptScope&) = delete;
  ~InterruptScope() { end(); }

  /// Returns whether a signal arrived.
  bool end() { return std::exchange(is_active_, false) && restore(); }

 private:
  static void on_interrupt(int /*signal*/) {
    ++handlers_running;
    if (const Cancellation* const token = target) {
      has_arrived = true;
      token->cancel();
    } else {
      static_cast<void>(std::raise(SIGINT));  // the previous handler has just been restored
    }
    --handlers_running;
  }

  static bool restore() {
    ::sigaction(SIGINT, &previous, nullptr);
    target = nullptr;
    while (handlers_running != 0) std::this_thread::yield();
    return has_arrived.exchange(false) && std::raise(SIGINT) == 0;
  }

  static inline pthread_t main_thread = {};
  static inline struct sigaction previous = {};
  static inline std::atomic<const Cancellation*> target{nullptr};
  static inline std::atomic<int> handlers_running{0};
  static inline std::atomic<bool> has_arrived{false};
  bool is_active_ = false;
};

inline void check_signals() {
  if (PyErr_CheckSignals() != 0) throw pybind11::error_already_set();
}

/// Runs `work(token)`. If a SIGINT handler raises nothing, the cancelled work starts again with a
/// new token, unless the caller has given its own, or a part of the work is committed.
template <class Work>
auto interruptible(const Cancellation* given, const Work& work) {
  for (;;) {
    const Cancellation token = given != nullptr ? *given : Cancellation();
    check_signals();
    InterruptScope scope(token);
    auto result = without_gil([&] { return work(token); });
    if (!scope.end()) return result;
    check_signals();
    if (result || result.error().code() != ErrorCode::cancelled || given != nullptr ||
        api::has_partial_effects(result.error()))
      return result;
  }
}

}  // namespace braid::python
