// SPDX-License-Identifier: Apache-2.0
// The marks that one side of a merge has: those of the commits that it contains and the bases lack.
//
// They are looked up by row, along the side's lineage and on main. A merge repeats the marks of the
// other branches that it brings (carried_marks.h), so no commit is visited. A plain deletion has no
// mark while the row version that says so is retained.
// Threads: one.
#pragma once

#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/schema/schema.h"
#include "txn/history/ancestry_index.h"

namespace braid::history {

/// Whether a deleted row's id can be given to a new row. A generated id never is.
bool may_return(const schema::RecordType& type, std::string_view id);

/// Opens a file of a commit on the branch, under the schema that it was written with.
Result<std::shared_ptr<const table::Fragment>> open_file_of(const AncestryIndex& index,
                                                            BranchIncarnation branch,
                                                            const table::PinnedFragment& file);

class SideMarks {
 public:
  /// The index outlives the result.
  static Result<SideMarks> of(const AncestryIndex& index, Lineage side, std::vector<Lineage> bases);

  std::uint64_t hash_of(std::string_view id) const { return table::row_mark_hash(salt_, id); }
  /// False if find() gives nothing for any row of the table.
  Result<bool> may_have(table::MarkKind kind, TableId table) const;
  /// Includes the marks for any row.
  Result<std::vector<table::Mark>> find(table::MarkKind kind, TableId table,
                                        std::uint64_t row) const;
  /// The marks without a table of the side's commits on its lineage and on main.
  Result<std::vector<table::Mark>> of_commits(table::MarkKind kind) const;
  Result<bool> has_commit_with(table::MarkKind kind) const;
  /// Whether the side has deleted the row, even if it has it again.
  Result<bool> has_deleted(TableId table, std::string_view id) const;
  /// The side's commits whose retained row versions remove the row. They may be merges or joins.
  Result<std::vector<CommitPlace>> removals(TableId table, std::string_view id) const;
  /// Whether the side contains the commit, and no base does.
  Result<bool> owns(CommitPlace commit) const;

 private:
  SideMarks(const AncestryIndex& index, Lineage side, std::vector<Lineage> bases);

  Result<bool> is_in_a_base(CommitPlace commit) const;
  Result<bool> is_deletion(CommitPlace removal, TableId table, std::uint64_t row) const;
  Status add_removals_in_files(const CommitSpan& span, TableId table, std::string_view id,
                               std::vector<CommitPlace>& found) const;

  const AncestryIndex* index_;
  std::uint64_t salt_;
  Lineage side_;
  std::vector<Lineage> bases_;
  /// The side's own commits on its lineage and on main.
  std::vector<CommitSpan> spans_;
  struct TableMarks {
    /// The spans on whose branches there is any.
    std::vector<CommitSpan> spans;
    std::vector<table::Mark> for_any_row;
  };
  Result<const TableMarks*> table_marks(table::MarkKind kind, TableId table) const;
  Status add_own(table::MarkKind kind, TableId table, std::uint64_t row, const CommitSpan& span,
                 std::vector<table::Mark>& found) const;
  mutable std::map<std::pair<table::MarkKind, TableId>, TableMarks> tables_;
};

}  // namespace braid::history
