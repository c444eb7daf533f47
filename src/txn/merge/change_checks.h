// SPDX-License-Identifier: Apache-2.0
// Checks single changes against the result of a bulk merge, and puts the rows that break a
// constraint into a draft. It covers the constraints of unaligned tables (table_alignment.h). Their
// rows were valid before the changes, so every violation involves one of them. Threads: one.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "txn/merge/draft.h"
#include "txn/merge/merged_rows.h"

namespace braid::merge {

class ChangeCheck {
 public:
  /// `new_holders` is that of `merged`, or null if our indexes already have the changed rows.
  ChangeCheck(const MergedRows& merged, Draft& draft, table::SpillMap* new_holders = nullptr);

  /// Whether check() has any work for a table from which `removed` rows may be removed.
  bool concerns(TableId table, std::uint64_t removed) const;
  /// Null: the row does not exist.
  Status check(schema::TypeRef type, const table::RowImage* before, const table::RowImage* after);
  /// The number of edges that leave a node, in all tables that count against the @card of `type`.
  Status check_source(const schema::EdgeType& type, const std::string& node);

 private:
  Status check_uniques(const schema::RecordType& type, const table::RowImage* before,
                       const table::RowImage& after);
  Status check_edge(const schema::EdgeType& type, const table::RowImage* before,
                    const table::RowImage* after);
  Status check_edges_at(TableId nodes, const std::string& id, bool is_removed);

  const MergedRows& merged_;
  Draft& draft_;
  table::SpillMap* new_holders_;
  std::vector<const schema::EdgeType*> unaligned_edges_;
  /// Nodes with many edges, which are counted only once. "Many" rises to limit their number.
  std::set<std::pair<TableId, std::string>> hubs_;
  std::uint64_t hub_edges_min_ = 8;
};

/// Enters a row of the result into the draft if its own values are invalid. Returns false if it is
/// mistyped.
Result<bool> check_own_values(const schema::RecordType& type, const table::RowImage& row,
                              Draft& draft);

}  // namespace braid::merge
