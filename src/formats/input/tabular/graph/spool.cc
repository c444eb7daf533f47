// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/graph/spool.h"

namespace braid::tabular::graph {

Status Spool::append(std::string_view bytes) {
  constexpr std::size_t kTailBytesMax = std::size_t{1} << 20U;
  tail_ += bytes;
  if (tail_.size() <= kTailBytesMax) return Unit{};
  if (!file_) {
    BRAID_ASSIGN(file_, env::FileHandle::temporary());
  }
  BRAID_TRY(file_->write_at(written_bytes_, tail_));
  written_bytes_ += tail_.size();
  tail_.clear();
  return Unit{};
}

Result<std::string> Spool::read_at(std::uint64_t offset, std::size_t size_bytes) const {
  if (offset >= written_bytes_) return tail_.substr(offset - written_bytes_, size_bytes);
  BRAID_ASSIGN(std::string bytes, file_->read_at(offset, size_bytes));
  bytes.append(tail_, 0, size_bytes - bytes.size());
  return bytes;
}

}  // namespace braid::tabular::graph
