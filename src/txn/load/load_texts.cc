// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_texts.h"

#include <iterator>
#include <utility>

#include "base/env/cap.h"
#include "base/env/random.h"
#include "base/util/coding.h"

namespace braid::write {

Status RowTexts::add(std::size_t first_row, std::string texts) {
  constexpr env::Cap kMemoryBytesMax{std::uint64_t{1} << 20U, 200, env::Beyond::kSpills};
  if (texts.empty()) return Unit{};
  Block& block = blocks_[first_row];
  block.size_bytes = texts.size();
  size_bytes_ += texts.size();
  if (size_bytes_ <= kMemoryBytesMax()) {
    block.texts = std::move(texts);
    return Unit{};
  }
  if (!file_) file_.emplace(store_, env::make_ulid(env_.clock, env_.random));
  BRAID_ASSIGN(block.offset, file_->append(texts));
  return Unit{};
}

Result<std::string> RowTexts::text_of(std::size_t row) {
  if (blocks_.empty()) return std::string();
  const auto& [first_row, block] = *std::prev(blocks_.upper_bound(row));
  if (cached_ != &block) {
    std::string texts = block.texts;
    if (texts.empty()) {
      BRAID_ASSIGN(texts, file_->read(block.offset, block.size_bytes));
    }
    cached_rows_.clear();
    for (base::ByteReader reader(texts); reader.remaining() > 0 && !reader.failed();)
      cached_rows_.emplace_back(reader.bytes());
    cached_ = &block;
  }
  if (row - first_row < cached_rows_.size()) return cached_rows_[row - first_row];
  return Error(ErrorCode::corrupt, "a spill file of the load is damaged");
}

}  // namespace braid::write
