// SPDX-License-Identifier: Apache-2.0
// Joins the rows of a table in two commits by id, without decoding them. A few rows are looked up
// one by one. For many, each block of ids is merged with the files and tested against the row
// rules. Threads: one.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/table/written_rows.h"
#include "txn/history/diff_candidates.h"
#include "txn/history/id_run.h"

namespace braid::history {

/// Empty if the row does not exist or is hidden.
using FoundRow = std::optional<table::RowPointer>;

/// Reads single columns of a row. The arguments outlive it.
class RowColumns {
 public:
  static Result<RowColumns> of(const table::Image& image, TableId table,
                               const table::RowPointer& pointer);

  /// Null if the row is in a record.
  const table::FragmentPointer* in_fragment() const { return in_fragment_; }
  Result<Value> value(std::size_t property, table::Reading reading = table::Reading::kValues) const;
  Result<bool> is_null(std::size_t property) const;
  /// An endpoint of an edge. It may point into `scratch`.
  Result<std::string_view> end(table::IdColumn which, std::string& scratch) const;
  /// Appends table::labels_or_type(). The views live as long as this object.
  Status labels(std::vector<std::string_view>& out) const;

 private:
  friend class TableReader;
  const table::FragmentPointer* in_fragment_ = nullptr;
  std::unique_ptr<const table::RowImage> decoded_;
};

/// One table of an image, read in the order of its ids. The arguments outlive it.
class TableReader {
 public:
  TableReader(const Store& store, const table::Image& image, schema::TypeRef type);
  TableReader(const TableReader&) = delete;
  TableReader& operator=(const TableReader&) = delete;
  ~TableReader();

  /// Adds the ids of all rows from `first_id` on, and some of removed rows. Call it before find().
  Status add_ids(std::string_view first_id, IdUnion& ids);
  /// Sets the row of each id. Requires: the ids ascend strictly, also from call to call.
  Status find(std::span<const std::string> ids, std::span<FoundRow> rows);
  /// Visits all visible rows.
  Status scan(const std::function<Status(std::string_view id, const table::RowPointer&)>& visit);

 private:
  class VisibleNodes;
  struct File {
    table::PinnedFragment pinned;
    /// Null until it is needed.
    std::unique_ptr<IdRun> run = nullptr;
    std::shared_ptr<const table::DeletionVector> deletes = nullptr;
  };

  /// Lists the files and the unflushed rows, so that find() no longer searches the state store.
  Status list_parts(std::string_view first_id);
  Status find_in_parts(std::span<const std::string> ids, std::span<FoundRow> rows);
  Status find_in_file(File& file, std::span<const std::string> ids, std::span<FoundRow> rows);
  /// Applies the row rules to as many of the first rows as fit in memory. Returns their number.
  Result<std::size_t> hide_some(std::span<FoundRow> rows);
  Result<bool> has_visible_ends(const RowColumns& edge);

  const Store& store_;
  const table::Image& image_;
  schema::TypeRef type_;
  std::uint64_t lookups_ = 0;
  bool has_parts_ = false;
  /// Newest first.
  std::vector<File> files_;
  std::vector<table::WrittenRow> unflushed_;
  std::size_t next_unflushed_ = 0;
  /// For each id of a block, the stamp of the newest version so far.
  std::vector<Position> stamps_;
  Charge memory_;
  /// Of the sources and destinations of edges; null where no rule applies.
  std::shared_ptr<VisibleNodes> sources_;
  std::shared_ptr<VisibleNodes> destinations_;
  std::string scratch_;
};

/// A table of the later commit, and its counterpart, which need not exist.
struct PairedTable {
  schema::TypeRef before;
  schema::TypeRef after;
  schema::Pairing properties;
};

/// The visible rows of a table that may differ, by id. The arguments outlive it.
class RowPairs {
 public:
  RowPairs(const Store& store, const table::Image& earlier, const table::Image& later,
           const PairedTable& table);
  /// Call it first. `kinds`: see WrittenRows::add_candidates().
  Status start(const WrittenRows& written, const std::string& first_id,
               std::span<const RowChange::Kind> kinds);

  /// Whether there is a current pair. Call it after start() and pop().
  Result<bool> fill();
  void pop() { ++current_; }

  const PairedTable& types() const { return table_; }
  const std::string& id() const { return ids_[current_]; }
  /// At least one of the two is set.
  const FoundRow& before() const { return before_[current_]; }
  const FoundRow& after() const { return after_[current_]; }
  /// Whether compare_rows() would find a difference.
  Result<bool> differ(const RowColumns& was, const RowColumns& is);
  /// The same for one property of the later type.
  Result<bool> differ_in(std::size_t column, const RowColumns& was, const RowColumns& is);

 private:
  Status read_block();

  const PairedTable& table_;
  /// Null if the table is new.
  std::unique_ptr<TableReader> earlier_;
  TableReader later_;
  /// Owns the texts of the candidates that are in records.
  IdMerge written_;
  IdUnion candidates_;
  /// Whether two rows that the same record wrote are equal.
  bool has_same_columns_ = false;
  bool is_exhausted_ = false;

  // The block. Only the first `count_` entries are in use.
  std::vector<std::string> ids_;
  std::vector<FoundRow> before_;
  std::vector<FoundRow> after_;
  std::size_t count_ = 0;
  std::size_t current_ = 0;

  /// The column that differed last is compared first. The endpoints follow the properties.
  std::size_t likely_column_ = 0;
  std::string earlier_text_;
  std::string later_text_;
};

}  // namespace braid::history
