// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/row_ids.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "formats/input/tabular/wrapped_chunks.h"

namespace braid::tabular {
namespace {

class RowIdChunk final : public WrappedChunk {
 public:
  RowIdChunk(std::unique_ptr<Chunk> chunk, const std::string& name)
      : WrappedChunk(std::move(chunk)), name_(name) {}

  void adjust(Columns& all) override { all.push_back({.name = std::string(kRowIdColumn)}); }

  Result<bool> next(Row& row) override {
    row.cells.resize(columns().size() - 1);
    BRAID_ASSIGN(const bool has_row, inner().next(row));
    if (!has_row) return false;
    // Several JSON objects can share a line.
    const auto hash = base::xxh3_128(fmt::format("{}\n{}\n{}\n{}", name_, row.line,
                                                 is_json() ? row.byte : 0, inner().text_of(row)));
    id_ = fmt::format("{:016x}{:016x}", hash.high, hash.low);
    row.cells.push_back({.kind = Cell::Kind::kString, .text = id_});
    return true;
  }

  std::string text_of(const Row& row) override {
    Row stored = row;
    stored.cells.pop_back();
    return inner().text_of(stored);
  }

 private:
  const std::string& name_;
  std::string id_;
};

class RowIdSource final : public WrappedTable {
 public:
  RowIdSource(std::unique_ptr<TableSource> table, std::string name)
      : WrappedTable(std::move(table)), name_(std::move(name)) {}

  std::unique_ptr<Chunk> wrap(std::unique_ptr<Chunk> chunk) override {
    return std::make_unique<RowIdChunk>(std::move(chunk), name_);
  }

 private:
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
