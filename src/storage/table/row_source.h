// SPDX-License-Identifier: Apache-2.0
// What a client wants written, row by row: as plain values, or, for loads of many rows, packed
// into few bytes each or held as columns.
//
// Invariants
//   T13  A packed row reads as the row that was added, value by value (columnar::same_value).
// Threads: read() from any thread, beside other readers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/coding.h"
#include "braid/ids.h"
#include "braid/value.h"
#include "storage/schema/types.h"
#include "storage/table/column_block.h"

namespace braid::table {

/// One row that a client wants written.
struct RowWrite {
  const schema::RecordType* type = nullptr;
  bool is_edge = false;
  /// As given; of an unkeyed row without one, `fresh_id` is taken.
  std::optional<std::string> id;
  /// A ULID drawn beforehand, so that building again gives the same row (T6).
  std::string fresh_id;
  std::string src;
  std::string dst;
  /// Index of the property and its value; null clears.
  std::vector<std::pair<std::size_t, Value>> assigned;
  /// The client's ordinal of the row; errors carry it as detail "row".
  std::size_t ordinal = 0;
};

/// The endpoints of an edge whose node types must still be found from their ids (edge_tables.h).
struct UnknownEndpoints {
  bool source = false;
  bool target = false;
  bool any() const { return source || target; }
};

class RowSource {
 public:
  virtual ~RowSource() = default;
  virtual std::size_t size() const = 0;
  /// Fills `out`, all of it. Requires: index < size().
  virtual void read(std::size_t index, RowWrite& out) const = 0;
  /// The row's type. Requires: index < size().
  virtual const schema::RecordType& type(std::size_t index) const = 0;
};

/// Borrows the rows.
class PlainRows final : public RowSource {
 public:
  explicit PlainRows(const std::vector<RowWrite>& rows) : rows_(rows) {}
  std::size_t size() const override { return rows_.size(); }
  void read(std::size_t index, RowWrite& out) const override { out = rows_[index]; }
  const schema::RecordType& type(std::size_t index) const override { return *rows_[index].type; }

 private:
  const std::vector<RowWrite>& rows_;
};

/// The parts of one row of a PackedBlock. They point into its bytes.
struct PackedRow {
  explicit PackedRow(std::string_view bytes);
  PackedRow(const ColumnBlock& block, std::size_t row);
  /// Fills all of `out` but the ordinal.
  void read(const schema::RecordType& type, RowWrite& out) const;
  /// About the size of the values when they are packed.
  std::size_t size_bytes() const {
    return columns != nullptr ? columns->packed_bytes(slot) : values.size();
  }

  bool is_edge = false;
  /// An index into PackedBlock::types().
  std::size_t type_number = 0;
  std::optional<Ulid> generated_id;
  std::optional<std::string_view> id;
  std::string_view src;
  std::string_view dst;
  /// A count; then for each value twice its property's index, plus one if it is null, and its
  /// encoding.
  std::string_view values;
  /// If it is set, the values are at `slot` there, and `values` is empty.
  const ColumnBlock* columns = nullptr;
  std::size_t slot = 0;
};

/// Some rows, one behind the other in one string, or else a ColumnBlock. At most 4 GiB.
class PackedBlock {
 public:
  using Assigned = AssignedValues;

  PackedBlock() = default;
  /// No row can be added to it. Requires: it has a row.
  explicit PackedBlock(ColumnBlock columns);
  /// The same rows one behind the other, so that others can follow. Requires: no id is drawn yet.
  static PackedBlock of_rows(const ColumnBlock& columns);

  /// Of an unkeyed type, a row without `id` keeps room for one that draw_ids() fills in; of a keyed
  /// type, `id` may be left out. Requires: values of their types; `type` outlives the block.
  void add(const schema::RecordType& type, bool is_edge, const std::optional<std::string>& id,
           std::string_view src, std::string_view dst, const Assigned& assigned,
           UnknownEndpoints unknown = {});
  /// Requires: index < size().
  UnknownEndpoints unknown_endpoints(std::size_t index) const;
  /// Adds a row of another block under `type`, which has the same properties. Its endpoint types
  /// count as known. Requires: `from` has no columns().
  void add_as(const schema::RecordType& type, const PackedBlock& from, std::size_t index);
  /// Gives the rows that need an id consecutive ones, beginning `offset` after `first`.
  void draw_ids(const Ulid& first, std::uint64_t offset);
  /// How many rows were added that need one.
  std::size_t undrawn() const { return undrawn_; }

  std::size_t size() const { return columns_ ? columns_->size() : begins_.size(); }
  std::size_t size_bytes() const { return columns_ ? columns_->packed_bytes() : bytes_.size(); }
  /// What it takes in memory.
  std::size_t memory_bytes() const {
    return columns_ ? columns_->memory_bytes() : bytes_.capacity() + 4 * begins_.capacity();
  }
  /// Null if the rows are packed one by one.
  const ColumnBlock* columns() const { return columns_ ? &*columns_ : nullptr; }
  const std::vector<const schema::RecordType*>& types() const { return types_; }
  /// Requires: index < size().
  bool is_edge(std::size_t index) const;
  /// Whether the row's id is drawn, and not the client's. Requires: index < size().
  bool is_drawn(std::size_t index) const;
  /// Requires: index < size().
  const schema::RecordType& type(std::size_t index) const;
  /// The index of that type in types().
  std::size_t type_number(std::size_t index) const;
  // These three require index < size().
  PackedRow row(std::size_t index) const {
    return columns_ ? PackedRow(*columns_, index) : PackedRow(row_bytes(index));
  }
  /// The bytes for a PackedRow. They are made in `scratch` if the block has columns().
  std::string_view row_bytes(std::size_t index, std::string& scratch) const;
  /// Asks the processor to load a row. Call it for step 0, and some time later for step 1.
  void prefetch(std::size_t index, int step) const;
  /// Requires: index < size(); the block has no columns().
  std::string_view row_bytes(std::size_t index) const {
    const std::size_t end = index + 1 < size() ? begins_[index + 1] : bytes_.size();
    return {bytes_.data() + begins_[index], end - begins_[index]};
  }
  /// Lets go of spare room.
  void shrink();
  /// All but the ordinal. Requires: index < size().
  void read(std::size_t index, RowWrite& out) const;

  /// All that it has but its types, as bytes: to be kept elsewhere. `spare` more can be appended.
  std::string packed(std::size_t spare = 0) const;
  /// The block that was packed. Requires: `bytes` is what packed() gave of a block with these types
  /// and so many rows.
  static PackedBlock unpacked(std::vector<const schema::RecordType*> types, std::size_t rows,
                              std::string bytes);

 private:
  std::uint64_t number_of(const schema::RecordType& type);

  std::vector<const schema::RecordType*> types_;
  std::vector<std::uint32_t> begins_;
  std::string bytes_;
  std::size_t undrawn_ = 0;
  std::optional<ColumnBlock> columns_;
};

/// Blocks in order; a row's ordinal is its index, unless its block was added with another one.
class PackedRows final : public RowSource {
 public:
  void add(PackedBlock block);
  /// `first`: the ordinal of the block's first row.
  void add(std::shared_ptr<const PackedBlock> block, std::size_t first);
  std::size_t size() const override { return size_; }
  void read(std::size_t index, RowWrite& out) const override;
  const schema::RecordType& type(std::size_t index) const override;

 private:
  struct Part {
    std::shared_ptr<const PackedBlock> block;
    std::size_t first_ordinal = 0;
    /// The index here of its first row.
    std::size_t begin = 0;
  };
  struct Place {
    const Part& part;
    /// In its block.
    std::size_t at = 0;
  };
  Place place_of(std::size_t index) const;

  std::vector<Part> parts_;
  std::size_t size_ = 0;
};

}  // namespace braid::table
