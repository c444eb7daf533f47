// SPDX-License-Identifier: Apache-2.0
#include "base/columns/packed/nested_column.h"

namespace braid::columnar::packed {

Error damaged_column() {
  return {ErrorCode::corrupt, "a column of a fragment is not what was written"};
}

std::string join_nested(base::ByteWriter header, std::string_view body) {
  while ((kSizeAndSumBytes + header.size()) % arrow::kAlignment != 0) header.u8(0);
  return join_column(header.view(), body);
}

InnerColumn::~InnerColumn() { const std::unique_ptr<const Column> owned(column_.load()); }

Result<const Column*> InnerColumn::open(const Column::LoadPage& load) const {
  // One request for so many bytes takes less time than one for the header and one for a page.
  constexpr std::size_t kLoadedAtOnceBytes = 65'536;
  constexpr std::size_t kHeaderGuessBytes = 4096;
  const std::string_view bytes = bytes_.bytes();
  if (load != nullptr && !bytes.empty()) {
    BRAID_TRY(
        load(bytes.size() <= kLoadedAtOnceBytes ? bytes : bytes.substr(0, kHeaderGuessBytes)));
    BRAID_TRY(load(bytes.substr(0, Column::header_size(bytes))));
  }
  BRAID_ASSIGN(auto column, Column::open(bytes_, type_, rows_, load));
  if (column->documents() != nullptr) return damaged_column();
  const Column* known = nullptr;
  return column_.compare_exchange_strong(known, column.get()) ? column.release() : known;
}

}  // namespace braid::columnar::packed
