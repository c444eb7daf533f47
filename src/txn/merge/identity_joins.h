// SPDX-License-Identifier: Apache-2.0
// Joins the rows that are one entity, by rewriting the inputs of a merge (docs/merge.md).
//
// A new row joins the other side's row with the same declared key. A node that the other side has
// absorbed joins its successor. The edges and the new references of both follow. If the side has
// that row too, its two rows are first merged into one. A new edge that mergeRels has moved joins
// the other side's edge with the same type and ends. So does an edge of a foreign key whose id is
// not one that MERGE derives.
// Layer: merge. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "txn/history/successors.h"
#include "txn/merge/joined_inputs.h"
#include "txn/merge/key_holders.h"
#include "txn/merge/lost_identifiers.h"
#include "txn/merge/renamed_input.h"
#include "txn/merge/row_facts.h"
#include "txn/merge/row_sight.h"

namespace braid::merge {

class IdentityJoins {
 public:
  /// All outlive it. `sides` has the inputs as `earlier`, which may be null, has renamed them.
  IdentityJoins(const CorrectedSides& sides, const JoinedInputs* earlier, Conflicts& conflicts);

  /// Call it once, first. Requires: it is no replay.
  Status run();
  /// The inputs to merge. They live as long as this.
  MergeInputs inputs() const;
  /// As those of JoinedInputs.
  std::map<TableId, std::set<std::string>> affected() const;
  const std::set<commit::JoinedRow>& joined() const { return joined_; }
  /// The rows that a new one has joined, by the table of the result.
  const std::set<RowId>& survivors() const { return survivors_; }
  /// Reports each new row whose key several rows have. `merged` has the rewritten inputs.
  Status resolve_ambiguous(const CorrectedSides& merged, Draft& draft) const;

 private:
  using Renames = std::map<RowId, std::string>;
  using Rows = std::vector<table::RowImage>;

  const history::Store& store() const { return sides_.changes.store(); }
  const table::Image& image(Side side) const {
    return sides_.inputs.of(side).commits().front()->image;
  }
  /// The table of the result for a table of a side, or null.
  const MergedTable* table_of(Side side, TableId table) const;
  Result<MaybeRow> row(Side side, const MergedTable& table, const std::string& id) const;
  /// In the columns of the side.
  Result<MaybeRow> base_row(Side side, const MergedTable& table, const std::string& id) const;
  /// The ids that the side has written, and those that joins have changed.
  Status visit_changed(Side side, const MergedTable& table,
                       const std::function<Status(const std::string&)>& visit);

  // Successors.
  Status follow_successors();
  Result<bool> may_have_successors(const MergedTable& nodes) const;
  Status add_successor(const MergedTable& nodes, const std::string& id, Sides<Renames>& renames);
  Result<bool> has_changed_node(Side side, const MergedTable& nodes, const std::string& id) const;

  // Keys.
  Status join_table(Side side, const MergedTable& table, Renames& renames);
  Status join_row(Side side, const MergedTable& table, const std::vector<table::DeclaredKey>& keys,
                  const table::RowImage& own, Renames& renames);
  /// The other side's rows that the new one could join, by id. Without keys, the equal edges.
  Result<std::map<std::string, table::RowImage>> find_partners(
      Side side, const MergedTable& table, std::span<const table::DeclaredKey> keys,
      const table::RowImage& own);
  Result<Rows> holders_of(Side side, const MergedTable& table, const table::DeclaredKey& key,
                          const table::RowImage& own);
  /// The other side's edges of the same type between the same nodes.
  Result<Rows> parallel_edges(Side side, const MergedTable& table,
                              const table::RowImage& own) const;
  Result<MaybeRow> heir_of_key(Side side, const MergedTable& table, const table::DeclaredKey& key,
                               const table::RowImage& own);
  /// Whether row rules or the side's own changes forbid the join.
  Result<bool> is_kept_apart(Side side, const MergedTable& table, const table::RowImage& own,
                             const table::RowImage& other) const;

  // Moved edges.
  Status join_moved_edges(const MergedTable& table, Renames& renames);
  /// The earlier ids of the ends of an edge that this merge has joined, in the tables of the
  /// result.
  Result<std::vector<RowId>> joined_ends(const MergedTable& table, const std::string& id) const;
  /// Unless it `is_certain` that this edge has moved, a parallel one is a conflict.
  Status join_moved_edge(const MergedTable& table, const std::string& id, bool is_certain,
                         Renames& renames);

  /// Joins the new edges of a foreign key that have the same ends, if one has a hashed id.
  Status join_hashed_edges(const MergedTable& table, Renames& renames);

  /// Returns whether `own` gives up an identifier. `other` is in the columns of the other side.
  Result<bool> note_identifiers(Side side, const MergedTable& table, const table::RowImage& own,
                                const table::RowImage& other);
  Result<bool> has_one_holder(Side side, const std::string& property, const Value& uuid);
  Status follow_references(Side side);
  Status rename(Side side, const Renames& renames, bool is_named);

  const CorrectedSides& sides_;
  const JoinedInputs* earlier_;
  Conflicts& conflicts_;
  const RowSight sight_;
  /// The side whose new rows give up their ids.
  Side yielding_ = kTheirs;
  std::vector<std::unique_ptr<RenamedInput>> bases_;
  Sides<std::unique_ptr<RenamedInput>> own_;
  Sides<std::unique_ptr<KeyHolders>> holders_;
  Sides<std::unique_ptr<history::Successors>> successors_;
  Sides<LostIdentifiers> lost_;
  std::set<commit::JoinedRow> joined_;
  std::set<RowId> survivors_;
  std::map<RowId, Side> ambiguous_;
};

}  // namespace braid::merge
