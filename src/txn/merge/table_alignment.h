// SPDX-License-Identifier: Apache-2.0
// Decides how a bulk merge treats each table.
//
// A table is aligned if there is one merge base, and its definition was only extended from there to
// each side and on to the result. A row that one side wrote is then a valid row of the result, so
// it need not be read. Every changed row of an unaligned table is merged and checked. Threads: pure
// functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "txn/merge/constraint_resolver.h"
#include "txn/merge/merged_table.h"

namespace braid::merge {

struct TableAlignment {
  bool is_aligned = false;
  /// The result is stricter than ours, so all of our rows are checked.
  bool rechecks_rows = false;
  /// The same for the endpoints of our edges.
  bool rechecks_endpoints = false;
  /// The same for the number of edges at each of our nodes.
  bool rechecks_sources = false;
  /// The unique constraints that ours has no index for. All rows with such a value are written.
  std::vector<std::uint32_t> new_indexes = {};
  /// Planning has found a unique tuple with values of both sides, which is in neither index.
  bool has_combined_tuples = false;
};

using TableAlignments = std::map<TableId, TableAlignment>;

MergedTables tables_of_result(const MergedSchema& merged, const MergeInputs& inputs);

/// `written` is what ours and theirs wrote since the base. Without it, no table is aligned.
TableAlignments align_tables(const MergeInputs& inputs, const schema::Schema& result,
                             const MergedTables& tables,
                             const Sides<std::optional<history::WrittenRows>>& written);

/// The rows in data files that the merge must write or check because of the schemas alone.
Result<std::uint64_t> rows_affected_by_schema(const MergeInputs& inputs,
                                              const MergedSchema& merged);

}  // namespace braid::merge
