// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/partitions.h"

#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/percent.h"
#include "base/util/utf8.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/csv/layout.h"
#include "formats/input/tabular/csv/spelling.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/wrapped_chunks.h"

namespace braid::tabular {
namespace {

std::string percent_decoded(std::string_view text) {
  return base::well_formed(base::percent_decode(text));
}

std::string_view take_last_name(std::string_view& path) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  path.remove_suffix(name.size());
  while (path.ends_with('/')) path.remove_suffix(1);
  return name;
}

void append_quoted_field(std::string& row, char delimiter, std::string_view text) {
  row += delimiter;
  if (!text.empty()) row += base::in_quotes(text, '"');
}

void drop_stored_partitions(const Columns& columns, std::vector<Partition>& partitions) {
  for (const Column& column : columns) {
    std::erase_if(partitions, [&](const Partition& partition) {
      return match_key(partition.column) == match_key(column.name);
    });
  }
}

class PartitionChunk final : public WrappedChunk {
 public:
  PartitionChunk(std::unique_ptr<Chunk> chunk, std::vector<Partition> partitions,
                 const ValueOptions& values, char delimiter)
      : WrappedChunk(std::move(chunk)),
        partitions_(std::move(partitions)),
        values_(values),
        delimiter_(delimiter) {}

  void adjust(Columns& all) override {
    drop_stored_partitions(all, partitions_);
    const bool is_headerless =
        delimiter_ != 0 && std::all_of(all.begin(), all.end(),
                                       [](const Column& column) { return column.name.empty(); });
    for (const Partition& partition : partitions_) {
      all.push_back(
          {.name = is_headerless ? "" : partition.column, .values = values_, .is_partition = true});
      all.back().values.decimal_mark = '.';
    }
  }

  Result<bool> next(Row& row) override {
    columns();
    row.cells.resize(inner().columns().size());
    BRAID_ASSIGN(const bool has_row, inner().next(row));
    if (!has_row) return false;
    for (const Partition& partition : partitions_)
      row.cells.push_back({.kind = partition.value.empty() ? Cell::Kind::kNull : Cell::Kind::kText,
                           .text = partition.value});
    return true;
  }

  std::string text_of(const Row& row) override {
    Row stored = row;
    stored.cells.resize(row.cells.size() - partitions_.size());
    std::string text = inner().text_of(stored);
    for (const Partition& partition : partitions_) {
      if (delimiter_ != 0) {
        append_quoted_field(text, delimiter_, partition.value);
      } else if (text.starts_with('{')) {
        text.insert(1, json_member(partition) + (text.find('"') == std::string::npos ? "" : ","));
      }
    }
    return text;
  }

 private:
  static std::string json_member(const Partition& partition) {
    std::string text;
    columnar::append_json_string(text, partition.column);
    text += ':';
    if (partition.value.empty()) return text + "null";
    if (is_plain_integer(partition.value)) return text + partition.value;
    columnar::append_json_string(text, partition.value);
    return text;
  }

  std::vector<Partition> partitions_;
  const ValueOptions& values_;
  char delimiter_;
};

class PartitionSource final : public WrappedTable {
 public:
  PartitionSource(std::unique_ptr<TableSource> table, std::vector<Partition> partitions,
                  ValueOptions values)
      : WrappedTable(std::move(table)),
        partitions_(std::move(partitions)),
        values_(std::move(values)) {}

  std::unique_ptr<Chunk> wrap(std::unique_ptr<Chunk> chunk) override {
    if (delimiter() != 0) drop_stored_partitions(chunk->columns(), partitions_);  // for header()
    return std::make_unique<PartitionChunk>(std::move(chunk), partitions_, values_, delimiter());
  }

  std::string header() const override {
    std::string text = WrappedTable::header();
    if (text.empty() || text.substr(text.rfind('\n') + 1).starts_with(csv::kSpellingLinePrefix))
      return text;
    for (const Partition& partition : partitions_)
      append_quoted_field(text, delimiter(), partition.column);
    return text;
  }

 private:
  std::vector<Partition> partitions_;
  ValueOptions values_;
};

}  // namespace

bool is_partition_name(std::string_view name) {
  return name.find('=') != std::string_view::npos && !name.starts_with('=');
}

std::vector<Partition> partitions_of(std::string_view path) {
  std::vector<Partition> partitions;
  take_last_name(path);
  for (auto name = take_last_name(path); is_partition_name(name); name = take_last_name(path)) {
    const std::size_t equals = name.find('=');
    const std::string_view value = name.substr(equals + 1);
    const bool is_null = is_one_of(value, {"__HIVE_DEFAULT_PARTITION__", "NULL"});
    partitions.push_back(
        {percent_decoded(name.substr(0, equals)), is_null ? "" : percent_decoded(value)});
  }
  std::reverse(partitions.begin(), partitions.end());
  return partitions;
}

std::string_view partitioned_directory(std::string_view path) {
  const std::size_t count = partitions_of(path).size();
  if (count == 0) return {};
  for (std::size_t i = 0; i <= count; ++i) take_last_name(path);
  return path;
}

std::unique_ptr<TableSource> with_partitions(std::unique_ptr<TableSource> table,
                                             std::vector<Partition> partitions,
                                             ValueOptions values) {
  return std::make_unique<PartitionSource>(std::move(table), std::move(partitions),
                                           std::move(values));
}

}  // namespace braid::tabular
