// SPDX-License-Identifier: Apache-2.0
// Some rows, stored by column.
// Layer: runtime. Threads: values; copies share their columns.
#pragma once

#include <map>
#include <span>
#include <utility>
#include <vector>

#include "query/plan/expression.h"
#include "query/runtime/graph/element.h"

namespace braid::runtime {

using algebra::Slot;
using algebra::Slots;

/// begin, begin + 1, ..., end - 1.
Selection positions(std::size_t begin, std::size_t end);

struct Batch {
  std::size_t size = 0;
  /// Ascending by slot. A slot without a column is null.
  std::vector<std::pair<Slot, ColumnPointer>> columns = {};
  /// In a nested relation that runs for many outer rows at once: the outer row of each row.
  Selection origins = {};
  /// If set, by origin: nonzero if the outer row needs no more results.
  const std::uint8_t* settled = nullptr;

  bool has(Slot slot) const;
  const ColumnPointer& column(Slot slot) const;
  void set(Slot slot, ColumnPointer values);
  void set(Slot slot, Column values) { set(slot, datum::share(std::move(values))); }
  /// Adds the columns of a batch of the same size that this one lacks.
  void add_columns(const Batch& other);
  /// `slots` and `without` are ascending.
  void drop(std::span<const Slot> slots);
  Batch gather(std::span<const std::uint32_t> rows, std::span<const Slot> without = {}) const;
  Batch row(std::size_t position) const;

  bool is_settled(std::size_t position) const { return settled && settled[origins[position]] != 0; }
  std::uint64_t bytes() const;
};

/// Concatenates batches, without their origins.
class RowBuffer {
 public:
  explicit RowBuffer(datum::Budget& budget) : memory_(budget) {}

  std::size_t size() const { return size_; }
  Status append(const Batch& batch);
  /// Requires: some batch had this slot.
  const Column& column(Slot slot) const { return columns_.at(slot); }
  Batch gather(std::span<const std::uint32_t> rows) const;
  void clear();

 private:
  std::size_t size_ = 0;
  std::map<Slot, Column> columns_;
  datum::Reservation memory_;
};

/// `resource_limit` if an operator would hold more rows than a Selection can address.
Status check_row_count(std::size_t rows);

}  // namespace braid::runtime
