// SPDX-License-Identifier: Apache-2.0
// The marks that a merge repeats. It stores only the net change of its source, whose branch may
// then be deleted, so it lists what that branch did on the way. The marks of main are not repeated,
// because side_marks.h finds them there.
// Threads: any.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "storage/table/image.h"
#include "txn/history/ancestry_index.h"

namespace braid::history {

struct CarriedMarks {
  /// With the tables of the source.
  std::vector<table::Mark> marks;
  /// MergeFacts::lists_deletions.
  bool lists_deletions = true;
  /// The marks without a table for the refreshes and undos among them.
  std::vector<table::Mark> of_commits = {};
};

/// `rows` are those of the source; null if it has expired.
Result<CarriedMarks> carried_marks(const AncestryIndex& index, const Lineage& source,
                                   const Lineage& target, const table::Image* rows);

/// Visits the ids of the rows that a commit's file removes.
Status visit_removed_rows(const Store& store, std::shared_ptr<const table::Fragment> file,
                          const std::function<Status(std::string_view id)>& visit);

}  // namespace braid::history
