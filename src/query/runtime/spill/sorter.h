// SPDX-License-Identifier: Apache-2.0
// A stable external merge sort of records by their first values. It creates no file while the
// records fit in its share of the memory.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "base/util/merge_heap.h"
#include "query/runtime/spill/record_file.h"

namespace braid::runtime::spill {

class Sorter {
 public:
  /// `directions`: one for each key, or none to sort by order_prefix().
  Sorter(Context& context, const algebra::Operator& op, std::size_t keys,
         std::span<const algebra::Sort::Key> directions = {});

  Status add(Record record);
  Status add_rows(std::span<const ColumnPointer> columns, std::size_t rows);
  /// Ends the input.
  Status sort();
  std::uint64_t file_bytes() const { return has_spilled() ? file_->size() : 0; }
  bool has_spilled() const { return file_ != nullptr; }

  /// True before sort() and after the last record, which frees the memory and the file.
  bool is_done() const { return heap_.empty() && unread_ == 0; }
  // These three require: !is_done().
  const Record& peek() const;
  Result<Record> next();
  /// next(), and skips the following records with the same keys.
  Result<Record> next_distinct();
  /// As many as fit in a batch; none if is_done().
  Result<std::vector<Record>> next_batch();
  void clear();

 private:
  struct Input {
    const Sorter& sorter;
    RecordReader reader;
    Record record;
    bool is_after(const Input& other) const;
  };
  std::weak_ordering compare(const Record& left, const Record& right) const;
  void sort_buffer();
  Status write_run();
  Status open(std::span<const Extent> runs);
  Result<Record> next_merged();
  Status merge_pass(std::size_t fan_in);

  Context& context_;
  const algebra::Operator& op_;
  const std::size_t keys_;
  const std::span<const algebra::Sort::Key> directions_;
  const std::uint64_t bytes_max_;
  std::vector<Record> buffer_;
  std::uint64_t buffer_bytes_ = 0;
  std::uint64_t largest_record_ = 0;
  /// At the end of the sorted buffer.
  std::size_t unread_ = 0;
  std::unique_ptr<RecordFile> file_;
  std::vector<Extent> runs_;
  base::MergeHeap<Input> heap_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime::spill
