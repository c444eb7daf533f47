// SPDX-License-Identifier: Apache-2.0
// Changes the columns or cells of a table.
// Layer: input.
// Threads: as for TableSource.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

/// Passes on the rows of another chunk.
class WrappedChunk : public Chunk {
 public:
  explicit WrappedChunk(std::unique_ptr<Chunk> chunk) : chunk_(std::move(chunk)) {}

  const Columns& columns() final;
  Result<bool> next(Row& row) override { return chunk_->next(row); }
  std::string text_of(const Row& row) override { return chunk_->text_of(row); }
  bool rewind() final { return chunk_->rewind(); }
  bool is_json() const final { return chunk_->is_json(); }

 protected:
  Chunk& inner() { return *chunk_; }
  /// Called with a copy of the inner columns, when they are first needed.
  virtual void adjust(Columns& columns) = 0;

 private:
  std::unique_ptr<Chunk> chunk_;
  Columns columns_;
};

/// Passes on the chunks of another table.
class WrappedTable : public TableSource {
 public:
  explicit WrappedTable(std::unique_ptr<TableSource> table) : table_(std::move(table)) {}

  Result<std::unique_ptr<Chunk>> next() final;
  std::string header() const override { return table_->header(); }
  char delimiter() const final { return table_->delimiter(); }

 private:
  virtual std::unique_ptr<Chunk> wrap(std::unique_ptr<Chunk> chunk) = 0;

  std::unique_ptr<TableSource> table_;
};

using ChunkWrapper = std::function<std::unique_ptr<Chunk>(std::unique_ptr<Chunk>)>;

/// `choose` may read and rewind the first chunk. If it returns no function, nothing is wrapped.
std::unique_ptr<TableSource> with_wrapped_chunks(std::unique_ptr<TableSource> table,
                                                 std::function<ChunkWrapper(Chunk&)> choose);

}  // namespace braid::tabular
