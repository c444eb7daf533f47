// SPDX-License-Identifier: Apache-2.0
// Work that is cut into numbered tasks, done by the calling thread and by helpers beside it. Under
// ManualWorkers nobody steps the helpers, so the calling thread does all of it, in order.
//
// Invariants
//   E16  run() does each task exactly once, unless one throws, and none is running when it returns.
// Threads: a value; one run() at a time belongs to its caller.
#pragma once

#include <cstddef>
#include <functional>

#include "base/env/worker.h"

namespace braid::env {

class Crew {
 public:
  /// The calling thread alone.
  Crew() = default;
  /// `threads` in all, the calling one among them; 0: as many as `workers` can run at once.
  Crew(Workers& workers, std::size_t threads) : workers_(&workers), threads_(threads) {}

  /// Asks the workers each time, if they are to say: that is a system call.
  std::size_t threads() const {
    return threads_ == 0 ? workers_->parallelism() * threads_each_ : threads_;
  }
  /// The same for tasks that wait for disks: where the workers say how many, twice as many, so that
  /// some work while others wait.
  Crew for_files() const {
    Crew crew = *this;
    crew.threads_each_ = 2;
    return crew;
  }
  /// Whether the calling thread does everything, whoever asks.
  bool is_alone() const { return workers_ == nullptr; }
  /// Does task(0) … task(count - 1). With more than one thread they run in any order and beside one
  /// another. If a task throws, tasks that are not begun stay undone, and the first exception is
  /// thrown on.
  template <class Task>
  void run(std::size_t count, const Task& task) const {
    run_tasks(count, std::cref(task));  // so that no function takes memory of its own
  }

 private:
  void run_tasks(std::size_t count, const std::function<void(std::size_t)>& task) const;

  Workers* workers_ = nullptr;
  std::size_t threads_ = 1;
  std::size_t threads_each_ = 1;
};

}  // namespace braid::env
