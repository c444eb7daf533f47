// SPDX-License-Identifier: Apache-2.0
// A new row whose strings and integers are read in place from a PackedRow. A bulk load hashes and
// writes it without creating a Value for them.
// Layer: table. Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/table/change_set.h"
#include "storage/table/row_source.h"

namespace braid::table {

struct CellView {
  /// Selects the members that are set. A document has its `bytes`.
  enum class Kind : std::uint8_t { kText, kInt32, kInt64, kDocument, kValue };
  Kind kind = Kind::kValue;
  bool is_null = true;
  std::string_view bytes;
  std::int64_t integer = 0;
  Value value;
};

struct RowView {
  std::string_view id;
  std::string_view src;
  std::string_view dst;
  /// One for each property of the type.
  std::vector<CellView> cells;
};

/// Whether a unique constraint of a schemaless table applies to these labels, or to this edge type.
bool has_unique_label(const schema::RecordType& type, const Value& labels);
/// Copies what unique_tuple() reads, and the id. False if no constraint applies to the row.
bool copy_unique_values(const schema::RecordType& type, const RowView& row, RowImage& out);

/// Reads the rows of one type. It reports no errors: where it declines, the caller uses make_row()
/// and validate_row().
class RowViewReader {
 public:
  explicit RowViewReader(const schema::RecordType& type);

  /// The id that make_row() gives a valid row. It lasts until the next call of this function.
  std::optional<std::string_view> id_of(const PackedRow& row);
  /// Null unless the row is known to pass make_row() and validate_row() as an insert.
  const RowView* read(const PackedRow& row, std::string_view id);

 private:
  std::size_t read_cell(std::string_view values, base::ByteReader& in);
  /// False unless the members are known to be valid. It drops those that are null.
  bool take_plain_document(CellView& cell);
  bool is_valid(std::size_t property);
  bool is_valid_value(std::size_t property, const Value& value) const;
  std::string_view generated_id(const Ulid& id);
  /// Sets the cell of a typed row's column.
  void read_column(const PackedRow& row, const ColumnBlock::Column& column);
  /// Sets all cells, and returns whether they are valid.
  bool read_columns(const PackedRow& row);
  std::optional<std::string_view> text_of_key();

  const schema::RecordType& type_;
  /// Set if the key is a single string or signed integer.
  std::optional<std::size_t> key_;
  RowView view_;
  /// The encoding of the labels in `view_` if they are valid. Most rows repeat them.
  std::string labels_;
  /// The properties in `view_`, if the row has null members or is held as columns.
  std::string document_;
  Ulid ulid_;
  std::string id_ = Ulid().to_string();
};

}  // namespace braid::table
