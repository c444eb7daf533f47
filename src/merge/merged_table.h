// SPDX-License-Identifier: Apache-2.0
// One table of a merge's result, and the rows of the three sides expressed in its columns.
// Threads: one.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "history/branches.h"
#include "merge/type_definition.h"

namespace braid::merge {

/// Properties that merge as one value: an embedding with its source, or the endpoints of an edge.
using Cell = std::vector<schema::Member>;

/// A merge base besides the most recent one.
struct OtherBase {
  history::CommitView view;
  /// Its own merge base with the most recent one; absent if cleanup has removed that.
  std::optional<history::CommitView> ancestor;
};

/// A row as the merge bases have it.
struct BaseRow {
  std::optional<table::RowImage> row;
  /// Versions of other bases that conflict with `row`. A side is unchanged only if it equals all.
  std::vector<std::optional<table::RowImage>> rivals = {};
};

class MergedTable {
 public:
  /// The slot, the type and the views outlive this.
  MergedTable(const TypeSlot& slot, schema::TypeRef type,
              const Sides<const history::CommitView*>& views);

  /// Makes base_row() the merge of all bases. `schema` is the merged one; `bases` outlive this.
  void add_bases(std::span<const OtherBase> bases, const schema::Schema& schema);
  /// The other bases that have this type, each with its version of it.
  std::vector<std::pair<const history::CommitView*, schema::TypeRef>> other_bases() const;
  Result<BaseRow> base_row(const std::string& id) const;

  schema::TypeRef type() const { return type_; }
  const TypeSlot& slot() const { return slot_; }
  const std::vector<Cell>& cells() const { return cells_; }
  /// Whether the result continues our table, so that our stored rows are rows of it.
  bool continues_ours() const;
  /// Whether our stored rows lack values that the result takes from our side or from the base,
  /// because a table or property got another id. Then every row must be written.
  bool needs_rewrite() const;

  /// The row as a side stores it.
  Result<std::optional<table::StoredRow>> stored(Side side, const std::string& id) const;
  /// The stored row in the result's columns. A side that dropped the type or a property, which the
  /// merge keeps, counts as not having changed it: it gets the values of `base`.
  std::optional<table::RowImage> project(Side side, const std::optional<table::StoredRow>& row,
                                         const std::optional<table::RowImage>& base) const;
  /// Both, for all sides.
  Result<Sides<std::optional<table::RowImage>>> rows(const std::string& id) const;
  /// The ids of the edges that leave a node on one side.
  Result<std::vector<std::string>> edges_from(Side side, const std::string& node) const;

  /// For a conflict: the type's name, or the labels or edge type of the first side with the row.
  std::string type_name(const Sides<std::optional<table::RowImage>>& rows) const;
  /// " (Person -> Post)" if the edge type has several tables, in which an id may repeat.
  std::string pair_note() const;
  /// For a conflict: the whole row as an object, or null.
  Value row_value(const std::optional<table::RowImage>& row) const;
  /// The value of one member, or an object of several; null without a row.
  Value cell_value(const std::optional<table::RowImage>& row, const Cell& cell) const;
  /// The members' names, separated by commas.
  std::string cell_name(const Cell& cell) const;

 private:
  /// This table in a commit that is not one of the three sides.
  struct Counterpart {
    const history::CommitView* view = nullptr;
    schema::TypeRef type = {};
    schema::Pairing properties = {};
  };
  struct Rival {
    Counterpart base;
    std::optional<Counterpart> ancestor;
  };

  Counterpart counterpart_in(const history::CommitView& view, const schema::Schema& schema) const;
  /// A property that the counterpart lacks has its value in `fallback`, or null.
  Result<std::optional<table::RowImage>> row_in(
      const Counterpart& counterpart, const std::string& id,
      const std::optional<table::RowImage>& fallback) const;

  std::vector<Rival> rivals_;
  const TypeSlot& slot_;
  schema::TypeRef type_;
  Sides<const history::CommitView*> views_;
  /// By property of the result: its index on each side.
  std::vector<Sides<std::optional<std::size_t>>> columns_;
  std::vector<Cell> cells_;
};

/// Whether the row has the cell as the base has it. If both sides inserted the row, a property that
/// one left null counts as unchanged.
bool keeps_cell(const table::RowImage& row, const std::optional<table::RowImage>& base,
                const Cell& cell);
bool same_cell(const table::RowImage& left, const table::RowImage& right, const Cell& cell);
void copy_cell(const table::RowImage& from, table::RowImage& to, const Cell& cell);

}  // namespace braid::merge
