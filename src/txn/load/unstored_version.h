// SPDX-License-Identifier: Apache-2.0
// A version of the source branch that exists only in memory. A refresh tries it first, so that a
// dry or a refused one stores no row. Threads: one.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "storage/table/mutation_builder.h"
#include "txn/history/branches.h"
#include "txn/history/private_fork.h"
#include "txn/load/refresh_load.h"

namespace braid::merge {

/// Deletes the rows that have left their inputs, and their edges.
Result<table::BuiltChanges> remove_rows(const history::Store& store, const table::Image& image,
                                        const write::RowIds& rows);

/// Applies write::SourceEdits.
Result<table::BuiltChanges> edit_rows(const history::Store& store, const table::Image& image,
                                      std::span<const table::RowWrite> edits);

class UnstoredVersion {
 public:
  /// `store` outlives it.
  UnstoredVersion(const history::Store& store, history::CommitView base)
      : base_(std::move(base)), view_(base_), fork_(store, *base_.root, base_.branch) {}

  /// Call it once.
  Status write(const history::Store& store, write::UnstoredLoad loaded,
               const write::RowIds& leaving);
  const history::CommitView& base() const { return base_; }
  const history::CommitView& view() const { return view_; }

 private:
  void add(const history::Store& store, table::ChangeSet rows);

  history::CommitView base_;
  history::CommitView view_;
  history::PrivateFork fork_;
  std::vector<table::ChangeSet> changes_;
};

}  // namespace braid::merge
