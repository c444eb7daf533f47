// SPDX-License-Identifier: Apache-2.0
#include "storage/state/rocks_env.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include <rocksdb/file_system.h>
#include <rocksdb/system_clock.h>

#include "base/env/as_owner.h"
#include "base/env/real.h"
#include "storage/state/rocks_fork.h"

namespace braid::state {
namespace {

// RocksDB asserts that it is 1970 or later, and the clock of a machine may say anything.
class ClockFrom1970 final : public rocksdb::SystemClockWrapper {
 public:
  using SystemClockWrapper::SystemClockWrapper;
  const char* Name() const override { return "braid.clock_from_1970"; }
  rocksdb::Status GetCurrentTime(std::int64_t* unix_time) override {
    rocksdb::Status status = SystemClockWrapper::GetCurrentTime(unix_time);
    *unix_time = std::max<std::int64_t>(0, *unix_time);
    return status;
  }
};

constexpr auto kIsRefused = [](const rocksdb::Status& status) { return !status.ok(); };

// RocksDB creates files with the mode 0644, but keeps the mode of one that exists. If this fails,
// RocksDB's own attempt reports why.
void create_with_umask(const std::string& name) {
  static_cast<void>(env::posix_file_system().open(name, env::OpenMode::kCreateNew).ok());
}

class OwnedFiles final : public rocksdb::FileSystemWrapper {
 public:
  using FileSystemWrapper::FileSystemWrapper;
  const char* Name() const override { return "braid.owned_files"; }

  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* made,
                                    rocksdb::IODebugContext* debug) override {
    create_with_umask(name);
    return env::as_owner(
        name, [&] { return FileSystemWrapper::NewWritableFile(name, options, made, debug); },
        kIsRefused);
  }
};

class RocksEnv final : public ForkableEnv {
 public:
  RocksEnv() {
    file_system_ = std::make_shared<OwnedFiles>(Env::Default()->GetFileSystem());
    system_clock_ = std::make_shared<ClockFrom1970>(Env::Default()->GetSystemClock());
  }
  /// RocksDB asks the environment for this file, not its file system.
  rocksdb::Status LockFile(const std::string& name, rocksdb::FileLock** lock) override {
    create_with_umask(name);
    return env::as_owner(name, [&] { return ForkableEnv::LockFile(name, lock); }, kIsRefused);
  }
};

}  // namespace

// Never destroyed: RocksDB's threads may use it while the process ends.
rocksdb::Env* rocks_env() {
  static RocksEnv* const env = std::make_unique<RocksEnv>().release();
  return env;
}

}  // namespace braid::state
