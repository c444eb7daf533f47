// SPDX-License-Identifier: Apache-2.0
// Applies the change from `base` to `theirs` to `ours`: the computation behind merge, revert and
// cherry-pick. It reads only the rows that theirs wrote, unless the schema changes in a way that
// affects a whole table. A small change is merged in memory, and a large one by bulk_merge.h.
// Threads: any.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "txn/merge/joined_inputs.h"
#include "txn/merge/merge_plan.h"
#include "txn/merge/row_facts.h"

namespace braid::merge {

struct ThreeWaySides {
  /// Ours is the head of the target branch at its root.
  MergeInputs inputs;
  SideChanges& changes;
  const SideHistory& history;
  /// What has renamed rows of the inputs; may be null.
  const JoinedInputs* joined = nullptr;
  /// May be null.
  const RowCorrection* correction = nullptr;
};

struct ThreeWayResult {
  /// Its result has no outcome and no commits yet.
  MergePlan plan;
  /// history::MergeFacts::is_clean.
  bool is_clean = false;
  /// The table of the result for each one of theirs.
  std::map<TableId, TableId> their_tables = {};
  /// Of a replay, the rows whose numbers change. An empty id stands for any row of the table.
  std::vector<std::pair<TableId, std::string>> changed_numbers = {};
};

Result<ThreeWayResult> three_way(const ThreeWaySides& sides, const Decisions& decisions,
                                 const PlanContext& context);

}  // namespace braid::merge
