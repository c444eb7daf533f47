// SPDX-License-Identifier: Apache-2.0
// Rows of a load that are held as columns.
//
// The rows of a data frame or a CSV file have one type and the same properties. ColumnRows collects
// them, and a ColumnBlock holds them in one string, which can be spilled as it is. A large load
// sorts only the ids, and copies each value from its column to a column of a fragment. So that
// those reads move forward in memory, a block keeps its rows in the order of their ids. The place
// of a row in that order is its *slot*.
//
// The values are null, Bool, I32, I64, F64, Date, DateTime or String. Other rows are packed one by
// one (row_source.h).
// Layer: table. Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/coding.h"
#include "braid/ids.h"
#include "braid/value.h"
#include "storage/schema/types.h"

namespace braid::table {

/// The index of a property and its value; null clears the property.
using AssignedValues = std::vector<std::pair<std::size_t, Value>>;

/// kNull is the kind of a column that has only nulls.
enum class CellKind : std::uint8_t {
  kNull,
  kBool,
  kInt32,
  kInt64,
  kFloat,
  kDate,
  kDateTime,
  kText
};

/// Nothing if a property of this type cannot be held as a column.
std::optional<CellKind> cell_kind_of(const columnar::PropertyType& type);

/// Values of one kind, and nulls.
class CellColumn {
 public:
  /// Returns false, and adds nothing, unless the column can hold the value.
  bool add(const Value& value);
  void add_null() {
    nulls_.resize(size());
    nulls_.push_back(1);
    items_.push_back(texts_.size());
  }
  // These require that the column has only nulls or values of this kind.
  void add_integer(CellKind kind, std::int64_t number) {
    kind_ = kind;
    items_.push_back(static_cast<std::uint64_t>(number));
  }
  void add_float(double number);
  void add_text(std::string_view text) {
    kind_ = CellKind::kText;
    items_.push_back(texts_.append(text).size());
  }
  void reserve(std::size_t rows) { items_.reserve(rows); }
  /// Documents have no I32.
  void widen_integers() { kind_ = kind_ == CellKind::kInt32 ? CellKind::kInt64 : kind_; }

  CellKind kind() const { return kind_; }
  std::size_t size() const { return items_.size(); }
  std::size_t text_bytes() const { return texts_.size(); }
  bool has_nulls() const { return !nulls_.empty(); }
  /// Requires: the kind is kText.
  std::string_view text(std::size_t row) const {
    const std::size_t begin = row == 0 ? 0 : items_[row - 1];
    return {texts_.data() + begin, items_[row] - begin};
  }
  /// The strings, or the digits of the integers, each after `prefix`. Nothing if there is a null,
  /// an empty string or a value of another kind.
  std::optional<CellColumn> as_ids(std::string_view prefix) const;

 private:
  friend class ColumnBlock;

  CellKind kind_ = CellKind::kNull;
  /// The bits of each number, or the end of each text.
  std::vector<std::uint64_t> items_;
  std::string texts_;
  /// One for each null. It ends with the last null.
  std::string nulls_;
};

struct ColumnRows {
  static constexpr std::size_t kFieldsMax = 64;

  /// A property of a typed row, or a member of a schemaless row's document.
  struct Field {
    std::size_t property = 0;
    std::string name = {};
    CellColumn cells = {};
  };

  /// No rows yet, and the fields of this one. Nothing if such rows cannot be held as columns.
  static std::optional<ColumnRows> like(const schema::RecordType& type, bool is_edge, bool has_id,
                                        const AssignedValues& assigned);
  /// Returns false if the row has other fields, labels or kinds of values than the earlier ones.
  /// After that, this object can only become a ColumnBlock.
  bool add(const std::optional<std::string>& id, std::string_view src, std::string_view dst,
           const AssignedValues& assigned);
  /// About what the rows take as a ColumnBlock.
  std::size_t size_bytes() const;

  const schema::RecordType* type = nullptr;
  bool is_edge = false;
  bool has_ids = false;
  /// The labels or the edge type of all rows, if they are schemaless.
  Value labels = {};
  /// The columns may have one more value, of a row that add() has refused.
  std::size_t count = 0;
  CellColumn ids = {};
  CellColumn sources = {};
  CellColumn targets = {};
  std::vector<Field> fields = {};
};

class ColumnBlock {
 public:
  /// The members are offsets in the block's bytes.
  struct Column {
    CellKind kind = CellKind::kNull;
    /// The bytes of an item. Those of a number are as few as the column needs.
    std::uint8_t width = 0;
    std::uint32_t property = 0;
    std::uint32_t name = 0;
    std::uint32_t name_size = 0;
    /// The numbers. For text, where each begins and where the last one ends.
    std::uint32_t items = 0;
    /// A byte for each row; 0 if there is no null.
    std::uint32_t nulls = 0;
  };

  /// Requires: less than 4 GiB.
  explicit ColumnBlock(const ColumnRows& rows);
  /// Requires: what bytes() returned for a block of this type.
  ColumnBlock(const schema::RecordType& type, std::string bytes);

  const std::string& bytes() const { return bytes_; }
  std::size_t memory_bytes() const {
    return bytes_.capacity() + (sizeof(Column) * columns_.size());
  }
  const schema::RecordType& type() const { return *type_; }
  std::size_t size() const { return head_.rows; }
  bool is_edge() const { return head_.is_edge != 0; }
  bool has_ids() const { return head_.has_ids != 0; }
  bool has_generated_ids() const { return !has_ids() && !type_->is_keyed(); }
  /// The rows get consecutive ids.
  void set_first_id(const Ulid& id);
  const Ulid& first_id() const { return head_.first_id; }

  std::size_t slot_of(std::size_t row) const {
    return head_.slots == 0 ? row : offset_at(head_.slots, row);
  }

  std::string_view id(std::size_t slot) const { return text(columns_[0], slot); }
  std::string_view source(std::size_t slot) const { return text(columns_[1], slot); }
  std::string_view target(std::size_t slot) const { return text(columns_[2], slot); }
  /// The labels or the edge type of schemaless rows, as one of PackedRow::values.
  std::string_view packed_labels() const { return {&bytes_[head_.labels], head_.labels_size}; }
  std::span<const Column> fields() const { return std::span(columns_).subspan(kIdColumns); }

  bool is_null(const Column& column, std::size_t slot) const {
    return column.nulls != 0 && bytes_[column.nulls + slot] != 0;
  }
  /// Of a float, its bits.
  std::int64_t integer(const Column& column, std::size_t slot) const {
    std::uint64_t word = 0;
    std::memcpy(&word, &bytes_[column.items + (slot * column.width)], sizeof word);
    const unsigned spare_bits = 64 - (8U * column.width);
    return static_cast<std::int64_t>(word << spare_bits) >> spare_bits;
  }
  std::string_view text(const Column& column, std::size_t slot) const {
    const auto begin = offset_at(column.items, slot);
    return {&bytes_[begin], offset_at(column.items, slot + 1) - begin};
  }
  Value value(const Column& column, std::size_t slot) const;

  void read_values(std::size_t slot, AssignedValues& out) const;
  /// Appends the encoding of a schemaless row's properties.
  void append_document(std::size_t slot, bool with_nulls, base::ByteWriter& out) const;
  /// Appends PackedRow::values.
  void append_packed_values(std::size_t slot, base::ByteWriter& out) const;
  /// About the size of PackedRow::values: of one row, and of all rows with their ids.
  std::size_t packed_bytes(std::size_t slot) const;
  std::size_t packed_bytes() const;
  /// Asks the processor to load a row's numbers and offsets, or the texts that these locate.
  void prefetch(std::size_t slot, bool of_texts) const;

 private:
  static constexpr std::size_t kIdColumns = 3;

  /// It stands at the start of the bytes, and the columns follow it.
  struct Head {
    Ulid first_id;
    std::uint32_t rows = 0;
    std::uint32_t columns = 0;
    /// Four bytes for each row; 0 if the rows are in the order of the input.
    std::uint32_t slots = 0;
    std::uint32_t labels = 0;
    std::uint32_t labels_size = 0;
    /// What the values of all rows take when they are packed, besides their texts.
    std::uint32_t value_bytes = 0;
    std::uint16_t is_edge = 0;
    std::uint16_t has_ids = 0;
  };

  std::uint32_t offset_at(std::size_t array, std::size_t index) const {
    std::uint32_t out = 0;
    std::memcpy(&out, &bytes_[array + (index * sizeof out)], sizeof out);
    return out;
  }
  std::string_view name_of(const Column& column) const {
    return {&bytes_[column.name], column.name_size};
  }
  std::uint32_t append(std::string_view bytes);
  static std::size_t packed_bytes(const ColumnRows& rows, const ColumnRows::Field& field);
  /// `order` has the row of each slot.
  Column append(const CellColumn& cells, std::span<const std::size_t> order);

  const schema::RecordType* type_;
  std::string bytes_;
  Head head_;
  /// The ids, the sources and the targets come first. They are kNull if the rows have none.
  std::vector<Column> columns_;
};

}  // namespace braid::table
