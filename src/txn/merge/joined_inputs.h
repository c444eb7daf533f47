// SPDX-License-Identifier: Apache-2.0
// Merges across a join. A row of the base may have got another id on one side, while the other
// side has changed it. That would look like a deletion, so all inputs show it with the new id.
// Threads: one.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "txn/commit/revision_change.h"
#include "txn/merge/merge_input.h"
#include "txn/merge/type_definition.h"

namespace braid::merge {

struct JoinedInputs {
  MergeInputs inputs;
  /// By the table of any input: the old and new ids of those rows and of their edges.
  std::map<TableId, std::set<std::string>> affected = {};
  /// The rows of ours or theirs that got another id, by the table of that side.
  std::set<commit::JoinedRow> renamed = {};
  /// What `inputs` points to, where it differs from the original.
  std::vector<std::unique_ptr<MergeInput>> owned = {};
};

/// The store and the inputs outlive the result. `unsupported` if such a row has two new ids, or an
/// input has another row with its new id.
Result<JoinedInputs> follow_joins(const history::Store& store, const MergeInputs& inputs);

}  // namespace braid::merge
