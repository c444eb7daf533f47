// SPDX-License-Identifier: Apache-2.0
// The difference between two commits. Only rows that a commit between them wrote are compared, so
// the cost follows the changes and not the size of the tables.
// Threads: any.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "braid/history.h"
#include "storage/schema/evolution.h"
#include "txn/history/branches.h"

namespace braid::history {

/// The rows that may differ between two commits: those written on the first-parent paths from both
/// to their common first-parent ancestor. That is all of them, because a merge commit stores its
/// whole change against its first parent.
class WrittenRows {
 public:
  /// Both views outlive the result.
  static Result<WrittenRows> between(const Store& store, const manifest::Root& root,
                                     const CommitView& from, const CommitView& to);

  /// The ids of the rows that may differ between a type of `from`, which need not exist, and its
  /// counterpart in `to`.
  Result<std::set<std::string>> candidates(schema::TypeRef from, schema::TypeRef to) const;

 private:
  WrittenRows(const CommitView& from, const CommitView& to) : from_(&from), to_(&to) {}
  Status add_commit(const Store& store, const manifest::Root& root, const log::Record& record);
  /// Adds the edges of the written nodes that row-level security hides in only one of the commits.
  Status add_edges_of_hidden_nodes(const schema::EdgeType& type, std::set<std::string>& ids) const;
  /// Whether a schema change has replaced values without writing their rows.
  bool needs_scan(schema::TypeRef from, schema::TypeRef to) const;

  const CommitView* from_;
  const CommitView* to_;
  /// Of the common ancestor; null if there is none.
  const schema::Schema* common_ = nullptr;
  std::map<TableId, std::set<std::string>> written_;
  /// Tables that were written by files that cleanup has removed.
  std::set<TableId> unknown_;
};

/// Adds the ids of all rows of a type, if it exists.
Status add_all_ids(const table::Image& image, schema::TypeRef type, std::set<std::string>& ids);

/// One version of a row, with the version of its type. `row` is null if the row does not exist.
struct TypedRow {
  schema::TypeRef type;
  const table::RowImage* row = nullptr;
};
/// Nullopt if the rows are equal in all properties that the later type has.
std::optional<RowDiff> compare_rows(const TypedRow& before, const TypedRow& after,
                                    const schema::Pairing& properties);

/// Errors: `history_reclaimed`; `bad_request` for an unknown name in `options.types`.
/// An error from `interrupted` stops the comparison.
Result<Diff> diff_commits(const Store& store, const manifest::Root& root, const Revision& from,
                          const Revision& to, const DiffOptions& options,
                          const std::function<Status()>& interrupted = {});

}  // namespace braid::history
