// SPDX-License-Identifier: Apache-2.0
// Decodes the chunks of a table into blocks of rows, on several threads.
// Layer: load.
// Threads: runs on the caller's thread and its crew.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "base/env/crew.h"
#include "braid/graph_types.h"
#include "formats/input/tabular/row_mapper.h"
#include "formats/input/text_rows.h"
#include "txn/load/load_foreign_keys.h"

namespace braid::write {

/// What consecutive chunks contain, in the order of the input.
struct DecodedRows {
  std::vector<load::RowBlock> blocks;
  /// Without their source and header.
  std::vector<std::pair<BadRow, load::RowPlace>> bad;
  std::vector<DanglingKey> invalid_keys;
  std::vector<tabular::BadNode> bad_nodes;
  load::Warnings warnings;
  /// With the first rows, a hash of the names of the columns. It is 0 if they have none.
  std::uint64_t header = 0;
};

struct TableDecoding {
  env::Crew crew;
  /// Keeps the text of every row, and all bad rows instead of the first kBadRowsReported of a
  /// chunk.
  bool skips_bad_rows = false;
  /// How much input may be decoded at once. As much again is read ahead.
  std::uint64_t window_bytes = 0;
  /// How many bytes the table has read so far.
  std::function<std::uint64_t()> bytes_read;
  /// Runs on the caller's thread, while the table is not being read.
  std::function<Status(DecodedRows)> take;
  /// Completes take(). It runs on any thread, while later chunks are decoded.
  std::function<Status()> store;
  /// An endpoint that cannot be a key goes to `invalid_keys` instead of `bad`.
  bool skips_dangling = false;
};

/// The rows before an error are delivered first, whatever the number of threads.
Status decode_table(tabular::TableSource& table, tabular::RowMapper& mapper,
                    const TableDecoding& decoding);

}  // namespace braid::write
