// SPDX-License-Identifier: Apache-2.0
// What a cleanup has read from the log, saved so that the next one reads only the newer records.
// The file is ignored if it is damaged or belongs to another history. Threads: one.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "storage/manifest/branch.h"
#include "txn/history/store.h"

namespace braid::maintenance {

class CleanupCache {
 public:
  struct Commit {
    BranchIncarnation branch;
    /// 0 if there is none.
    Position first_parent;
    Position merged;
    /// Reduction::awaits of its record; 0 if that is unknown.
    std::uint8_t awaits = 0;
  };

  /// `directory` is the graph's; empty for a graph in memory. The references outlive it.
  CleanupCache(const log::CommitLog& log, env::FileSystem& files, const std::string& directory);

  Result<Commit> commit(Position position);
  /// Null unless it is cached.
  const Commit* find(Position position);
  Status note(const log::Record& record, std::uint8_t awaits);
  /// The merge bases of all pairs of the commits, and possibly a few more commits. Requires: the
  /// commits ascend.
  Result<std::vector<manifest::Fork>> meeting_points(const std::vector<Position>& commits);

  /// All data that had expired at this position has left the graph's files; 0 if that is unknown.
  Position purged_at() const { return purged_at_; }
  /// Deletes the file.
  Status begin_purge();
  void end_purge(Position position) { purged_at_ = position; }
  /// keep_origins() has seen the commits up to this position.
  Position traced_up_to() const { return traced_up_to_; }
  void set_traced_up_to(Position position);
  /// Whether this cleanup keeps the versions that later commits will be traced through.
  bool waits_for_tracing() const { return waits_for_tracing_; }
  void wait_for_tracing() { waits_for_tracing_ = true; }
  /// Writes the commits that were used, unless the graph is small.
  Status save() const;

 private:
  struct Entry {
    Commit commit;
    bool is_used = false;
  };

  void load();
  Result<Commit> add(const log::Record& record, std::uint8_t awaits);

  const log::CommitLog& log_;
  env::FileSystem& files_;
  const std::string path_;
  const std::uint64_t entries_max_;
  std::unordered_map<std::uint64_t, Entry> entries_;
  Position purged_at_;
  Position traced_up_to_;
  bool is_changed_ = false;
  bool waits_for_tracing_ = false;
};

}  // namespace braid::maintenance
