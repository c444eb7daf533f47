// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/wrapped_chunks.h"

namespace braid::tabular {
namespace {

class WrappingSource final : public WrappedTable {
 public:
  WrappingSource(std::unique_ptr<TableSource> table, std::function<ChunkWrapper(Chunk&)> choose)
      : WrappedTable(std::move(table)), choose_(std::move(choose)) {}

  std::unique_ptr<Chunk> wrap(std::unique_ptr<Chunk> chunk) override {
    if (choose_) wrap_ = std::exchange(choose_, nullptr)(*chunk);
    if (wrap_) return wrap_(std::move(chunk));
    return chunk;
  }

 private:
  std::function<ChunkWrapper(Chunk&)> choose_;
  ChunkWrapper wrap_;
};

}  // namespace

Result<std::unique_ptr<Chunk>> WrappedTable::next() {
  BRAID_ASSIGN(std::unique_ptr<Chunk> chunk, table_->next());
  return chunk == nullptr ? nullptr : wrap(std::move(chunk));
}

const Columns& WrappedChunk::columns() {
  if (!columns_.empty()) return columns_;
  columns_ = chunk_->columns();
  adjust(columns_);
  return columns_;
}

std::unique_ptr<TableSource> with_wrapped_chunks(std::unique_ptr<TableSource> table,
                                                 std::function<ChunkWrapper(Chunk&)> choose) {
  if (table == nullptr) return table;
  return std::make_unique<WrappingSource>(std::move(table), std::move(choose));
}

}  // namespace braid::tabular
