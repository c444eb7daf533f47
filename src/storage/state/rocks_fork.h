// SPDX-License-Identifier: Apache-2.0
// Keeps RocksDB usable in a forked child (base/env/fork.h).
// Threads: any.
#pragma once

#include <string>

#include <rocksdb/env.h>

namespace braid::state {

/// RocksDB's default environment, with new thread pools in a forked child. Create only one.
class ForkableEnv : public rocksdb::EnvWrapper {
 public:
  ForkableEnv();

  void Schedule(void (*run)(void*), void* argument, Priority priority, void* tag,
                void (*discard)(void*)) override;
  int UnSchedule(void* tag, Priority priority) override;
  int GetBackgroundThreads(Priority priority) override;
  void IncBackgroundThreadsIfNeeded(int count, Priority priority) override;
  rocksdb::Status LockFile(const std::string& name, rocksdb::FileLock** lock) override;
};

}  // namespace braid::state
