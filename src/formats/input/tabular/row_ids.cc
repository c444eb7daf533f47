// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/row_ids.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"

namespace braid::tabular {
namespace {

class RowIdChunk final : public Chunk {
 public:
  RowIdChunk(std::unique_ptr<Chunk> chunk, const std::string& name)
      : chunk_(std::move(chunk)), name_(name) {}

  const Columns& columns() override {
    if (!columns_.empty()) return columns_;
    columns_ = chunk_->columns();
    columns_.push_back({.name = std::string(kRowIdColumn)});
    return columns_;
  }

  Result<bool> next(Row& row) override {
    row.cells.resize(columns().size() - 1);
    BRAID_ASSIGN(const bool has_row, chunk_->next(row));
    if (!has_row) return false;
    // Several JSON objects can share a line.
    const auto hash = base::xxh3_128(fmt::format("{}\n{}\n{}\n{}", name_, row.line,
                                                 is_json() ? row.byte : 0, chunk_->text_of(row)));
    id_ = fmt::format("{:016x}{:016x}", hash.high, hash.low);
    row.cells.push_back({.kind = Cell::Kind::kString, .text = id_});
    return true;
  }

  std::string text_of(const Row& row) override {
    Row stored = row;
    stored.cells.pop_back();
    return chunk_->text_of(stored);
  }

  bool rewind() override { return chunk_->rewind(); }
  bool is_json() const override { return chunk_->is_json(); }

 private:
  std::unique_ptr<Chunk> chunk_;
  const std::string& name_;
  Columns columns_;
  std::string id_;
};

class RowIdSource final : public TableSource {
 public:
  RowIdSource(std::unique_ptr<TableSource> table, std::string name)
      : table_(std::move(table)), name_(std::move(name)) {}

  Result<std::unique_ptr<Chunk>> next() override {
    BRAID_ASSIGN(std::unique_ptr<Chunk> chunk, table_->next());
    if (chunk == nullptr) return chunk;
    return std::unique_ptr<Chunk>(std::make_unique<RowIdChunk>(std::move(chunk), name_));
  }
  std::string header() const override { return table_->header(); }
  char delimiter() const override { return table_->delimiter(); }

 private:
  std::unique_ptr<TableSource> table_;
  std::string name_;
};

}  // namespace

bool names_row_ids(const InputOptions& options) {
  return options.id_column == kRowIdColumn || options.from_column == kRowIdColumn ||
         options.to_column == kRowIdColumn ||
         std::ranges::any_of(options.rename,
                             [](const auto& pair) { return pair.first == kRowIdColumn; });
}

std::unique_ptr<TableSource> with_row_ids(std::unique_ptr<TableSource> table,
                                          const std::string& name, const InputOptions& options) {
  if (table == nullptr || !names_row_ids(options)) return table;
  return std::make_unique<RowIdSource>(std::move(table), name);
}

}  // namespace braid::tabular
