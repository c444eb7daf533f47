// SPDX-License-Identifier: Apache-2.0
// Lists the unflushed rows of a table that were written after a position. It reads the log records
// since then or scans the state store, whichever is less work, and decodes no values.
// Rows that a bulk write or a flush has put into fragments are not listed; see origin_of().
// Row-level security is ignored.
// Layer: table. Threads: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage/table/row_numbers.h"

namespace braid::table {

struct WrittenRow {
  std::string id;
  /// The first and the last write in the range.
  Position first;
  Position stamp;
  /// For `Image::read(table, {stamp, *place})`. Empty if the last write removed the row.
  std::optional<RowPlace> place;
};

/// Along the image's lineage. Each id occurs once, ordered by `first` and then by id. A fragment
/// may have a newer version of a row (T11).
Result<std::vector<WrittenRow>> rows_written_after(const Image& image, TableId table,
                                                   Position after,
                                                   const MayGoOn& may_go_on = go_on);

/// The same for one branch, up to `step.up_to`. Requires: that range is within a step of the
/// image's lineage, and none of its versions has expired. It lists flushed writes too.
Result<std::vector<WrittenRow>> rows_written_on(const Image& image, TableId table,
                                                const LineageStep& step, Position after,
                                                const MayGoOn& may_go_on = go_on);

/// All unflushed rows from `first_id` on, by id. Their `first` is not exact.
Result<std::vector<WrittenRow>> unflushed_rows(const Image& image, TableId table,
                                               std::string_view first_id);

/// Whether listing them costs at most as much as scanning `rows_max` keys, which also bounds this
/// call.
bool has_few_unflushed_rows(const Image& image, TableId table, std::uint64_t rows_max);

}  // namespace braid::table
