// SPDX-License-Identifier: Apache-2.0
// The outline of a commit is what a walk over many commits needs of its record: its links, its
// writer, its marks, and the ids of its rows if they are few. An open graph keeps the outlines that
// it has read, so merges, diffs and reverts decode each record once.
// Threads: OutlineCache any; Outlines one.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/cache.h"
#include "storage/table/commit_footprint.h"
#include "txn/commit/revision_change.h"
#include "txn/history/ancestry.h"

namespace braid::history {

/// The rows in the record of a small commit.
struct ListedRows {
  std::vector<std::pair<TableId, std::string>> ids;
  std::vector<table::HashPart> hash_parts;
};

struct CommitOutline {
  CommitId id;
  Position position;
  BranchIncarnation branch;
  Position catalog;
  /// Position 0 stands for the empty graph before the first commit.
  Position parent;
  /// The commit that a merge brought in; otherwise 0.
  Position source = {};
  std::vector<manifest::TableCounts> counts = {};
  /// The tables that it wrote, and table 0 if it changed the schema.
  std::vector<TableId> tables = {};
  std::uint64_t file_bytes = 0;
  /// Set if the record is intact, has few rows, and has no files and no marks that name a row.
  std::optional<ListedRows> rows = {};

  std::string principal = {};
  /// A hash of its purpose, and CommitFootprint::finder.
  std::uint64_t purpose = 0;
  std::uint32_t finder = 0;
  /// The writes that an undo omits. It is empty for other commits.
  std::vector<CommitSpan> omits = {};
  /// The commits whose change of a number it has inverted without omitting them.
  std::set<Position> inverts = {};
  /// Whether it is a merge that is known to have had no conflict.
  bool is_clean = false;
  bool has_removals = false;
  std::vector<commit::JoinedRow> joined = {};
  /// Its own footprint. It is empty if the commit has recorded nothing, or has expired.
  table::CommitFootprint footprint = {};
  /// The kOverruled marks of a merge.
  std::vector<table::Mark> overruled = {};
  /// An estimate of its memory.
  std::uint64_t bytes = 0;

  bool is_merge() const { return source != Position{}; }
  bool is_undo() const { return !omits.empty(); }
  /// What it did with the row that has this table::row_mark_hash(), or may have done.
  table::RowUse use_of(TableId table, std::uint64_t row) const;
};
using OutlinePointer = std::shared_ptr<const CommitOutline>;

/// CommitOutline::purpose.
std::uint64_t hash_of_purpose(std::string_view purpose);

/// Changes whenever a cleanup or an erasure has rewritten old records.
Position generation_of(const log::CommitLog& log);

class OutlineCache {
 public:
  void clear() {
    blocks_.clear();
    links_.clear();
  }

 private:
  friend class Outlines;
  friend Result<CommitLinks> links_at(const Store& store, Position position);

  /// A walk takes the outlines of so many consecutive positions at once.
  static constexpr std::size_t kBlockPositions = 64;
  using Block = std::array<OutlinePointer, kBlockPositions>;
  template <class Part>
  struct Entry {
    /// generation_of() the log before the records were read.
    Position generation;
    Part part;
  };
  env::Cache<std::uint64_t, Entry<Block>> blocks_;
  /// The links of single commits, which need less of a record than an outline does.
  env::Cache<Position, Entry<std::optional<CommitLinks>>> links_;
};

/// Reads outlines through the store's cache.
class Outlines {
 public:
  /// Both outlive it.
  Outlines(const Store& store, const manifest::Root& root)
      : store_(store), root_(root), generation_(generation_of(store.log)) {}

  /// Requires: the root has the position. `bad_request` if the record is no commit of a branch.
  Result<OutlinePointer> at(Position position);

 private:
  void keep(const OutlinePointer& outline);

  const Store& store_;
  const manifest::Root& root_;
  Position generation_;
  /// A copy of the cached block that was used last.
  std::uint64_t block_number_ = UINT64_MAX;
  OutlineCache::Block block_;
};

}  // namespace braid::history
