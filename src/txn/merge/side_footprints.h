// SPDX-License-Identifier: Apache-2.0
// The footprints of the writes that one side of a merge has and the other lacks, in the tables of
// the result.
// Layer: merge. Threads: one.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "storage/table/row_naming.h"
#include "txn/history/reach.h"
#include "txn/merge/constraint_resolver.h"

namespace braid::merge {

struct RecordedWrite {
  table::CommitPlace origin;
  table::CommitFootprint footprint;
  /// Its mark is on main, where every branch finds it.
  bool is_on_main = false;
  /// An undo of the same side omits it.
  bool is_reverted = false;
};

class SideFootprints {
 public:
  /// The writes are the oldest first.
  explicit SideFootprints(std::vector<RecordedWrite> writes, history::Charge memory = {});
  /// If they outgrow their share of the memory, the older ones are widened.
  static Result<SideFootprints> read(const history::Reach& own, const history::Reach& other,
                                     const MergedTables& tables, Side side);
  /// The same for the tables of a schema, which keep their ids.
  static Result<SideFootprints> read(const history::Reach& own, const history::Reach& other,
                                     const schema::Schema& schema);

  const std::vector<RecordedWrite>& writes() const { return writes_; }

  struct Entry {
    /// An index into writes().
    std::size_t write = 0;
    const table::RowUse* use = nullptr;
    bool is_for_any_row = false;
  };
  /// What the writes that are not reverted did with a row, or may have done, oldest first.
  std::vector<Entry> of_row(TableId table, std::uint64_t row) const;
  /// Whether a write that is not reverted has a row of the table with one of these flags.
  bool has_row_with(TableId table, unsigned flags) const;

 private:
  static Result<SideFootprints> read(const history::Reach& own, const history::Reach& other,
                                     const std::map<TableId, TableId>& renamed);

  struct Indexed {
    TableId table;
    /// 0 stands for any row.
    std::uint64_t row = 0;
    std::uint32_t write = 0;
    std::uint32_t group = 0;
    friend auto operator<=>(const Indexed&, const Indexed&) = default;
  };

  std::vector<RecordedWrite> writes_;
  std::vector<Indexed> rows_;
  std::map<TableId, unsigned> flags_;
  history::Charge memory_;
};

/// Reads the rows of one table of the result by the names that either side has for their cells.
class NamedTable : public table::RowNaming {
 public:
  explicit NamedTable(schema::TypeRef type) : RowNaming(type), type_(type) {}
  explicit NamedTable(const MergedTable& table);

  /// The merge rule that the cell has in any of these versions of its row.
  std::optional<schema::MergeRule> rule(const Sides<MaybeRow>& rows, table::CellName cell) const;
  /// text_of() in the first version that has the cell.
  std::string name(const Sides<MaybeRow>& rows, table::CellName cell) const;

 private:
  schema::TypeRef type_;
};
using NamedTables = std::map<TableId, NamedTable>;
NamedTables named_tables(const schema::Schema& schema);

/// Whether the write relied on a cell. That a cell with a rule was set from itself does not count,
/// unless a sum was tested. Whoever edits a text under EDITS has read it, which does not count
/// either.
bool reads_cell(const table::RowUse& use, table::CellName cell,
                std::optional<schema::MergeRule> rule);

/// The table::confirmed_item() of each cell that a write set together with one of `times`.
std::string confirmed_by(const table::RowUse& use, const std::set<table::CellName>& times);

inline const table::RowImage* pointer_to(const MaybeRow& row) { return row ? &*row : nullptr; }

}  // namespace braid::merge
