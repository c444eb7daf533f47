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

class PartitionChunk final : public Chunk {
 public:
  PartitionChunk(std::unique_ptr<Chunk> chunk, std::vector<Partition> partitions,
                 const ValueOptions& values, char delimiter)
      : chunk_(std::move(chunk)),
        partitions_(std::move(partitions)),
        values_(values),
        delimiter_(delimiter) {}

  const Columns& columns() override {
    if (!columns_.empty()) return columns_;
    columns_ = chunk_->columns();
    drop_stored_partitions(columns_, partitions_);
    const bool is_headerless =
        delimiter_ != 0 && std::all_of(columns_.begin(), columns_.end(),
                                       [](const Column& column) { return column.name.empty(); });
    for (const Partition& partition : partitions_) {
      columns_.push_back(
          {.name = is_headerless ? "" : partition.column, .values = values_, .is_partition = true});
      columns_.back().values.decimal_mark = '.';
    }
    return columns_;
  }

  Result<bool> next(Row& row) override {
    columns();
    row.cells.resize(chunk_->columns().size());
    BRAID_ASSIGN(const bool has_row, chunk_->next(row));
    if (!has_row) return false;
    for (const Partition& partition : partitions_)
      row.cells.push_back({.kind = partition.value.empty() ? Cell::Kind::kNull : Cell::Kind::kText,
                           .text = partition.value});
    return true;
  }

  std::string text_of(const Row& row) override {
    Row stored = row;
    stored.cells.resize(row.cells.size() - partitions_.size());
    std::string text = chunk_->text_of(stored);
    for (const Partition& partition : partitions_) {
      if (delimiter_ != 0) {
        append_quoted_field(text, delimiter_, partition.value);
      } else if (text.starts_with('{')) {
        text.insert(1, json_member(partition) + (text.find('"') == std::string::npos ? "" : ","));
      }
    }
    return text;
  }

  bool rewind() override { return chunk_->rewind(); }
  bool is_json() const override { return chunk_->is_json(); }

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

  std::unique_ptr<Chunk> chunk_;
  std::vector<Partition> partitions_;
  const ValueOptions& values_;
  char delimiter_;
  Columns columns_;
};

class PartitionSource final : public TableSource {
 public:
  PartitionSource(std::unique_ptr<TableSource> table, std::vector<Partition> partitions,
                  ValueOptions values)
      : table_(std::move(table)), partitions_(std::move(partitions)), values_(std::move(values)) {}

  Result<std::unique_ptr<Chunk>> next() override {
    BRAID_ASSIGN(std::unique_ptr<Chunk> chunk, table_->next());
    if (chunk == nullptr) return chunk;
    if (delimiter() != 0) drop_stored_partitions(chunk->columns(), partitions_);  // for header()
    return std::unique_ptr<Chunk>(
        std::make_unique<PartitionChunk>(std::move(chunk), partitions_, values_, delimiter()));
  }

  std::string header() const override {
    std::string text = table_->header();
    if (text.empty() || text.substr(text.rfind('\n') + 1).starts_with(csv::kSpellingLinePrefix))
      return text;
    for (const Partition& partition : partitions_)
      append_quoted_field(text, delimiter(), partition.column);
    return text;
  }
  char delimiter() const override { return table_->delimiter(); }

 private:
  std::unique_ptr<TableSource> table_;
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
