// SPDX-License-Identifier: Apache-2.0
// The table function `braid_scan(table, with_row_id)`, which asks the parent process for rows.
// Threads: DuckDB's.
#pragma once

#include <vector>

#include "base/env/mutex.h"
#include "query/lang/sql/worker/values.h"

namespace braid::sql {

/// A virtual column, so `*` and the row as a struct do not have it.
inline constexpr const char* kRowIdColumn = "@row";

struct TableShape {
  std::string name;
  db::vector<std::string> columns;
  db::vector<db::LogicalType> types;
  /// Expressions; empty for none.
  std::vector<std::string> defaults;
  /// By column, the words of its enumeration, if it has one.
  std::vector<db::vector<std::string>> words;
  /// How many columns an INSERT without a column list fills.
  std::size_t insert_columns = 0;
  bool is_of_graph = false;
  bool is_schemaless = false;
};

struct ScanSource : db::TableFunctionInfo {
  /// Changed only between statements.
  std::vector<TableShape> tables;
  bool is_for_write = false;
  env::Mutex mutex;
  env::Channel* shared_channel BRAID_GUARDED_BY(mutex) = nullptr;
  /// A scan that holds one of these reads its replies without copying them.
  std::vector<env::Channel*> free_channels BRAID_GUARDED_BY(mutex);
};

db::TableFunction scan_function(db::shared_ptr<ScanSource> source);
bool scans_graph(const db::LogicalGet& get);
/// The words of a column that is an enumeration, if the statement writes. Otherwise null.
const db::vector<std::string>* checked_words(const db::LogicalGet& get, std::size_t column);

}  // namespace braid::sql
