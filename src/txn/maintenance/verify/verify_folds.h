// SPDX-License-Identifier: Apache-2.0
// Checks data files, and compares each fold with the rows that were committed up to it (T15).
//
// The base of a fold is the last sound fold of its lineage and the fragments pinned since. A row is
// compared only if the fold differs from its base there, or if a commit has changed it other than
// by inserting it in a fragment. Every other row is in the base once, as it was committed.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "storage/fragments/fragment_store.h"
#include "storage/schema/catalog.h"
#include "txn/maintenance/verify/row_versions.h"

namespace braid::verify {

class VerifiedFolds {
 public:
  using Note = std::function<void(const Error&)>;

  VerifiedFolds(RowVersions& rows, const fragments::FragmentStore& fragments,
                const std::shared_ptr<Scratch>& scratch, Note note)
      : rows_(rows),
        fragments_(fragments),
        scratch_(scratch),
        note_(std::move(note)),
        changed_(scratch) {}

  /// The file is whole and in order, and its indexes agree with it. Each file is read once.
  Status check_file(const RowVersions::Source& file);
  void add_pinned(std::size_t source, const manifest::Fork& commit);
  void add_changed(TableId table, const manifest::Fork& commit, const std::string& id);
  /// If rows of the table are unknown, the fold supplies them. Findings name `record`.
  /// Requires: no later commit of its branch has been added.
  Status compare(Position record, const table::Fold& fold, const Lineage& lineage,
                 const std::shared_ptr<const schema::Catalog>& catalog);

 private:
  struct File {
    std::size_t source = 0;
    /// The stamp of the rows that have none.
    Position position;
    std::shared_ptr<const table::DeletesPin> deletes = nullptr;
  };
  struct Files {
    std::vector<File> files;
    bool is_fold = false;
  };
  class Comparison;

  RowVersions& rows_;
  const fragments::FragmentStore& fragments_;
  std::shared_ptr<Scratch> scratch_;
  Note note_;
  /// By object.
  std::map<std::string, Status> checked_;
  /// Sound folds and pinned fragments, the latest first.
  std::map<std::tuple<TableId, BranchIncarnation, Position>, Files, std::greater<>> files_;
  /// The keys have a table, a branch, a position and an id.
  ScratchMap changed_;
};

}  // namespace braid::verify
