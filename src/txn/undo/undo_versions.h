// SPDX-License-Identifier: Apache-2.0
// Reads the recorded versions of rows and named declarations, in the columns of the head. A row
// that a join has renamed has its last id in all versions.
// Errors: `history_reclaimed` for an expired version, and `unsupported` for one whose rows cannot
// be read by the head's ids. Either means that the history cannot be computed again.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "txn/merge/merge_input.h"
#include "txn/undo/undo_graph.h"

namespace braid::merge::undo {

/// Whether the error says only that the history cannot be computed again.
inline bool is_obstacle(const Error& error) {
  return error.code() == ErrorCode::history_reclaimed || error.code() == ErrorCode::unsupported;
}

class Versions {
 public:
  using View = std::shared_ptr<const history::CommitView>;

  /// Both outlive it.
  Versions(CommitGraph& graph, const history::CommitView& head) : graph_(graph), head_(head) {}

  CommitGraph& graph() const { return graph_; }
  const history::CommitView& head() const { return head_; }
  /// The head's type. Empty for kDeclarations, and for a table that the head lacks.
  schema::TypeRef type(TableId table) const { return type_in(head_.image.schema(), table); }
  static schema::TypeRef type_in(const schema::Schema& schema, TableId table);

  /// Call it for each row of a join that stays in force, oldest first.
  void add_join(const commit::JoinedRow& row);
  RowKey last_key(RowKey key) const;
  /// The last id of the row, and all its earlier ones.
  std::vector<std::string> ids_of(const RowKey& last) const;

  Result<View> view(Position commit);
  Result<MaybeRow> row(Position commit, const RowKey& key);
  /// Fails if the table or one of its properties has another id in the catalog than in the head's.
  Status check_ids(Position catalog, TableId table);
  /// Visits the ids of the rows that may differ between two commits, also if those in between have
  /// expired.
  Status visit_changed(Position from, Position to, const std::function<Status(RowKey)>& visit);

  /// A declaration as a row of kDeclarations, whose one value is its text.
  table::RowImage row_of(const schema::NamedDeclaration& declaration);
  /// Requires: row_of() has returned the value.
  const schema::NamedDeclaration& declaration(const Value& text) const;

 private:
  Result<MaybeRow> stored_row(const history::CommitView& version, const RowKey& last) const;

  CommitGraph& graph_;
  const history::CommitView& head_;
  std::map<Position, View> views_;
  std::map<RowKey, std::string> last_ids_;
  /// By the last key.
  std::map<RowKey, std::set<std::string>> earlier_ids_;
  /// By catalog.
  std::map<Position, std::set<TableId>> replaced_;
  std::map<std::string, schema::NamedDeclaration> declarations_;
};

}  // namespace braid::merge::undo
