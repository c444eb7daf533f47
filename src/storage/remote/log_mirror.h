// SPDX-License-Identifier: Apache-2.0
// Local copies of the log entries that hold records, in one file for each 1,024 positions.
// No entry is synced, and a failure only makes an entry absent. Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "storage/remote/cache_budget.h"
#include "storage/remote/cache_space.h"
#include "storage/remote/entry.h"

namespace braid::shared {

class LogMirror {
 public:
  /// `space` may be null. Otherwise it outlives the mirror.
  LogMirror(env::FileSystem& files, std::string directory, std::uint64_t bytes_max,
            CacheSpace* space = nullptr);

  void add(const EntryHeader& header, std::string_view bytes);
  /// The entry with this record. Its checksum holds.
  std::optional<store::SlotEntry> find(Position position);
  std::optional<store::SlotEntry> newest();
  std::uint64_t size_bytes();
  /// Removes the entries before `first`, and notes that the log was truncated there.
  void remove_before(Position first);
  /// The latest truncation that any cache directory of the graph on this machine has noted. It is
  /// the only trace of the removed entries if the back end loses that truncation.
  Position newest_truncation() const;
  /// Removes the older half of the files, and returns false if there is none to remove. The newest
  /// file stays, because it reveals a back end that has lost commits.
  bool evict();

 private:
  struct Place {
    std::uint32_t step = 0;
    std::uint32_t record_count = 0;
    std::uint32_t size_bytes = 0;
    std::uint64_t offset = 0;
  };
  struct Block {
    std::unique_ptr<env::File> file;
    std::uint64_t end = 0;
    /// By first position.
    std::map<std::uint64_t, Place> places;
  };

  std::string path_of(std::uint64_t position) const;
  /// Null if there is no such file, or if it cannot be opened.
  Block* block_at(const std::string& path) BRAID_REQUIRES(mutex_);
  Status with_room(const std::function<Status()>& write) BRAID_EXCLUDES(mutex_);
  Status note_first(Position first) BRAID_EXCLUDES(mutex_);
  std::optional<store::SlotEntry> find_in(const std::string& path, std::uint64_t position)
      BRAID_REQUIRES(mutex_);
  void discard(const std::string& path) BRAID_REQUIRES(mutex_);
  Status append_entry(store::Slot slot, std::uint32_t record_count, std::string_view bytes)
      BRAID_REQUIRES(mutex_);

  env::FileSystem& files_;
  const std::string directory_;
  CacheSpace* const space_;
  /// No room could be made for the last write, so none is made until a write succeeds.
  std::atomic<bool> is_disk_full_{false};
  CacheBudget budget_;
  env::Mutex mutex_;
  std::map<std::string, Block> open_ BRAID_GUARDED_BY(mutex_);
  Position first_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::shared
