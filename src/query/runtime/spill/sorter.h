// SPDX-License-Identifier: Apache-2.0
// Gives rows to a RecordSorter, within the limits of their statement. Their first values are the
// keys, and rows with equal keys keep their order.
// Layer: runtime. Threads: one.
#pragma once

#include <optional>
#include <span>

#include "query/runtime/spill/record_file.h"

namespace braid::runtime::spill {

class Sorter {
 public:
  /// Whether the returned records begin with the keys.
  enum class Keys : std::uint8_t { kDropped, kKept };

  /// `directions`: one for each key, or none to sort by order_prefix().
  Sorter(Context& context, const algebra::Operator& op, std::size_t keys,
         Keys kept = Keys::kDropped, std::span<const algebra::Sort::Key> directions = {});

  Status add(const Record& record);
  Status add_rows(std::span<const ColumnPointer> columns, std::size_t rows);
  /// Ends the input.
  Status sort();
  /// Of the added records, in a file and as values in memory.
  std::uint64_t encoded_bytes() const { return encoded_bytes_; }
  std::uint64_t decoded_bytes() const { return decoded_bytes_; }

  /// True before sort() and after the last record, which frees the memory and the file.
  bool is_done() const { return cursor_ == nullptr; }
  // These three require: !is_done().
  const Record& peek() const { return front_; }
  Result<Record> next() { return advance(false); }
  /// next(), and skips the following records with the same keys.
  Result<Record> next_distinct() { return advance(true); }
  /// As many as fit in a batch; none if is_done().
  Result<std::vector<Record>> next_batch();
  void clear();

 private:
  Result<Record> advance(bool skips_equal);

  Context& context_;
  const algebra::Operator& op_;
  const std::size_t keys_;
  const Keys kept_;
  const std::span<const algebra::Sort::Key> directions_;
  const std::uint64_t bytes_max_;
  datum::Reservation memory_;
  std::optional<env::RecordSorter> sorter_;
  std::optional<env::RecordSorter::Writer> writer_;
  std::unique_ptr<env::RecordSorter::Cursor> cursor_;
  Record front_;
  std::string bytes_;
  std::uint64_t count_ = 0;
  std::uint64_t encoded_bytes_ = 0;
  std::uint64_t decoded_bytes_ = 0;
};

}  // namespace braid::runtime::spill
