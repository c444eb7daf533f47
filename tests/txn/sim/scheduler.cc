// SPDX-License-Identifier: Apache-2.0
#include "txn/sim/scheduler.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <condition_variable>
#include <csetjmp>
#include <cstdarg>
#include <cstring>
#include <cxxabi.h>
#include <linux/futex.h>
#include <mutex>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/single_threaded.h>
#include <sys/syscall.h>
#include <utility>

#include <ucontext.h>

#include "base/util/assert.h"
#include "base/util/hash.h"

#if defined(__SANITIZE_ADDRESS__)
#define BRAID_SIM_ASAN 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
#define BRAID_SIM_ASAN 1
#endif
#endif
#ifdef BRAID_SIM_ASAN
#include <sanitizer/common_interface_defs.h>
#endif

namespace braid::sim {
namespace {

/// Of this thread: others, RocksDB's, wait as always.
thread_local Scheduler* running = nullptr;

/// No lock is a pause, or one in 60, 12 or 3.
constexpr std::array<std::uint64_t, 4> kPausingDraws = {0, UINT64_MAX / 60, UINT64_MAX / 12,
                                                        UINT64_MAX / 3};

constexpr std::size_t kStackBytes = std::size_t{2} << 20;
constexpr std::size_t kGuardBytes = 4096;

/// Memory that is there once it is touched, with a page before it that must not be.
class Stack {
 public:
  Stack()
      : bytes_(mmap(nullptr, kStackBytes, PROT_READ | PROT_WRITE,
                    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0)) {
    BRAID_ASSERT(bytes_ != MAP_FAILED);
    BRAID_ASSERT(mprotect(bytes_, kGuardBytes, PROT_NONE) == 0);
  }
  ~Stack() { munmap(bytes_, kStackBytes); }
  Stack(const Stack&) = delete;
  Stack& operator=(const Stack&) = delete;

  void* begin() const { return static_cast<char*>(bytes_) + kGuardBytes; }
  static constexpr std::size_t size() { return kStackBytes - kGuardBytes; }

 private:
  void* bytes_;
};

/// Stacks of tasks that have ended: to make one costs more than most tasks do.
std::vector<std::unique_ptr<Stack>>& spare_stacks() {
  static std::vector<std::unique_ptr<Stack>> stacks;
  return stacks;
}

std::unique_ptr<Stack> take_stack() {
  auto& spare = spare_stacks();
  if (spare.empty()) return std::make_unique<Stack>();
  auto stack = std::move(spare.back());
  spare.pop_back();
  return stack;
}

}  // namespace

struct Task {
  std::function<void()> work;
  std::unique_ptr<Stack> stack;  // of the root none: it has the real thread's
  /// Where it begins; where it goes on, once it has begun.
  ucontext_t context{};
  std::jmp_buf place{};
  bool has_begun = false;
  bool is_done = false;

  // Why it does not go on.
  std::int64_t due_ns = 0;
  const std::function<bool()>* is_ready = nullptr;

  /// What the C++ runtime keeps for each thread about exceptions that are being handled.
  std::array<char, 16> exceptions{};

  // For the address sanitizer.
  void* fake_stack = nullptr;
  const void* stack_begin = nullptr;
  std::size_t stack_bytes = 0;
};

namespace {

void leave(Task& from, const Task& to) {
  std::memcpy(from.exceptions.data(), abi::__cxa_get_globals(), from.exceptions.size());
  std::memcpy(static_cast<void*>(abi::__cxa_get_globals()), to.exceptions.data(),
              to.exceptions.size());
#ifdef BRAID_SIM_ASAN
  __sanitizer_start_switch_fiber(from.is_done ? nullptr : &from.fake_stack, to.stack_begin,
                                 to.stack_bytes);
#endif
}

/// `root`: its stack is known only when it was left for the first time.
void arrive([[maybe_unused]] Task& at, [[maybe_unused]] Task& root) {
#ifdef BRAID_SIM_ASAN
  const void* left_begin = nullptr;
  std::size_t left_bytes = 0;
  __sanitizer_finish_switch_fiber(at.fake_stack, &left_begin, &left_bytes);
  if (root.stack_begin == nullptr) {
    root.stack_begin = left_begin;
    root.stack_bytes = left_bytes;
  }
#endif
}

/// swapcontext() asks the system for the signal mask each time; a jump does not. The address
/// sanitizer takes jumps for the end of the functions that they leave.
void jump([[maybe_unused]] Task& from, Task& to) {
#ifdef BRAID_SIM_ASAN
  BRAID_ASSERT(swapcontext(&from.context, &to.context) == 0);
#else
  if (_setjmp(from.place) != 0) return;
  if (std::exchange(to.has_begun, true)) _longjmp(to.place, 1);
  setcontext(&to.context);
  BRAID_ASSERT(false);  // it returns only if it failed
#endif
}

}  // namespace

Scheduler::Scheduler(std::uint64_t seed, env::ManualClock& clock)
    : clock_(clock),
      chance_(seed),
      pausing_draws_(kPausingDraws[chance_.below(kPausingDraws.size())]),
      root_(std::make_unique<Task>()) {
  root_->has_begun = true;
}

Scheduler::~Scheduler() { BRAID_ASSERT(tasks_.empty()); }

void Scheduler::run(std::function<void()> main) {
  BRAID_ASSERT(running == nullptr);
  running = this;
  current_ = root_.get();
  spawn(std::move(main));
  wait_until([this] {
    return std::all_of(tasks_.begin(), tasks_.end(),
                       [](const auto& task) { return task->is_done; });
  });
  current_ = nullptr;
  running = nullptr;
}

void Scheduler::spawn(std::function<void()> work) {
  auto task = std::make_unique<Task>();
  task->work = std::move(work);
  task->stack = take_stack();
  task->stack_begin = task->stack->begin();
  task->stack_bytes = Stack::size();
  BRAID_ASSERT(getcontext(&task->context) == 0);
  task->context.uc_stack.ss_sp = task->stack->begin();
  task->context.uc_stack.ss_size = Stack::size();
  makecontext(&task->context, &Scheduler::begin_task, 0);
  tasks_.push_back(std::move(task));
}

void Scheduler::begin_task() {
  Scheduler& self = *running;
  Task& task = *self.current_;
  arrive(task, *self.root_);
  task.work();
  task.work = nullptr;
  task.is_done = true;
  self.go_on_with(self.choose());
}

void Scheduler::pause() { wait(nullptr, 0); }
void Scheduler::sleep_ns(std::int64_t duration_ns) {
  wait(nullptr, clock_.steady_ns() + duration_ns);
}
void Scheduler::wait_until(const std::function<bool()>& is_ready, std::int64_t due_ns) {
  if (!is_ready()) wait(&is_ready, due_ns);
}
void Scheduler::maybe_pause() {
  if (chance_.next() < pausing_draws_) pause();
}

void Scheduler::wait(const std::function<bool()>* is_ready, std::int64_t due_ns) {
  current_->is_ready = is_ready;
  current_->due_ns = due_ns;
  go_on_with(choose());
  // Whoever ended while this one waited has left its stack by now.
  std::erase_if(tasks_, [](const std::unique_ptr<Task>& task) {
    if (task->is_done) spare_stacks().push_back(std::move(task->stack));
    return task->is_done;
  });
}

bool Scheduler::is_ready(const Task& task, std::int64_t& next_ns) const {
  if (task.is_done) return false;
  next_ns = std::min(next_ns, task.due_ns);
  return task.due_ns <= clock_.steady_ns() || (task.is_ready != nullptr && (*task.is_ready)());
}

Task& Scheduler::choose() {
  for (;;) {
    ready_.clear();
    std::int64_t next_ns = env::kNever;
    for (const auto& task : tasks_) {
      if (is_ready(*task, next_ns)) ready_.push_back(task.get());
    }
    if (ready_.empty() && is_ready(*root_, next_ns)) ready_.push_back(root_.get());
    if (!ready_.empty()) break;
    BRAID_ASSERT(next_ns != env::kNever);  // or nobody would ever go on
    clock_.advance_ns(next_ns - clock_.steady_ns());
  }
  const std::uint64_t chosen = ready_.size() == 1 ? 0 : chance_.below(ready_.size());
  note(chosen);
  return *ready_[chosen];
}

void Scheduler::go_on_with(Task& next) {
  Task& self = *current_;
  if (&next == &self) return;
  ++switches_;
  current_ = &next;
  leave(self, next);
  jump(self, next);
  arrive(self, *root_);
}

void Scheduler::note(std::string_view event) { note(base::xxh3_128(event).low); }

namespace {

/// A job is a task that waits for its next step.
struct JobState {
  env::Step step;
  bool is_woken = false;
  bool is_stopped = false;
  bool has_ended = false;
};

class TaskJob final : public env::Job {
 public:
  TaskJob(Scheduler& scheduler, std::shared_ptr<JobState> state)
      : scheduler_(scheduler), state_(std::move(state)) {}
  ~TaskJob() override { TaskJob::stop(); }
  void wake() override { state_->is_woken = true; }
  void stop() override {
    state_->is_stopped = true;
    scheduler_.wait_until([this] { return state_->has_ended; });
  }

 private:
  Scheduler& scheduler_;
  std::shared_ptr<JobState> state_;
};

}  // namespace

std::unique_ptr<env::Job> Scheduler::start(std::string_view /*name*/, env::Step step) {
  auto state = std::make_shared<JobState>();
  state->step = std::move(step);
  spawn([this, state] {
    std::int64_t due_ns = env::kNever;
    const std::function<bool()> is_called = [&] { return state->is_stopped || state->is_woken; };
    for (;;) {
      wait_until(is_called, due_ns);
      if (state->is_stopped) break;
      state->is_woken = false;  // before the step: a wake during it counts anew (E4)
      const env::NextStep next = state->step();
      due_ns = next.delay_ns < 0 ? env::kNever : clock_.steady_ns() + next.delay_ns;
    }
    state->step = nullptr;
    state->has_ended = true;
  });
  return std::make_unique<TaskJob>(*this, std::move(state));
}

}  // namespace braid::sim

// What env::Mutex, CondVar and Bell end up in. The linker sends calls of `name` to `__wrap_name`,
// and calls of `__real_name` to `name` (ld --wrap).

using braid::sim::Scheduler;

extern "C" {

int __real_pthread_mutex_trylock(pthread_mutex_t* mutex);
int __real_pthread_mutex_lock(pthread_mutex_t* mutex);
int __real_pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                                  clockid_t clock, const timespec* until);
long __real_syscall(long number, ...);
void __real__ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE(
    std::condition_variable* condition, std::unique_lock<std::mutex>& lock);

int __wrap_pthread_mutex_lock(pthread_mutex_t* mutex) {
  Scheduler* const scheduler = braid::sim::running;
  if (scheduler == nullptr) return __real_pthread_mutex_lock(mutex);
  scheduler->maybe_pause();
  // In a process of one thread glibc locks without an atomic instruction, but does not try so.
  if (__libc_single_threaded && mutex->__data.__lock == 0) return __real_pthread_mutex_lock(mutex);
  while (__real_pthread_mutex_trylock(mutex) != 0) {
    scheduler->wait_until([mutex] {
      return __real_pthread_mutex_trylock(mutex) == 0 && pthread_mutex_unlock(mutex) == 0;
    });
  }
  return 0;
}

/// env::Mutex tries a few times before it waits; here nobody can let go of it meanwhile.
int __wrap_pthread_mutex_trylock(pthread_mutex_t* mutex) {
  return braid::sim::running == nullptr ? __real_pthread_mutex_trylock(mutex)
                                        : __wrap_pthread_mutex_lock(mutex);
}

/// Wakes may be spurious: these are, each simulated millisecond.
void __wrap__ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE(
    std::condition_variable* condition, std::unique_lock<std::mutex>& lock) {
  if (braid::sim::running == nullptr) {
    return __real__ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE(condition, lock);
  }
  lock.unlock();
  braid::sim::running->sleep_ms(1);
  lock.lock();
}

/// The same for a time, which never passes.
int __wrap_pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                                  clockid_t clock, const timespec* until) {
  if (braid::sim::running == nullptr) {
    return __real_pthread_cond_clockwait(condition, mutex, clock, until);
  }
  pthread_mutex_unlock(mutex);
  braid::sim::running->sleep_ms(1);
  return __wrap_pthread_mutex_lock(mutex);
}

long __wrap_syscall(long number, ...) {
  std::array<long, 6> arguments{};
  va_list list;
  va_start(list, number);
  for (long& argument : arguments) argument = va_arg(list, long);
  va_end(list);
  const auto& [word, operation, expected, a, b, c] = arguments;
  if (braid::sim::running == nullptr) {
    return __real_syscall(number, word, operation, expected, a, b, c);
  }
  if (number != SYS_futex) {
    errno = ENOSYS;
    return -1;
  }
  if (static_cast<int>(operation) == FUTEX_WAIT_BITSET_PRIVATE) {
    const auto* value = reinterpret_cast<const std::atomic<std::uint32_t>*>(word);
    const auto wanted = static_cast<std::uint32_t>(expected);
    braid::sim::running->wait_until([value, wanted] { return value->load() != wanted; });
  }
  return 0;
}

}  // extern "C"
