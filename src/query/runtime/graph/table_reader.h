// SPDX-License-Identifier: Apache-2.0
// The committed rows of one table, as one statement sees them.
//
// At first rows are looked up one by one, so that a small query costs the same in a table of any
// size. Once the lookups have cost as much as numbering the whole table, or if a cached numbering
// can be brought up to date, the reader switches to table::NumberedRows. A row keeps the Element
// that it first got. Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "query/runtime/graph/read_set.h"
#include "query/runtime/graph/stored_row.h"
#include "query/runtime/options.h"
#include "query/runtime/source.h"
#include "storage/index/labelled_rows.h"

namespace braid::runtime {

/// What the readers of one statement share.
struct ReadContext {
  const Source& source;
  const Options& options;
  datum::Budget& budget;
  datum::F32As f32_as;
  /// Only a statement that writes has one.
  std::optional<ReadSet> reads = {};
  Counters counters = {};
  /// Whether building a view has failed, for example because the time was over.
  bool has_unfinished_view = false;
  /// Whether the caller sees how many rows each operator returns, but may not see all rows. Then no
  /// choice between ways to read may depend on hidden rows.
  bool is_profiled_with_rules = false;
  /// Request::declared.
  const schema::Catalog* declared = nullptr;

  /// The schema, for a caller that lists its indexes and constraints.
  const schema::Schema& declarations() {
    if (reads) reads->add_declarations();
    return declared != nullptr ? declared->schema() : source.image.schema();
  }
};

/// Decides when single lookups in a table should give way to its view.
class LookupMeter {
 public:
  bool is_view_due(TableId table, std::uint64_t lookups, const ReadContext& context);

 private:
  std::uint64_t count_ = 0;
  std::uint64_t next_check_ = 0;
  double worth_ = 0;
  bool are_slow_ = false;
};

class TableReader {
 public:
  TableReader(std::size_t position, ReadContext& context);

  const schema::RecordType& type() const { return *type_; }
  /// nullptr for a node table.
  const schema::EdgeType* edge_type() const { return edge_type_; }
  Element first() const { return first_; }

  /// Switches to numbered rows.
  Result<const table::NumberedRows*> numbered();
  /// Requires: numbered().
  const std::shared_ptr<const table::NumberedRows>& shared_rows() const { return rows_; }
  void share_numbering(const TableReader& other) {
    rows_ = other.rows_;
    aliases_ = other.aliases_;
    numbers_ = other.numbers_;
  }
  /// Whether element_of() is ever more than `first() + row`.
  bool has_aliases() const { return !aliases_.empty(); }
  // These two require numbered(), and a committed row.
  Element element_of(table::RowNumber row) const {
    const table::RowNumber alias = aliases_[row];
    return first_ + (alias != 0 ? kLocalBit + alias - 1 : row);
  }
  table::RowNumber number_of(Element element) const {
    return (element & kLocalBit) == 0 ? row_number(element) : numbers_[row_number(element)];
  }

  /// Switches to numbered rows if that is due.
  Status count_lookup(std::size_t lookups = 1);
  /// kNoElement if there is no such row.
  Result<Element> find(std::string_view id);
  /// For a row that is known to exist. `pointer` may be null.
  Result<Element> adopt(std::string_view id, const table::RowPointer* pointer);
  /// For a row that the statement creates. The functions below do not accept it.
  Result<Element> allocate();

  std::string_view id(Element element) const;
  /// Returns id() when it is called, which any thread may do.
  std::function<std::string()> deferred_id(Element element) const;
  Result<StoredRow> row(Element element);
  /// Adds a read that downloads a property of a committed row, or all of it, as
  /// Fragment::load() does. It reads nothing itself.
  void plan_read(Element element, std::optional<std::size_t> property, env::ReadAhead::Reads& reads,
                 std::string_view member = {}) const;
  /// A decoded copy with its stamp, unless only another lookup would tell that. It records no read,
  /// and several threads may call it while no other method runs.
  Result<std::optional<table::StoredRow>> copy_of(Element element) const;
  /// Of a schemaless row, until the next call. The caller must cover the result in the read set.
  Result<std::span<const std::string_view>> unrecorded_labels(Element element);
  /// Adds the row to the read set, if the statement has one.
  void note_read(Element element) {
    if (context_.reads && !is_covered_) record_read(element);
  }
  /// Says that the read set has all of these rows. Requires: numbered().
  void note_covered(const index::LabelledRows& rows) { covered_.push_back(&rows); }

 private:
  struct Local {
    std::optional<std::string> id;
    std::optional<table::RowPointer> pointer;
    StoredRow row;
    std::unique_ptr<table::RowImage> image;
  };
  struct Locals {
    /// Null for a created row.
    std::vector<std::unique_ptr<Local>> rows;
    std::unordered_map<std::string_view, Element> by_id;
    std::map<std::pair<const table::Fragment*, std::size_t>, table::RowBlock> blocks;
  };

  Local& local(Element element) const { return *locals_->rows[row_number(element)]; }
  Result<StoredRow> unrecorded_row(Element element);
  void record_read(Element element);
  table::RowNumber locate(std::string_view id, const table::RowPointer* pointer);
  const table::RowBlock& block_of(table::RowNumber row);
  Status load(Local& entry);

  ReadContext& context_;
  const Element first_;
  const schema::RecordType* type_ = nullptr;
  const schema::EdgeType* edge_type_ = nullptr;
  std::shared_ptr<const table::NumberedRows> rows_;
  const table::RowBlock* last_block_ = nullptr;
  std::unique_ptr<Locals> locals_;
  /// For the rows found before the switch: the local number plus one by row number, and the
  /// reverse.
  table::RowMap<table::RowNumber> aliases_;
  std::vector<table::RowNumber> numbers_;
  /// Whether the read set has the whole table.
  bool is_covered_ = false;
  std::vector<const index::LabelledRows*> covered_;
  std::vector<std::string_view> stored_labels_;
  Element last_recorded_ = kNoElement;
  LookupMeter meter_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
