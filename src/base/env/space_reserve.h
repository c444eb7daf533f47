// SPDX-License-Identifier: Apache-2.0
// Disk space that is set aside in a file, and lent to operations that free more than they take
// (docs/decisions/0047). Failures to create or resize the file only leave the reserve smaller.
// Threads: any. One process at a time owns the file.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/env/env.h"
#include "base/env/mutex.h"

namespace braid::env {

class SpaceReserve {
 public:
  static constexpr std::uint64_t kBytesMin = std::uint64_t{3} << 20;
  /// The space goes back into the reserve when the last loan is destroyed.
  using Loan = std::shared_ptr<const void>;

  /// Requires: `env` has the real file system. `wanted_bytes` must not use the reserve.
  SpaceReserve(Env& env, std::string path, std::function<std::uint64_t()> wanted_bytes);

  /// Releases the reserve if the disk has less free space than that; otherwise returns null.
  Loan borrow() BRAID_EXCLUDES(mutex_);
  /// `no_space` if a write that frees nothing would use up reserved space. Calls adjust() a few
  /// times a second.
  Status admit() BRAID_EXCLUDES(mutex_);
  /// Grows or shrinks the reserve to the wanted size.
  void adjust() BRAID_EXCLUDES(mutex_);
  /// Refills the reserve, and leaves the file alone from then on.
  void close() BRAID_EXCLUDES(mutex_);

 private:
  std::uint64_t free_bytes() const;
  void fill() BRAID_REQUIRES(mutex_);
  void resize(std::uint64_t size_bytes) BRAID_REQUIRES(mutex_);

  Env& env_;
  const std::string path_;
  const std::function<std::uint64_t()> wanted_bytes_;
  /// Until then admit() checks nothing.
  std::atomic<std::int64_t> next_check_ns_{INT64_MIN};
  Mutex mutex_;
  std::uint64_t held_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t target_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  int loans_ BRAID_GUARDED_BY(mutex_) = 0;
  bool is_closed_ BRAID_GUARDED_BY(mutex_) = false;
};

}  // namespace braid::env
