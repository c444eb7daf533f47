// SPDX-License-Identifier: Apache-2.0
// Reads tables for the SQL worker. A scan has parts, which are read independently.
// Threads: scans are opened one at a time; any thread may read a part.
#pragma once

#include <memory>
#include <span>

#include "engine/statements/sql/tables.h"
#include "query/datum/budget.h"
#include "query/runtime/views.h"
#include "storage/index/labelled_rows.h"
#include "storage/index/secondary.h"
#include "storage/table/mutation_builder.h"

namespace braid::engine::sql {

/// What one statement reads.
struct Sources {
  const table::Image& image;
  exec::ImageViews& views;
  index::IndexStore& indexes;
  commit::DomainView user_data;
  std::string scope;
  std::vector<Table> tables = {};
  /// Why the rows of graph tables, or of user tables, may not be read.
  Status graph_access = Unit{};
  Status user_access = Unit{};
  /// Records the read set of a graph write.
  table::MutationBuilder* reads = nullptr;
};

/// A condition that lets a scan skip rows. The worker applies it again.
struct Filter {
  const Column* column = nullptr;
  /// "in", "contains", or the inclusive bounds "min" and "max".
  std::string test;
  /// Not empty.
  Row values;
};

struct ScanRequest {
  const Table& table;
  std::vector<Column> columns = {};
  std::vector<Filter> filters = {};
};

/// Rows [begin, end) of a block.
struct BlockRange {
  const table::RowBlock* block = nullptr;
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};

struct Scan {
  ScanRequest request;
  /// For EXPLAIN ANALYZE.
  std::string access = "scan";
  std::shared_ptr<const table::NumberedRows> numbered = nullptr;
  /// Of the table of a label. It includes hidden rows.
  index::LabelledRows::Pointer labelled = nullptr;
  /// These are the first parts.
  std::vector<BlockRange> ranges = {};
  /// The requested columns of the rows that are in no block or were looked up.
  std::vector<Row> rows = {};
};

/// The size of a part whose values are sent one by one.
inline constexpr std::uint32_t kValueRowsMax = 2048;

Result<Scan> open_scan(const Sources& sources, ScanRequest request, datum::Budget& budget);
Result<std::uint64_t> estimate_rows(const Sources& sources, const Table& counted);

std::uint64_t part_count(const Scan& scan);
Status write_part(const Scan& scan, std::uint64_t part, datum::Budget& budget, env::Channel& out);
/// Whether the column's values are sent one by one even from a block.
bool is_sent_as_values(const Table& owner, const Column& column);
/// The value of a column in a row, as the worker takes it.
Value column_value(const Table& owner, const Column& column, const table::RowImage& row);
/// The id for which a string, integer or row id stands.
std::string id_text(const Value& value);
/// An estimate, for memory limits.
std::uint64_t bytes_of(const Value& value);

}  // namespace braid::engine::sql
