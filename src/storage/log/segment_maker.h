// SPDX-License-Identifier: Apache-2.0
// Makes the files that become segments: written with zeros, so that a sync of a group changes no
// metadata of the file system. One ahead of need (the spare) and one for what must be written on a
// full disk, too (the reserve), are made in the background, a chunk a step. What stands in such a
// file does not matter (L7): only its blocks do.
//
// Invariants
//   L20 A file that is handed out has exactly its `size_bytes`, whatever others made of the spare
//       and the reserve: the segment's header says so, and one of another size is damaged (L12).
// Threads: any. The background job holds its own lock while it writes: only who needs the file that
// it makes waits for that.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/env/file_system.h"
#include "base/env/mutex.h"

namespace braid::log {

/// A file that has no segment's name yet.
struct FreshFile {
  std::shared_ptr<env::File> file;
  std::string path;
  std::uint64_t size_bytes = 0;
  bool is_reserve = false;
};

/// How much of the spare is to be there while a segment fills. It grows with it: a session of a
/// few commits makes none for nothing.
struct SparePace {
  /// What falls due at once. Few large bursts delay fewer groups than many small ones (decision
  /// 0021); half of the largest segment, so that the last one has time to end.
  static constexpr std::uint64_t kBurstBytes = std::uint64_t{32} << 20;

  /// The offset in the segment at which the growing begins.
  std::uint64_t from = 0;
  std::uint64_t segment_bytes = 0;
  std::uint64_t spare_bytes = 0;
  /// In whole bursts, and all of it once two thirds of the way to the segment's end are gone.
  std::uint64_t due_bytes(std::uint64_t offset) const;
};

class SegmentMaker {
 public:
  /// What is written at once: a group may have to wait for it at the disk.
  static constexpr std::uint64_t kChunkBytes = std::uint64_t{1} << 20;

  SegmentMaker(env::FileSystem& files, std::string directory);

  /// Takes over the spare and the reserve of an earlier session, unless they have a second name or
  /// end within a block: then they are removed, as unfinished files are.
  Status adopt(const std::vector<std::string>& names);

  /// The spare, if it holds `bytes_min`, once it is finished; else a new file of `bytes_wanted`, or
  /// of `bytes_min` if there is no room for more. A new file is not synced yet.
  Result<FreshFile> take(std::uint64_t bytes_min, std::uint64_t bytes_wanted);
  /// The reserve, else the spare, else a new file, of at least `bytes_min`.
  Result<FreshFile> take_for_recovery(std::uint64_t bytes_min, std::uint64_t bytes_wanted);
  /// A new file with the bytes of one that was opened at `path`, synced.
  Result<FreshFile> copy(const env::File& file, std::string_view path);
  /// Gives it its name. The caller has synced it, and syncs the directory.
  Status install(const FreshFile& fresh, const std::string& path);
  /// A file that could not be used.
  void discard(FreshFile fresh);

  /// Asks for `due_bytes` of a spare, or for a larger reserve, unless there is one. True: wake the
  /// background job.
  bool want_spare(std::uint64_t size_bytes, std::uint64_t due_bytes);
  bool want_reserve(std::uint64_t size_bytes);
  /// Deletes a spare, finished or not, that is larger than this.
  void drop_spare_above(std::uint64_t size_bytes);

  /// One chunk of background work; false when nothing is due. A failure drops the file and
  /// what was wanted: it is wanted again sooner or later.
  bool step();
  /// All of it, at once.
  Status make_reserve_now(std::uint64_t size_bytes);

  /// Files made, in this session.
  std::uint64_t made_count() const { return made_count_.load(std::memory_order_relaxed); }

 private:
  enum class Goal : std::uint8_t { kNone, kSpare, kReserve };
  std::string path_of(std::string_view name) const { return env::join(directory_, name); }
  Result<FreshFile> create(std::string_view name, std::uint64_t size_bytes);
  Result<FreshFile> make(std::uint64_t size_bytes);
  /// Of a spare under way, less is left to write than of a new file.
  void finish_spare(std::uint64_t bytes_min) BRAID_EXCLUDES(background_mutex_);
  Result<FreshFile> open_made(std::string_view name, std::uint64_t size_bytes);
  Status write_chunk() BRAID_REQUIRES(background_mutex_);
  /// Makes the finished file durable and names it as the spare or the reserve.
  Status put_aside() BRAID_REQUIRES(background_mutex_);
  void drop_unfinished() BRAID_REQUIRES(background_mutex_);
  /// What to do next, if anything is due.
  Goal next_goal() const BRAID_REQUIRES(background_mutex_) BRAID_EXCLUDES(mutex_);
  /// True while more chunks are to come.
  Result<bool> go_on() BRAID_REQUIRES(background_mutex_);

  env::FileSystem& files_;
  const std::string directory_;
  std::atomic<std::uint64_t> made_count_{0};

  /// Taken before mutex_.
  env::Mutex background_mutex_;
  Goal goal_ BRAID_GUARDED_BY(background_mutex_) = Goal::kNone;
  FreshFile unfinished_ BRAID_GUARDED_BY(background_mutex_);
  std::uint64_t written_bytes_ BRAID_GUARDED_BY(background_mutex_) = 0;

  mutable env::Mutex mutex_;
  /// Sizes; 0: there is none.
  std::uint64_t spare_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t reserve_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t spare_wanted_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t spare_due_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t reserve_wanted_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  /// The file of that name is being filled by a recovery: nothing may be renamed over it.
  bool reserve_in_use_ BRAID_GUARDED_BY(mutex_) = false;
};

}  // namespace braid::log
