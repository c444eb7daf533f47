// SPDX-License-Identifier: Apache-2.0
// An input as rows of cells, whatever its file format. A source is read in order, one chunk at a
// time; its chunks are then decoded in parallel.
// Layer: input.
// Threads: one at a time for a source, and one at a time for each chunk.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/value/type.h"
#include "braid/input.h"
#include "braid/result.h"
#include "braid/value.h"
#include "storage/table/column_block.h"

namespace braid::tabular {

struct Cell {
  enum class Kind : std::uint8_t {
    kAbsent,  ///< a member that this JSON object does not have
    kNull,
    kText,    ///< an unquoted CSV field
    kQuoted,  ///< a quoted CSV field, unescaped, or the text cell of a sheet
    kString,  ///< a string of a format that has types, unescaped
    kJson,    ///< the text of a JSON number, boolean, array or object
    kValue,   ///< any other value of Parquet or Arrow
  };
  Kind kind = Kind::kAbsent;
  /// UTF-8. Valid until the chunk's next row is read.
  std::string_view text = {};
  Value value = {};
  /// Spaces around an unquoted CSV field were removed.
  bool is_trimmed = false;
};

struct Column {
  /// As the file spells it. Empty if the file has no header.
  std::string name;
  /// Set if the file declares it.
  std::optional<columnar::PropertyType> type = {};
  /// The input's options, with the decimal mark and date order that were detected.
  ValueOptions values = {};
  /// No decimal mark was detected, and in this file 1.234 may mean 1234.
  bool may_group_with_point = false;
  /// Whether a detected decimal comma may instead separate the elements of a list, as in "3,10".
  enum class Comma : std::uint8_t { kDecimal, kDoubtful, kUnlikely };
  Comma comma = Comma::kDecimal;
  /// Some of the first values are numbers with a comma.
  bool has_commas = false;
  /// Some of the first values are written like money, so (5) and 5- are negative numbers.
  bool has_money = false;
  /// It has the text cells of a sheet, which are kQuoted. Its other cells are kValue.
  bool has_sheet_text = false;
  /// The unit that the number format of a sheet gives its kValue cells, as WrittenAmount::unit.
  std::string format_unit = {};
  /// The value comes from the name of a directory.
  bool is_partition = false;
  /// Its cells are null, whatever the file holds (Input::skips_bulky_values).
  bool is_unread = false;
  /// Set if the cells show less than the file says: timestamps are in UTC, and nested values are
  /// JSON text. Each cell but null then has a `value`, to which this gives its own zones back.
  std::function<Value(const Value&)> restore = {};
};

/// Whether the values of this declared type are lists of floats, documents or bytes. They may be
/// large, and they are hardly ever keys.
inline bool is_bulky(const columnar::PropertyType& type) {
  using columnar::ScalarKind;
  const bool is_float = type.kind == ScalarKind::f32 || type.kind == ScalarKind::f64;
  return type.kind == ScalarKind::json || type.kind == ScalarKind::blob ||
         (is_float && type.shape != columnar::Shape::scalar);
}

using Columns = std::vector<Column>;

struct Row {
  /// One for each column of the chunk, unless there is a fault.
  std::vector<Cell> cells;
  /// Where the row begins, from 1. In Parquet and Arrow, the number of the row.
  std::uint64_t line = 1;
  std::uint64_t byte = 0;
  /// Set, with `file` and `line`, if only this row is malformed.
  std::optional<Error> fault;
};

/// About 256 KiB of an input. It must not outlive its source.
class Chunk {
 public:
  Chunk() = default;
  Chunk(const Chunk&) = delete;
  Chunk& operator=(const Chunk&) = delete;
  virtual ~Chunk() = default;

  /// The same for all chunks of a source, except in JSON.
  virtual const Columns& columns() = 0;
  /// Returns false after the last row. An error ends the load.
  virtual Result<bool> next(Row& row) = 0;
  /// BadRow::text of the row that next() has just returned.
  virtual std::string text_of(const Row& row) = 0;
  /// Returns to the first row, or returns false if it cannot. Chunks with text cells can.
  virtual bool rewind() { return false; }
  /// A chunk with the same rows from the first one on, which another thread can read meanwhile.
  /// Null if the format has none.
  virtual std::unique_ptr<Chunk> twin() const { return nullptr; }
  /// The cells of a column, for all rows at once. Nothing unless the rows are numbered
  /// consecutively, none has a fault in this column, and its cells are kNull, kString or kValue.
  virtual std::optional<table::CellColumn> copy_column(std::size_t /*column*/) {
    return std::nullopt;
  }
  /// Whether the rows are JSON objects, whose members may differ.
  virtual bool is_json() const { return false; }
};

class TableSource {
 public:
  TableSource() = default;
  TableSource(const TableSource&) = delete;
  TableSource& operator=(const TableSource&) = delete;
  virtual ~TableSource() = default;

  /// Returns null at the end. An input with columns but no rows has one empty chunk.
  virtual Result<std::unique_ptr<Chunk>> next() = 0;
  /// BadRow::header.
  virtual std::string header() const { return {}; }
  /// 0 unless the rows are CSV.
  virtual char delimiter() const { return 0; }
};

}  // namespace braid::tabular
