// SPDX-License-Identifier: Apache-2.0
#include "storage/state/rocks_fork.h"

#include <cstdint>
#include <memory>

#include <rocksdb/system_clock.h>
#include <rocksdb/threadpool.h>
#include <rocksdb/version.h>

#include "base/env/fork.h"

namespace braid::state {

/// The first members of rocksdb::Timer, from release 7 to release 11.
struct RocksTimer {
  const rocksdb::SystemClock* clock;
  void* mutex;
};

// RocksDB exports these functions without a header. Each is null if the library lacks it.
[[gnu::weak]] RocksTimer* rocks_timer() __asm__("_ZN7rocksdb21PeriodicTaskScheduler7DefaultEv");
[[gnu::weak]] void* rocks_thread_mutex() __asm__("_ZN7rocksdb14ThreadLocalPtr10StaticMeta5MutexEv");
[[gnu::weak]] void rocks_lock(void* mutex) __asm__("_ZN7rocksdb4port5Mutex4LockEv");
[[gnu::weak]] void rocks_unlock(void* mutex) __asm__("_ZN7rocksdb4port5Mutex6UnlockEv");

namespace {

/// Every open takes these two. No option stops the timer's thread, which is not an env::Activity.
void hold_global_mutexes_at_fork() {
  if (&rocks_lock == nullptr || &rocks_unlock == nullptr) return;
  if (&rocks_thread_mutex != nullptr)
    env::hold_at_fork(rocks_thread_mutex(), rocks_lock, rocks_unlock);
#if ROCKSDB_MAJOR >= 7 && ROCKSDB_MAJOR <= 11
  if (&rocks_timer != nullptr && rocks_timer()->clock == rocksdb::SystemClock::Default().get())
    env::hold_at_fork(static_cast<void*>(&rocks_timer()->mutex), rocks_lock, rocks_unlock);
#endif
}

/// The default pools still count the threads of the parent.
struct ChildPools {
  const std::unique_ptr<rocksdb::ThreadPool> flushes{rocksdb::NewThreadPool(0)};
  const std::unique_ptr<rocksdb::ThreadPool> compactions{rocksdb::NewThreadPool(0)};
};

/// Null in the first process.
rocksdb::ThreadPool* child_pool(rocksdb::Env::Priority priority) {
  if (env::fork_depth() == 0) return nullptr;
  const ChildPools& pools = env::per_process<ChildPools>();
  return (priority == rocksdb::Env::HIGH ? pools.flushes : pools.compactions).get();
}

struct RocksTask {
  void (*run)(void*);
  void (*discard)(void*);
  void* argument;
};

void run_rocks_task(void* given) {
  const std::unique_ptr<RocksTask> task(static_cast<RocksTask*>(given));
  const env::Activity activity(env::Activity::Kind::kStep);
  task->run(task->argument);
}

void discard_rocks_task(void* given) {
  const std::unique_ptr<RocksTask> task(static_cast<RocksTask*>(given));
  if (task->discard != nullptr) task->discard(task->argument);
}

}  // namespace

ForkableEnv::ForkableEnv() : EnvWrapper(Env::Default()) { hold_global_mutexes_at_fork(); }

void ForkableEnv::Schedule(void (*run)(void*), void* argument, Priority priority, void* tag,
                           void (*discard)(void*)) {
  auto* const task = std::make_unique<RocksTask>(RocksTask{run, discard, argument}).release();
  if (rocksdb::ThreadPool* const pool = child_pool(priority)) {
    pool->SubmitJob([task] { run_rocks_task(task); });
  } else {
    EnvWrapper::Schedule(run_rocks_task, task, priority, tag, discard_rocks_task);
  }
}

// A task that stays in its queue finds that its database is closing, and returns.
int ForkableEnv::UnSchedule(void* tag, Priority priority) {
  return child_pool(priority) != nullptr ? 0 : EnvWrapper::UnSchedule(tag, priority);
}

int ForkableEnv::GetBackgroundThreads(Priority priority) {
  rocksdb::ThreadPool* const pool = child_pool(priority);
  if (pool == nullptr) return EnvWrapper::GetBackgroundThreads(priority);
  return priority == BOTTOM ? 0 : pool->GetBackgroundThreads();
}

void ForkableEnv::IncBackgroundThreadsIfNeeded(int count, Priority priority) {
  rocksdb::ThreadPool* const pool = child_pool(priority);
  if (pool == nullptr) {
    EnvWrapper::IncBackgroundThreadsIfNeeded(count, priority);
  } else if (pool->GetBackgroundThreads() < count) {
    pool->SetBackgroundThreads(count);
  }
}

// RocksDB refuses the names that the parent had locked, so a child spells them differently.
rocksdb::Status ForkableEnv::LockFile(const std::string& name, rocksdb::FileLock** lock) {
  std::string own = name;
  for (std::uint64_t i = 0; i < env::fork_depth(); ++i) own.insert(own.rfind('/') + 1, "./");
  return EnvWrapper::LockFile(own, lock);
}

}  // namespace braid::state
