// SPDX-License-Identifier: Apache-2.0
// Rows as the external operators hold them, and their conversion from and to batches and bytes.
// Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/runtime/batch.h"

namespace braid::runtime::spill {

using Record = std::vector<Datum>;

/// The memory of a record with the contents of its values.
std::uint64_t total_bytes(const Record& record);
/// One row of the columns.
Record record_of(std::span<const ColumnPointer> columns, std::size_t row);
/// Compares the first `count` values by datum::order().
std::weak_ordering order_prefix(const Record& left, const Record& right, std::size_t count);
/// The values at one position. Null for a record that is shorter.
ColumnPointer column_at(std::span<const Record> records, std::size_t position);

/// The encoding is private to the running statement, so decode() does not validate it.
void encode(std::span<const Datum> record, std::string& out);
/// Its values are charged to the budget.
Result<Record> decode(std::string_view bytes, datum::Budget& budget);
/// Appends bytes that sort as datum::order() does. No key is a prefix of another, and none begins
/// with 0 or 255.
void append_key(const Datum& value, std::string& out);

/// The order in which records hold the slots of batches. A later batch can add slots.
class Layout {
 public:
  /// `leading`, followed by the columns of the batch that are not in `dropped`.
  std::vector<ColumnPointer> columns_of(std::vector<ColumnPointer> leading, Batch batch,
                                        const Slots& dropped);
  /// `leading`: the number of values before the slots.
  Batch batch_of(std::span<const Record> records, std::size_t leading) const;

 private:
  Slots slots_;
};

/// Numbers the next `rows` rows, and advances the counter.
ColumnPointer number_rows(std::int64_t& counter, std::size_t rows);

}  // namespace braid::runtime::spill
