// SPDX-License-Identifier: Apache-2.0
// How the functions of a Fragment reach its columns. Within table only.
#pragma once

#include "base/columns/packed/column.h"
#include "storage/table/fragment.h"

namespace braid::table {

template <class Use>
auto Fragment::with_column(std::size_t batch, std::size_t index, const Use& use) const {
  BRAID_ASSERT(batch < batch_count_);
  const Column* const column = open_[(batch * column_count_) + index];
  const auto open_and_use = [&]() -> decltype(use(*column)) {
    BRAID_ASSIGN(const Column* const opened, open_column(batch, index));
    return use(*opened);
  };
  auto result = column != nullptr ? use(*column) : open_and_use();
  if (!result) [[unlikely]] {
    const Status repaired = repair_after(result.error());
    result = repaired ? open_and_use() : decltype(result)(repaired.error());
    if (!result) result = note_damage(located(result.error(), batch, index));
  }
  return result;
}

}  // namespace braid::table
