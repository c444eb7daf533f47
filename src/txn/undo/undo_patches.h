// SPDX-License-Identifier: Apache-2.0
// An undo holds only the changed properties of a large row, and reads the rest when it commits.
// Layer: undo. Threads: one.
#pragma once

#include <map>
#include <memory>

#include "txn/merge/row_cells.h"
#include "txn/merge/streamed_rows.h"
#include "txn/undo/undo_graph.h"

namespace braid::merge::undo {

struct Patch {
  /// It has only the values of `cells`.
  table::RowImage values;
  CellNames cells;

  /// Nothing if the change could break a constraint, or concerns more than the row's properties.
  static std::optional<Patch> between(const history::Store& store, schema::TypeRef type,
                                      const table::RowImage& before, const table::RowImage& after);
  table::RowImage applied_to(schema::TypeRef type, table::RowImage row) const;
};

/// The rows of a commit on `head` that has the `drafted` changes and the patches. No row has both.
std::shared_ptr<StreamedRows> patched_rows(history::Store store, history::CommitView head,
                                           table::ChangeSet drafted,
                                           std::map<RowKey, Patch> patches);

}  // namespace braid::merge::undo
