// SPDX-License-Identifier: Apache-2.0
// Flushes a table at its retention horizon, so that no retained data file has a row that was
// deleted or replaced by then, and no earlier log record is needed.
// Threads: one.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "history/store.h"
#include "table/fold_builder.h"

namespace braid::maintenance {

/// The oldest position that stays readable, for each branch.
using Horizons = std::map<BranchIncarnation, Position>;

/// The references outlive it. Ancestors must be processed before their forks.
class HorizonFolds {
 public:
  using Folds = std::vector<std::shared_ptr<const table::Fold>>;

  /// Requires: the branch's horizon is a commit of its history.
  HorizonFolds(const history::Store& store, const manifest::Root& root,
               const manifest::Branch& branch, TableId table, const Horizons& horizons);

  /// Writes the files, and returns the folds to publish in one record; none if nothing is to do.
  Result<Folds> build(const table::FoldOptions& options, table::FoldSink& sink);

 private:
  using FoldPointer = std::shared_ptr<const table::Fold>;

  const schema::RecordType* type_at(Position position) const;
  Result<bool> has_unflushed_rows(const table::LayersAt& layers) const;
  /// The fold's fragments that may hold expired values. The fold may be null.
  std::vector<std::string> expired_in(const FoldPointer& fold) const;
  /// A fold at `up_to` that continues `base`, which may be null, without its expired fragments.
  Result<FoldPointer> refold(const FoldPointer& base, Position up_to, table::FoldOptions options,
                             table::FoldSink& sink) const;

  const history::Store& store_;
  const manifest::Root& root_;
  const manifest::Branch& branch_;
  const TableId table_;
  const Position horizon_;
  /// Fragments that stay in any case.
  std::set<std::string> retained_;
};

}  // namespace braid::maintenance
