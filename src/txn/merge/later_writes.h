// SPDX-License-Identifier: Apache-2.0
// Tests the writes that reach the target of a merge between its plan and its commit. The committer
// compares only the rows that both write, but a footprint can also conflict with the source.
// Layer: merge. Threads: one.
#pragma once

#include <optional>
#include <utility>

#include "txn/merge/side_footprints.h"

namespace braid::merge {

class LaterWrites {
 public:
  /// `store` outlives it. `source_schema` is that of the source's head.
  LaterWrites(const history::Store& store, history::CommitView planned, manifest::Branch source,
              const schema::Schema& source_schema)
      : store_(store),
        seen_(std::move(planned)),
        source_(std::move(source)),
        has_same_types_(seen_.image.schema().shares_types_with(source_schema)) {}

  /// Returns false if the writes up to `head` may change the plan. Each call reads only the writes
  /// since the call before.
  Result<bool> leave_plan_intact(const history::CommitView& head);

 private:
  /// Returns false if one write has deleted a row that the other has found.
  bool compare(const table::RowUse& later, const table::RowUse& theirs, bool is_any_row);
  bool compare_rows(const table::UsedRows& later, const SideFootprints& theirs);
  Status compare_patterns(const history::CommitView& head, const SideFootprints& theirs);

  const history::Store& store_;
  history::CommitView seen_;
  manifest::Branch source_;
  bool has_same_types_;
  std::optional<SideFootprints> theirs_;
  /// Whether a later write may be stale, and whether it may have made one of the source stale.
  bool is_ours_stale_ = false;
  bool is_theirs_stale_ = false;
};

}  // namespace braid::merge
