// SPDX-License-Identifier: Apache-2.0
// Streams the changed rows of one table into data files, in bounded memory.
// Threads: one.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "storage/table/piece_writer.h"
#include "txn/merge/change_summary.h"
#include "txn/write/writer.h"

namespace braid::merge {

/// A table is written in at most this many ranges of ids at a time, each with its own buffers.
inline constexpr std::size_t kRangesMax = 4;
inline constexpr std::uint64_t kRangeBytesMin = std::uint64_t{12} << 20U;

/// Returns the store with a budget that another thread may use.
history::Store for_helper_thread(history::Store store);

/// What a merge or a schema change has written to files.
struct WrittenMerge {
  /// Without a read set. Its change set has no rows.
  FinishedRows rows;
  std::vector<table::Pin> pins;
  std::vector<manifest::TableCounts> tables;
};

/// About the size of the row in a file, before compression.
std::uint64_t stored_bytes(const table::RowImage& row);

class RowFiles {
 public:
  /// The statistics and indexes of a file take memory for each row, so `memory_bytes` limits the
  /// size of the files. `writer` is null if they do not belong to the graph. `size` outlives it.
  RowFiles(const history::Store& store, const write::Writer* writer, const schema::RecordType& type,
           std::uint64_t memory_bytes, table::TableSize& size,
           const table::PieceWriter::Begin& begin);

  /// Requires: the ids ascend.
  Status append(table::RowChange change);
  /// Appends the pins of all files. Call it once, last.
  Status finish(std::vector<table::Pin>& pins);

 private:
  const write::Writer* writer_;
  std::uint64_t memory_bytes_max_;
  std::uint64_t memory_per_row_ = 0;
  std::uint64_t memory_per_byte_ = 0;
  table::FragmentOptions format_;
  std::uint64_t rows_ = 0;
  history::Charge memory_;
  /// For live rows and for removed rows. The next flush drops the second kind of file.
  std::array<table::PieceWriter, 2> files_;
};

}  // namespace braid::merge
