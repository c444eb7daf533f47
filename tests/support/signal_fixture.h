// SPDX-License-Identifier: Apache-2.0
// For tests that hold a thread at a place.
#pragma once

#include <atomic>
#include <source_location>
#include <utility>

#include "base/env/failpoints.h"
#include "base/env/mutex.h"
#include "support/deadline.h"

namespace braid::env {

/// One thread tells another, once.
class Signal {
 public:
  void set() {
    const Lock lock(mutex_);
    is_set_ = true;
    changed_.notify_all();
  }
  /// Blocks until it is set.
  void wait(std::source_location where = std::source_location::current()) {
    const Lock lock(mutex_);
    for (const Deadline deadline(where); !is_set_; deadline.check()) {
      changed_.wait_for(mutex_, Deadline::kCheckEveryNs);
    }
  }

 private:
  Mutex mutex_;
  CondVar changed_;
  bool is_set_ BRAID_GUARDED_BY(mutex_) = false;
};

/// Holds the first thread that comes to a failpoint; others pass. Outlives all who may come there.
class HeldAt {
 public:
  /// `fate`: what that thread meets there once it goes on.
  HeldAt(Failpoints& failpoints, Failpoint point, Status fate = Unit{})
      : failpoints_(failpoints), point_(point), fate_(std::move(fate)) {
    failpoints_.arm(point_, [this]() -> Status {
      if (!is_first_.exchange(false)) return Unit{};
      there_.set();
      go_on_.wait();
      return fate_;
    });
  }
  ~HeldAt() { failpoints_.disarm(point_); }
  HeldAt(const HeldAt&) = delete;
  HeldAt& operator=(const HeldAt&) = delete;

  /// Blocks until a thread is held.
  void wait(std::source_location where = std::source_location::current()) { there_.wait(where); }
  void let_go_on() { go_on_.set(); }

 private:
  Failpoints& failpoints_;
  const Failpoint point_;
  const Status fate_;
  std::atomic<bool> is_first_{true};
  Signal there_;
  Signal go_on_;
};

}  // namespace braid::env
