// SPDX-License-Identifier: Apache-2.0
// What an undo does to each row of the head, if later work wins and if the undo wins. The cells and
// rows in which the two differ are its conflicts.
// Errors: as Versions.
// Threads: one.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "txn/undo/undo_history.h"
#include "txn/undo/undo_patches.h"

namespace braid::merge::undo {

struct RowOutcome {
  /// kOurs and kTheirs are the result for each winner. If they differ, kBase is the row as the
  /// undone work left it.
  Sides<MaybeRow> rows;
  /// For the marks of its numbers: the commits whose change to the row is undone or restored.
  std::vector<table::Replay> replays = {};
  /// RowSteps::doubts(). They conflict although both winners agree.
  CellNames doubts = {};
  /// If set, `rows` is empty, and the result for both winners is the head's row with this.
  std::optional<Patch> patch = {};
  /// The head lacks the row, and it returns if later work wins.
  bool is_restored = false;
};

struct Changes {
  /// Also the affected rows that stay as they are, because the result depends on them.
  std::map<RowKey, RowOutcome> rows;
  /// The endpoints of removed edges that an earlier undo has kept only for their edges.
  std::set<RowKey> kept_for_edges;
  history::Charge memory;

  /// Requires: `rows` has the key.
  Result<MaybeRow> result(Versions& versions, const RowKey& key, Side winner) const;
};

Result<Changes> compute_changes(const Scope& scope, Versions& versions, bool has_whole_rows);

}  // namespace braid::merge::undo
