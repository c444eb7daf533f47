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
  /// is to do. Call it once.
  Result<std::vector<Folds>> build(const table::FoldOptions& options);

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
  /// Whether the fold, which may be null, cannot be the start of a span at `start`. The previous
  /// span ends at `after`.
  Result<bool> needs_flush(const FoldPointer& base, Position after, Position start);
  /// A fold at `up_to` that continues `base`, which may be null.
  Result<FoldPointer> flush(const FoldPointer& base, Position up_to,
                            const table::FoldOptions& options) const;
  /// `fold` is the oldest kept fold that uses the file.
  bool has_expired_data(const table::Fold& fold, const table::PinnedFragment& file) const;
  bool is_kept_by_ancestor(const table::PinnedFragment& file) const;
  Result<Replacement> rewrite(const table::Fold& fold, const table::PinnedFragment& file) const;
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
  /// The files that were examined already.
  std::set<std::string> settled_;
  /// The commits that wrote rows to the log; read on first use.
  std::optional<std::set<Position>> written_;
  /// By the name of the old object.
  std::map<std::string, Replacement> replacements_;
};

}  // namespace braid::maintenance
