// SPDX-License-Identifier: Apache-2.0
// Keeps cached files within a size by deleting the least recently used. A file that is open or
// mapped stays readable. Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/file_system.h"
#include "base/env/mutex.h"

namespace braid::shared {

class CacheBudget {
 public:
  CacheBudget(env::FileSystem& files, std::uint64_t bytes_max)
      : files_(files), bytes_max_(bytes_max) {}

  /// Records a new file or a new size. This file stays, even if it alone is over the limit.
  void add(const std::string& path, std::uint64_t size_bytes);
  /// As add(), but deletes nothing: the caller removes or exempts what excess() returns.
  void record(const std::string& path, std::uint64_t size_bytes);
  /// If the limit is exceeded, the least recently used files with their sizes, until a twentieth of
  /// it is free. Never the file that was used last.
  std::map<std::string, std::uint64_t> excess() const;
  /// The less recently used half of the files with their sizes, or all of them.
  std::map<std::string, std::uint64_t> oldest(bool wants_all) const;
  bool is_over_limit() const;
  /// The file no longer counts towards the limit.
  void exempt(std::string_view path);
  /// Marks the file as used. False if it is not cached.
  bool use(std::string_view path);
  void remove(std::string_view path);
  /// Sorted.
  std::vector<std::string> paths() const;

 private:
  struct Item {
    std::string path;
    std::uint64_t size_bytes = 0;
  };
  void forget(std::string_view path) BRAID_REQUIRES(mutex_);

  env::FileSystem& files_;
  const std::uint64_t bytes_max_;
  mutable env::Mutex mutex_;
  std::list<Item> by_use_ BRAID_GUARDED_BY(mutex_);
  std::map<std::string, std::list<Item>::iterator, std::less<>> by_path_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t bytes_ BRAID_GUARDED_BY(mutex_) = 0;
};

}  // namespace braid::shared
