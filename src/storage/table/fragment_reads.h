// SPDX-License-Identifier: Apache-2.0
// How the functions of a Fragment reach its columns. Within table only.
#pragma once

#include "base/columns/packed/column.h"
#include "storage/table/fragment.h"
#include "storage/table/fragment_references.h"

namespace braid::table {

inline bool Fragment::is_referring(std::size_t batch, std::size_t index) const {
  return references_ != nullptr && references_->is_in((batch * column_count_) + index);
}

inline std::size_t Fragment::slot_of(std::size_t batch, std::size_t index, Reading reading) const {
  const bool is_copy = reading == Reading::kValues && is_referring(batch, index);
  return ((is_copy ? batch_count_ + batch : batch) * column_count_) + index;
}

template <class Use>
auto Fragment::with_column(std::size_t batch, std::size_t index, const Use& use,
                           Reading reading) const {
  BRAID_ASSERT(batch < batch_count_);
  const Column* const column = open_[slot_of(batch, index, reading)];
  const auto open_and_use = [&]() -> decltype(use(*column)) {
    BRAID_ASSIGN(const Column* const opened, open_column(batch, index, reading));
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
