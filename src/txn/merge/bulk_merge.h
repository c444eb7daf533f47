// SPDX-License-Identifier: Apache-2.0
// Plans a large merge without holding its rows (docs/decisions/0031). Planning reads the rows that
// both sides wrote, and what cross_checks.h needs; of an unaligned table (table_alignment.h), all
// that change. Only conflicts and their repairs stay in memory. bulk_writer.h then produces the
// files.
//
// A file of theirs is adopted if no other commit of either side, and no repair, wrote one of its
// rows. Ours then has exactly the row versions that the file replaced, and theirs still has the
// file's rows, so the file is its own part of the change from ours to the result.
// Threads: one.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "txn/merge/change_checks.h"
#include "txn/merge/cross_checks.h"
#include "txn/write/progress_counter.h"

namespace braid::merge {

class BulkMerge {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// Null under a row policy. Keeps copies of its arguments, except of several merge bases, which
  /// outlive it.
  static Result<std::shared_ptr<BulkMerge>> open(const history::Store& store,
                                                 const MergeInputs& inputs,
                                                 const MergedSchema& merged,
                                                 const Conflicts& conflicts,
                                                 ProgressFunction report);
  BulkMerge(Token, history::Store store, const MergeInputs& inputs, MergedSchema merged,
            const Conflicts& conflicts, ProgressFunction report);

  /// Reports the conflicts of rows, and then calls `resolve` with a draft that has the rows that
  /// may break a constraint. Call it once, first.
  Result<std::optional<Deadlock>> plan(
      Conflicts& conflicts, const std::function<Result<std::optional<Deadlock>>(Draft&)>& resolve);

  struct SourceFile {
    const table::Pin* pin = nullptr;
    const history::WrittenRows::Files* commit = nullptr;
    std::shared_ptr<const table::Fragment> fragment;
    bool is_adopted = false;
  };
  /// The files that theirs wrote to a table, as far as they are known.
  const std::vector<SourceFile>& files(TableId table) { return files_[table]; }
  /// The ids of all rows that may change, except those in adopted files.
  Result<history::IdMerge> ids_to_write(TableId table);
  /// These replace the rows of rows().
  const Draft::Rows& repairs(TableId table) { return draft_.rows(table); }
  const MergedRows& rows() const { return rows_; }
  const MergedTables& tables() const { return tables_; }
  const history::WrittenRows& their_writes() const { return *written_[kTheirs]; }
  write::ProgressCounter& progress() { return progress_; }
  const history::Store& store() const { return store_; }
  const std::shared_ptr<const schema::Catalog>& catalog() const { return merged_.catalog; }

  /// Whether several threads may merge rows. A merge of several bases caches the last row.
  bool is_thread_safe() const { return inputs_.bases.size() == 1; }
  bool only_deletes() const;
  /// The tables in which a concurrent write may conflict with the plan.
  std::vector<TableId> tables_read() const;
  /// Whether the commits between two versions of ours invalidate the plan. Requires: it is valid
  /// for `earlier`, and the schema is unchanged.
  Result<bool> conflicts_with(const history::CommitView& earlier, const history::CommitView& later);

 private:
  const history::CommitView& view(Side side) const { return *commits_[side].commits().front(); }
  SideWrites writes_of(Side side) const { return {side, rows_.image(kBase), *written_[side]}; }
  /// Adds the ids that theirs wrote, and the group of each new tag.
  Status add_their_sources(schema::TypeRef type, history::IdMerge& ids,
                           std::vector<std::size_t>& groups);
  Status merge_shared_rows(const MergedTable& table, Conflicts& conflicts);
  /// The ids of the rows that theirs may have changed, or that are rewritten.
  Result<history::IdMerge> candidates(const MergedTable& table, bool with_all_ours);
  /// Merges and checks each row that changes.
  Status check_changes(const MergedTable& table, ChangeCheck& check, Conflicts& conflicts);
  Status check_all_sources(const schema::EdgeType& type, ChangeCheck& check);
  /// Whether the plan depends on every row of this table of ours.
  bool reads_all_rows(const schema::RecordType& ours) const;
  Result<bool> has_merged_row(const MergedTable& table, const MergedRows& merged,
                              const SideWrites& concurrent);
  /// Enters the nodes that may break a key of the plan.
  Status check_bindings();
  /// Whether rows that ours wrote later would.
  Result<bool> breaks_bindings(const MergedRows& merged, const SideWrites& concurrent);
  Status choose_adopted_files();
  /// Enters the rows and sources of the plan's draft into that of a later version of ours.
  Status enter_suspects(const MergedRows& merged, Draft& draft);
  /// Resolves the violations in that draft, and compares the result with the plan.
  Result<bool> needs_other_repairs(const history::CommitView& later, Draft& draft);

  history::Store store_;
  history::Charge memory_;
  Sides<CommitInput> commits_;
  MergeInputs inputs_;
  MergedSchema merged_;
  MergedTables tables_;
  SideChanges changes_;
  TableAlignments alignments_;
  table::SpillMap new_holders_;
  history::Charge holder_memory_;
  MergedRows rows_;
  Draft draft_;
  write::ProgressCounter progress_;
  std::uint64_t compared_rows_ = 0;
  /// Of ours and theirs, since the base.
  Sides<std::optional<history::WrittenRows>> written_;
  std::map<TableId, std::vector<SourceFile>> files_;
};

}  // namespace braid::merge
