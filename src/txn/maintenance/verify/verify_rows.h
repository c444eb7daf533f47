// SPDX-License-Identifier: Apache-2.0
// The rows of a graph as verify follows them through the log: each row's predecessor, each commit's
// content hash recomputed from values, each fold against what the commits before it left.
//
// Of a table whose older fragments were given up, rows are unknown until a fold whose fragments are
// there stands for them; until then its commits are not checked.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/fragments/fragment_store.h"
#include "storage/manifest/root.h"
#include "storage/table/row_hash.h"
#include "txn/commit/erasure.h"
#include "txn/commit/record.h"
#include "txn/commit/replay.h"
#include "txn/maintenance/verify/verify_folds.h"

namespace braid::verify {

class VerifiedRows {
 public:
  using Note = std::function<void(const Error&)>;

  /// `live`: the layers as they are now, whose files must be there.
  VerifiedRows(std::uint64_t salt, const table::Layers& live,
               const fragments::FragmentStore& fragments, const std::shared_ptr<Scratch>& scratch,
               Note note);

  void commit(Position position, const commit::CommitRecord& commit,
              const table::ChangeSet& changes, const table::SchemaVersion& version);
  /// A commit whose rows cleanup has removed.
  void skip(Position position, const manifest::CommitMeta& meta);
  /// Before commit(), for a commit that is not replayed: it continues the head of its branch.
  Status check_parent(Position position, const manifest::CommitMeta& meta,
                      const table::ChangeSet& changes);
  /// Before the first commit. `position` is the record that findings name.
  void expect_fold(Position position, table::Fold fold);
  /// After each record: checks the folds that end there.
  void check_folds(Position position, const manifest::Catalogs& catalogs);
  /// The hash and the counts of the next commit include rows that were erased from it.
  void expect_erased_rows(Position commit) { with_erased_rows_ = commit; }
  /// The erasure accounts for rows that earlier commits lack, and for their part of the content
  /// hash of main.
  void add_erasure(const commit::Erasure& erasure);
  /// A branch came or went. One that comes has the content hash of the commit where it begins.
  void branch(Position position, const commit::BranchChange& change);
  /// After the last commit: the content hash of the branch's head is that of its rows (of a fork,
  /// that follows from its commits'), each edge has both of its ends, and unique values are unique.
  /// Returns the rows of all branches. A row version that several branches share counts once.
  Result<std::uint64_t> finish(const commit::Heads& heads);

  bool is_live(std::string_view object) const { return live_.contains(object); }

 private:
  /// A table while one commit is looked at.
  struct Scope {
    const Lineage& lineage;
    std::size_t source;
    const schema::RecordType& type;
    table::RowHash& hash;
  };

  manifest::Branch branch_of(BranchIncarnation incarnation);
  /// Moves the head of the commit's branch.
  Lineage advance(Position position, const manifest::CommitMeta& meta);
  void check_counts(Position position, const manifest::CommitMeta& meta,
                    std::map<TableId, manifest::TableCounts> counts);
  Status read_fragment(const table::Pin& pin, const Scope& scope, manifest::TableCounts& counts);
  /// Takes what a schema change drops out of the hash. False if rows that it drops are unknown.
  bool drop_values(const Lineage& lineage, const table::SchemaVersion& version,
                   table::RowHash& hash);
  /// `ordinal`: of a row in a fragment.
  Status change_row(const table::RowChange& change, const Scope& scope, std::uint32_t ordinal = 0);

  const std::uint64_t salt_;
  const fragments::FragmentStore& fragments_;
  const std::shared_ptr<Scratch> scratch_;
  const Note note_;
  /// By object; null for a deletion vector.
  std::map<std::string, std::shared_ptr<const table::Pin>, std::less<>> live_;
  RowVersions rows_;
  VerifiedFolds folds_;
  /// With their records, in the order in which they are checked.
  std::multimap<std::pair<Position, BranchIncarnation>, std::pair<Position, table::Fold>> due_;
  /// Every branch that was created, as of its last commit.
  ScratchMap branches_;
  /// The content hash of each commit, by position and branch.
  ScratchMap hashes_;
  Position with_erased_rows_;
  /// This commit lacks the most rows that no later erasure has accounted for so far.
  Position lacking_commit_;
  std::uint64_t lacking_rows_ = 0;
  base::Hash128 erased_hash_;
  bool knows_erased_hash_ = true;
  bool has_erasure_ = false;
};

}  // namespace braid::verify
