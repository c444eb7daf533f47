// SPDX-License-Identifier: Apache-2.0
// The writes that a version of a branch has: its commits, and the idle writes between and after
// them (docs/formats/footprints.md). An idle write is no parent of anything, so the ancestry index
// alone does not know which version has it.
// Layer: history. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "storage/table/commit_footprint.h"
#include "txn/history/ancestry_index.h"

namespace braid::history {

/// The writes that undos have omitted.
class Omissions {
 public:
  void add(CommitSpan span);
  bool has(CommitPlace write) const;

 private:
  /// Disjoint spans: the start of each, by its branch and its end.
  std::map<CommitPlace, Position> starts_;
};

/// The kOmitted mark of a span, and its inverse.
table::Mark omission_of(const CommitSpan& span);
Result<CommitSpan> span_of_omission(const table::Mark& mark);
/// The kBroughtUndo mark that repeats a kOmitted mark of the commit `undo`.
table::Mark brought_omission(table::Mark omission, CommitPlace undo);

/// Whether the mark stands in the record that created its branch.
inline bool is_inherited(const table::Mark& mark) {
  return mark.place.position.value == mark.place.branch.value;
}

class Reach {
 public:
  /// The index outlives it. Without `has_last_idle_writes`, it ends with the branch's head.
  Reach(const AncestryIndex& index, const manifest::Branch& branch,
        bool has_last_idle_writes = true);

  const AncestryIndex& index() const { return *index_; }
  const Lineage& lineage() const { return lineage_; }
  /// The newest write that it has of a branch, or 0.
  Result<Position> of(BranchIncarnation branch) const;

  /// The marks for one row, or for whole commits, in its records after a position.
  Result<std::vector<table::Mark>> marks(table::MarkKind kind, TableId table, std::uint64_t row,
                                         Position after = {}) const;
  /// False if marks() gives nothing for any row of the table.
  Result<bool> may_have(table::MarkKind kind, TableId table) const;
  /// Visits the kFootprint marks in its records after a position, except those of the writes that
  /// `other`, which may be null, has too. Several merges may have repeated a mark.
  Status visit_footprints(const Reach* other, Position after,
                          const std::function<Status(table::Mark&&)>& visit) const;
  /// What the undos omit that are not omitted themselves.
  Result<Omissions> omissions() const;

 private:
  /// A branch of the lineage. Its idle writes count if they follow `commit` and precede `limit`.
  struct Step {
    BranchIncarnation branch;
    Position commit;
    Position limit;
  };
  Result<Position> last_write(const Step& step) const;
  /// Its records on the lineage and on main.
  Result<const std::vector<CommitSpan>*> spans() const;

  const AncestryIndex* index_;
  Lineage lineage_;
  std::vector<Step> steps_;
  mutable std::vector<CommitSpan> spans_;
  mutable std::map<BranchIncarnation, Position> known_;
};

}  // namespace braid::history
