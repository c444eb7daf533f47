// SPDX-License-Identifier: Apache-2.0
// One table of a merge's result, and the rows of the three sides expressed in its columns.
// Threads: one.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "txn/merge/merge_input.h"
#include "txn/merge/type_definition.h"

namespace braid::merge {

/// Properties that merge as one value: an embedding with its source, or the endpoints of an edge.
using Cell = std::vector<schema::Member>;

/// A row as the versions of the base have it.
struct BaseRow {
  std::optional<table::RowImage> row;
  /// The versions that differ from `row`. A side is unchanged only if it equals all.
  std::vector<std::optional<table::RowImage>> rivals = {};
};

/// What the merge of one row needs to know about its table.
class TableCells {
 public:
  /// The type outlives this.
  explicit TableCells(schema::TypeRef type);
  virtual ~TableCells() = default;

  schema::TypeRef type() const { return type_; }
  const std::vector<Cell>& cells() const { return cells_; }
  /// The names that a property of the result has in the inputs.
  virtual std::set<std::string> names_of(const std::string& property) const { return {property}; }
  /// Whether the plan of a side gives the nodes of this label the ids of their keys.
  virtual bool has_planned_key(Side /*side*/, const std::string& /*label*/) const { return false; }
  /// Whether both plans give two nodes the same key columns, in which they have different values.
  virtual bool differ_in_key(const table::RowImage& /*ours*/,
                             const table::RowImage& /*theirs*/) const {
    return false;
  }

  /// For a conflict: the type's name, or the labels or edge type of the first side with the row.
  std::string type_name(const Sides<std::optional<table::RowImage>>& rows) const;
  /// " (Person -> Post)" if the edge type has several tables, in which an id may repeat.
  virtual std::string pair_note() const { return {}; }
  /// For a conflict: the whole row as an object, or null.
  Value row_value(const std::optional<table::RowImage>& row) const;
  /// The value of one member, or an object of several; null without a row.
  Value cell_value(const std::optional<table::RowImage>& row, const Cell& cell) const;
  /// The members' names, separated by commas.
  std::string cell_name(const Cell& cell) const;

 protected:
  schema::TypeRef type_;

 private:
  std::vector<Cell> cells_;
};

class MergedTable final : public TableCells {
 public:
  /// The slot, the type and the inputs outlive this.
  MergedTable(const TypeSlot& slot, schema::TypeRef type, const MergeInputs& inputs);

  const TypeSlot& slot() const { return slot_; }
  /// Whether the result continues our table, so that our stored rows are rows of it.
  bool continues_ours() const;
  /// Whether our stored rows lack values that the result takes from our side or from the base,
  /// because a table or property got another id. Then every row must be written.
  bool needs_rewrite() const;
  /// Whether a side may have vectors that are not valid for the result, and which its rows lose.
  bool has_foreign_vectors(Side side) const;
  /// Whether a side lacks the type or a property, so that its rows depend on the base.
  bool takes_from_base() const;
  /// Reads a row of our table from our image, for project().
  Result<std::optional<table::StoredRow>> stored_row(const table::Image& ours,
                                                     const std::string& id) const;

  /// In the result's columns, as are the rows below.
  Result<BaseRow> base_row(const std::string& id) const;
  /// The row of ours or theirs. A side that dropped the type or a property, which the merge keeps,
  /// counts as not having changed it: it gets the values of `base`.
  Result<MaybeRow> row(Side side, const std::string& id, const MaybeRow& base) const;
  /// The same for a row that has been read from the side. `stored` may be null.
  MaybeRow project(Side side, const table::RowImage* stored, const MaybeRow& base) const;
  /// For all sides.
  Result<Sides<MaybeRow>> rows(const std::string& id) const;
  /// The ids of the edges that leave a node on one side.
  Result<std::vector<std::string>> edges_from(Side side, const std::string& node) const {
    return edges_at(side, node, state::Direction::kOut);
  }
  Result<std::vector<std::string>> edges_at(Side side, const std::string& node,
                                            state::Direction end) const;
  /// False if the side is known to have the version of the base, or to lack the row as it does.
  Result<bool> may_be_changed(Side side, const std::string& id) const;
  /// Null if the marks say nothing about the row.
  const RowFacts* facts(const std::string& id) const;
  std::set<std::string> names_of(const std::string& property) const override;
  bool has_planned_key(Side side, const std::string& label) const override;
  bool differ_in_key(const table::RowImage& ours, const table::RowImage& theirs) const override;
  std::string pair_note() const override;

 private:
  /// By property of the result: its index in the type of one input.
  using Columns = std::vector<std::optional<std::size_t>>;
  /// A version of the base that has the table.
  struct BaseTable {
    const MergeInput* input = nullptr;
    TableId table;
    Columns columns;
    const schema::RecordType* type = nullptr;
  };

  /// `stored` is a row of `from`.
  table::RowImage convert(const table::RowImage& stored, const schema::RecordType& from,
                          const Columns& columns, const MaybeRow& fallback) const;
  /// Whether a side's value is that of the base, widened to `from`. Widening it further may give
  /// another text than the base's value does, as for a Date that was a DateTime in between.
  bool is_widened_base(const Value& value, const columnar::PropertyType& from, std::size_t column,
                       const table::RowImage& base) const;
  /// Leaves the versions of a row to differ only in what the sides can disagree about.
  void share_undisputed(std::vector<MaybeRow>& versions) const;

  const TypeSlot& slot_;
  const MergeInputs& inputs_;
  Sides<Columns> columns_;
  /// The columns with PropertySlot::is_disputed.
  std::vector<std::size_t> disputed_;
  std::vector<BaseTable> bases_;
  /// Whether all inputs have the result's schema. Their large values may then stay references.
  bool has_one_schema_ = false;
};

/// Whether the row has the cell as the base has it. If both sides inserted the row, a property that
/// one left null counts as unchanged.
bool keeps_cell(const table::RowImage& row, const std::optional<table::RowImage>& base,
                const Cell& cell);
bool same_cell(const table::RowImage& left, const table::RowImage& right, const Cell& cell);
void copy_cell(const table::RowImage& from, table::RowImage& to, const Cell& cell);

}  // namespace braid::merge
