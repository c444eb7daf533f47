// SPDX-License-Identifier: Apache-2.0
// Flushes a table at the start of each span of kept versions, so that no earlier log record is
// needed, and rewrites the data files that have rows or values which no kept version shows.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/table/rewritten_fragment.h"
#include "txn/history/store.h"
#include "txn/maintenance/kept_versions.h"

namespace braid::maintenance {

/// The references outlive it. Ancestors must be processed before their forks.
class HorizonFolds {
 public:
  using FoldPointer = std::shared_ptr<const table::Fold>;
  using Folds = std::vector<FoldPointer>;

  /// `branch` is from manifest::branch_or_ancestor(). Requires: `kept` has it.
  HorizonFolds(const history::Store& store, const manifest::Root& root,
               const manifest::Branch& branch, TableId table, const KeptVersions& kept,
               table::FoldSink& sink);

  /// Writes the files, and returns the folds to publish, in order, for each record; none if nothing
  /// is to do. It replaces at most so many value files. Call it once.
  Result<std::vector<Folds>> build(const table::FoldOptions& options, std::size_t value_files_max);

 private:
  /// A file that is written again without some rows.
  struct Replacement {
    /// Of the fold that it was written for.
    Position position;
    table::RewrittenFragment file;
  };

  const schema::RecordType* type_at(Position position) const;
  /// Whether rows were written after `after` and up to `up_to`.
  Result<bool> has_rows(Position after, Position up_to);
  /// Whether a commit after `after` and up to the commit `up_to` may have written only rows that
  /// were erased since. Its record expires only when each of its tables has a later fold.
  Result<bool> may_have_lost_rows(Position after, Position up_to) const;
  /// Whether the fold, which may be null, cannot be the start of a span at `start`. The previous
  /// span ends at `after`.
  Result<bool> needs_flush(const FoldPointer& base, Position after, Position start);
  /// A fold at `up_to` that continues `base`, which may be null.
  Result<FoldPointer> flush(const FoldPointer& base, Position up_to,
                            const table::FoldOptions& options) const;
  /// `fold` is the oldest kept fold that uses the file.
  bool has_expired_data(const table::Fold& fold, const table::PinnedFragment& file) const;
  bool is_kept_by_ancestor(const table::PinnedFragment& file) const;
  /// Opens a file under the schema at `position`. Null if that lacks the table.
  Result<std::shared_ptr<const table::Fragment>> open(const table::PinnedFragment& file,
                                                      Position position) const;
  /// Sets `replaced_values_`, given the folds that kept versions read.
  Status find_replaced_values(const Folds& kept);
  /// Whether the file is written again. `is_published` is false if the fold may be left out.
  Result<bool> is_replaced(const table::Fold& fold, const table::PinnedFragment& file,
                           bool is_published);
  Result<Replacement> rewrite(const table::Fold& fold, const table::PinnedFragment& file) const;
  /// Writes the files of the kept folds again where that is due, and returns as build() does.
  Result<std::vector<Folds>> replace_files(const Folds& kept, const std::set<Position>& starts);
  /// The fold with the replacements in place of its old files.
  Result<FoldPointer> with_replacements(const table::Fold& fold);

  const history::Store& store_;
  const manifest::Root& root_;
  const manifest::Branch& branch_;
  const TableId table_;
  const table::Layers::Table& layers_;
  const KeptVersions& kept_;
  const std::vector<Span>& spans_;
  table::FoldSink& sink_;
  std::size_t value_files_max_ = 0;
  /// For each file of a kept fold, whether it has expired data.
  std::map<std::string, bool> expired_;
  /// The value files that hold a value which no kept version has.
  std::set<table::ValueFileName> replaced_values_;
  /// The commits that wrote rows to the log; read on first use.
  std::optional<std::set<Position>> written_;
  /// By the name of the old object.
  std::map<std::string, Replacement> replacements_;
};

}  // namespace braid::maintenance
