// SPDX-License-Identifier: Apache-2.0
// Decides when a table is flushed for the sake of its readers, before it reaches its size limit.
// Every new process decodes the unflushed rows that it reads, and such readers cannot tell the
// writer. The writer therefore compares that cost with the cost of the flush.
// Threads: the caller synchronises a FlushSchedule.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "storage/manifest/root.h"
#include "storage/table/image.h"

namespace braid::maintenance {

/// An early flush builds no larger topologies than this.
inline constexpr std::uint64_t kEarlyFlushEdgesMax = std::uint64_t{64} << 20;

/// `flushes`: how many earlier flushes of the table are retained.
Result<bool> is_worth_flushing(const table::Image& image, TableId table, std::uint64_t rows_min,
                               std::size_t flushes);

/// Of an unflushed row and its entry in the state store.
std::uint64_t row_bytes(std::string_view key, std::string_view value);

/// The first flush of a fork copies its ancestors' unflushed rows, file list and deletion vectors.
class SmallForks {
 public:
  /// The root outlives it.
  explicit SmallForks(const manifest::Root& root) : root_(root) {}
  /// Whether the branch has only a few unflushed rows of its own in a table that is not small.
  Result<bool> contains(TableId table, const manifest::Branch& branch);

 private:
  /// What the branch has written, counted up to a limit.
  Result<std::uint64_t> bytes_of(TableId table, BranchIncarnation branch);

  const manifest::Root& root_;
  std::map<table::Layers::Key, std::uint64_t> bytes_;
};

/// Chooses the branches whose tables are tested with is_worth_flushing(), and the time.
class FlushSchedule {
 public:
  /// Writes count as paused after this long. It is also how often due() should be called.
  static constexpr std::int64_t kPauseMs = 2000;

  /// `opened_at`: the end of the log when the graph was opened.
  FlushSchedule(std::uint64_t rows_min, Position opened_at);

  /// An unflushed row that this process has written.
  void note_row(BranchIncarnation branch);
  /// Rows that the state store had when it was opened.
  void note_older_rows(BranchIncarnation branch, std::uint64_t rows);
  /// Counts the bulk writes since the last call.
  void note_fragments(const table::Layers& layers, Position position);
  void forget(const std::function<bool(BranchIncarnation)>& is_deleted);

  bool has_work() const { return has_work_; }
  /// Empty while writes go on, but not for ever.
  std::vector<BranchIncarnation> due(std::int64_t now_ns);
  /// After the branches of due() have been handled.
  void finish(std::int64_t now_ns);
  /// `position`: the end of the log.
  std::vector<BranchIncarnation> due_at_close(Position position) const;

 private:
  void add(BranchIncarnation branch, std::uint64_t rows);

  /// A branch is tested again after this many rows.
  const std::uint64_t interval_rows_;
  const Position opened_at_;
  Position fragments_up_to_;
  /// Since the last test, and in this process without bulk writes.
  std::map<BranchIncarnation, std::uint64_t> untested_;
  std::map<BranchIncarnation, std::uint64_t> written_;
  bool has_work_ = false;
  bool has_new_rows_ = false;
  std::int64_t written_at_ns_ = 0;
  std::optional<std::int64_t> waiting_since_ns_;
  std::int64_t started_at_ns_ = 0;
  std::int64_t not_before_ns_ = 0;
};

}  // namespace braid::maintenance
