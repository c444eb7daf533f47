// SPDX-License-Identifier: Apache-2.0
// Makes room when the disk of the cache is full, or its quota is used up. All handles below one
// cache root share that disk, so a write that finds no room tries these steps in order:
//
//   1. Its handle closes the files that no read uses, because a mapped file keeps its space.
//   2. It evicts copies: its own, and those of the directories that no handle has locked.
//   3. It removes the state stores of those directories, and old log entries.
//   4. It locks the cache root. Every other handle looks for that lock a few times a second, and
//      then closes and evicts its own files.
//
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/env/env.h"
#include "base/env/mutex.h"

namespace braid::shared {

class CacheSpace : public std::enable_shared_from_this<CacheSpace> {
 public:
  /// Each removes a part of the handle's own files, and returns false if it found none.
  struct Evictors {
    std::function<bool()> copies;
    std::function<bool()> log_entries;
  };
  enum class Others : std::uint8_t { kAsked, kLeftAlone };

  CacheSpace(const env::Env& env, std::string root) : env_(env), root_(std::move(root)) {}

  /// From now until stop(), the handle gives way to others.
  void start(Evictors evictors) BRAID_EXCLUDES(eviction_mutex_);
  void stop() BRAID_EXCLUDES(eviction_mutex_);
  /// `close` does step 1, on a thread that holds no other lock. It may be empty. When this returns,
  /// the earlier function is no longer running.
  void set_closer(std::function<void()> close) BRAID_EXCLUDES(closer_mutex_);

  /// Repeats `write` while it fails with `no_space` and more room can be made. It writes only to
  /// the cache's disk. Requires: the caller holds no lock that an evictor takes.
  Status with_room(const std::function<Status()>& write, Others others = Others::kAsked);
  /// The writes to the result use with_room().
  Result<std::unique_ptr<env::File>> open(std::string_view path, env::OpenMode mode);

 private:
  enum class Evicted : std::uint8_t { kSome, kNone, kNoneButOthersRun };

  env::NextStep step() BRAID_EXCLUDES(mutex_, closer_mutex_, eviction_mutex_);
  void await_closing() BRAID_EXCLUDES(mutex_);
  /// Evicts nothing if another thread has evicted since the count was `seen`.
  Evicted evict(std::uint64_t seen) BRAID_EXCLUDES(eviction_mutex_);
  Evicted evict_idle(bool only_derived) BRAID_REQUIRES(eviction_mutex_);
  Error disk_is_full(const Error& cause) const;

  const env::Env env_;
  const std::string root_;
  std::atomic<std::uint64_t> evictions_{0};
  /// Other handles have just been asked in vain, and are not asked again before this time.
  std::atomic<std::int64_t> ask_from_ns_{INT64_MIN};
  env::Mutex eviction_mutex_;
  Evictors evictors_ BRAID_GUARDED_BY(eviction_mutex_);
  env::Mutex closer_mutex_;
  std::function<void()> closer_ BRAID_GUARDED_BY(closer_mutex_);
  env::Mutex mutex_;
  env::CondVar closed_;
  std::uint64_t closings_wanted_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t closings_done_ BRAID_GUARDED_BY(mutex_) = 0;
  std::unique_ptr<env::Job> job_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::shared
