// SPDX-License-Identifier: Apache-2.0
// Many threads of control on one real thread: a seed decides who goes on, wherever one of them
// waits or may be interrupted. What a program does with env::Mutex, CondVar and Bell works as
// always: scheduler.cc takes the place of the system calls and functions that they wait in, for the
// programs that are linked with the options of tests/sim/CMakeLists.txt.
//
// The same seed and the same program have the same schedule: trace() tells. Simulated time moves
// only when everybody waits, and then to the next moment at which somebody need not.
// Threads: one Scheduler at a time runs in a process, on the thread that calls run().
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "base/env/worker.h"
#include "support/sim_time.h"

namespace braid::sim {

struct Task;

class Scheduler final : public env::Workers {
 public:
  Scheduler(std::uint64_t seed, env::ManualClock& clock);
  ~Scheduler() override;
  Scheduler(const Scheduler&) = delete;
  Scheduler& operator=(const Scheduler&) = delete;

  /// Does `main`, and beside it whatever is begun meanwhile; returns when all of that has ended.
  void run(std::function<void()> main);

  // For tasks only, that is within run().

  void spawn(std::function<void()> work);
  /// Others may go on.
  void pause();
  void sleep_ns(std::int64_t duration_ns);
  void sleep_ms(std::int64_t duration_ms) { sleep_ns(duration_ms * 1'000'000); }
  /// Until it says true, or a moment of the steady clock. It is asked whenever somebody waits; it
  /// changes nothing and takes no lock.
  void wait_until(const std::function<bool()>& is_ready, std::int64_t due_ns = env::kNever);
  /// A moment at which a real machine might have let another thread go on.
  void maybe_pause();

  /// Each job is a task.
  std::unique_ptr<env::Job> start(std::string_view name, env::Step step) override;
  std::size_t parallelism() const override { return 2; }

  /// Adds to what trace() stands for.
  void note(std::uint64_t event) { trace_ = (trace_ ^ event) * 0x9E3779B97F4A7C15 + 1; }
  void note(std::string_view event);
  /// Of all that was noted, and of every choice.
  std::uint64_t trace() const { return trace_; }
  std::uint64_t switches() const { return switches_; }

 private:
  void wait(const std::function<bool()>* is_ready, std::int64_t due_ns);
  Task& choose();
  /// Sets `next_ns` back to when the task will go on by itself.
  bool is_ready(const Task& task, std::int64_t& next_ns) const;
  void go_on_with(Task& next);
  static void begin_task();

  env::ManualClock& clock_;
  env::Xoshiro256 chance_;
  /// A lock is a pause if a draw is below this; another number in each run.
  const std::uint64_t pausing_draws_;
  std::vector<std::unique_ptr<Task>> tasks_;
  std::unique_ptr<Task> root_;  // whoever called run()
  std::vector<Task*> ready_;    // of choose()
  Task* current_ = nullptr;
  std::uint64_t trace_ = 0;
  std::uint64_t switches_ = 0;
};

}  // namespace braid::sim
