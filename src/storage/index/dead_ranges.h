// SPDX-License-Identifier: Apache-2.0
// Remembers runs of index entries whose rows have been updated or deleted, so that later lookups
// seek past them. Such entries stay in the index for past commits.
//
// Invariants
//   I9  A dead range has no entry that is live in its snapshot. A row version never becomes live
//       again, so a later snapshot only has to cut out the entries that were written since.
// Threads: DeadRangeCache any; DeadRunSkipper one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/env/cache.h"
#include "storage/index/key_range.h"

namespace braid::index {

/// The dead ranges of one EntrySource in one snapshot.
struct DeadRanges {
  /// Identifies the source and the table::origin_of() its table.
  base::Hash128 source;
  std::vector<table::LineageStep> lineage;
  /// How many entries were read to find the ranges.
  std::uint64_t entries = 0;
  /// The end of each range, by its beginning. They are disjoint.
  std::map<std::string, std::string> ends;

  Position position() const { return lineage.front().up_to; }
  /// Merges it with the ranges that it overlaps or touches.
  void add(KeyRange range);
  /// Requires: the range of one entry.
  void remove(const KeyRange& entry);
};

class DeadRangeCache {
 public:
  /// The most useful ranges of this snapshot or of an ancestor. Null if there are none.
  std::shared_ptr<const DeadRanges> find(base::Hash128 source, const table::Image& image);
  void add(const std::shared_ptr<const DeadRanges>& ranges);

 private:
  /// By the low half of the source.
  env::Cache<std::uint64_t, std::shared_ptr<const DeadRanges>> cached_{{.entries_max = 256}};
};

/// Follows one pass over a source, in either direction, and caches the runs that it finds.
class DeadRunSkipper {
 public:
  /// Removes the entries that were written after the position of the ranges.
  using CatchUp = std::function<Status(DeadRanges&)>;

  /// `name` tells the sources of a table apart. `catch_up` is empty if the source is immutable.
  static Result<std::unique_ptr<DeadRunSkipper>> open(std::shared_ptr<DeadRangeCache> cache,
                                                      const table::Image& image, TableId table,
                                                      std::string_view name,
                                                      const CatchUp& catch_up);
  /// For open().
  DeadRunSkipper(std::shared_ptr<DeadRangeCache> cache, DeadRanges ranges)
      : cache_(std::move(cache)), ranges_(std::move(ranges)) {}
  ~DeadRunSkipper();
  DeadRunSkipper(const DeadRunSkipper&) = delete;
  DeadRunSkipper& operator=(const DeadRunSkipper&) = delete;

  /// Adds a dead entry to the current run. If the entry is in a known range, returns the run up to
  /// the end of that range, which the source must skip. Otherwise null.
  const KeyRange* extend_run(KeyRange entry);
  /// Must be called for each live entry.
  void end_run();

 private:
  /// Null if the snapshot may still be discarded.
  std::shared_ptr<DeadRangeCache> cache_;
  DeadRanges ranges_;
  bool is_changed_ = false;
  KeyRange run_;
  std::uint64_t run_entries_ = 0;
};

}  // namespace braid::index
