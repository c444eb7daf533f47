// SPDX-License-Identifier: Apache-2.0
// Hive partitioning: in sales/year=2024/part-0.parquet, a directory holds the value of a column.
// Layer: input.
// Threads: as TableSource.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

struct Partition {
  std::string column;
  /// Empty for null.
  std::string value;
};

/// Whether the name of a directory has the form COLUMN=VALUE.
bool is_partition_name(std::string_view name);
/// The directories of that form directly above the file, outermost first.
std::vector<Partition> partitions_of(std::string_view path);
/// The directory above those; empty if the path has no partitions or begins with one.
std::string_view partitioned_directory(std::string_view path);

/// Appends a column for each partition that the table has no column for.
std::unique_ptr<TableSource> with_partitions(std::unique_ptr<TableSource> table,
                                             std::vector<Partition> partitions,
                                             ValueOptions values);

}  // namespace braid::tabular
