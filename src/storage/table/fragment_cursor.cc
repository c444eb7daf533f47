// SPDX-License-Identifier: Apache-2.0
#include "base/util/assert.h"
#include "storage/table/fragment.h"

namespace braid::table {

Status FragmentCursor::seek(std::string_view from) {
  BRAID_ASSIGN(place_, fragment_->lower_bound(from));
  BRAID_ASSIGN(ordinal_, fragment_->ordinal_of(place_));
  return enter();
}

Status FragmentCursor::next() {
  BRAID_ASSERT(valid());
  ++ordinal_;
  if (++place_.row < batch_rows_) return read_id();
  place_ = {place_.batch + 1, 0};
  return enter();
}

Status FragmentCursor::enter() {
  batch_rows_ = 0;
  if (place_.batch == fragment_->batch_count()) return Unit{};
  BRAID_ASSIGN(batch_rows_, fragment_->batch_rows(place_.batch));
  return read_id();
}

Status FragmentCursor::read_id() {
  BRAID_ASSIGN(const std::string_view text, fragment_->text(place_, IdColumn::id, id_));
  if (text.data() != id_.data()) id_ = text;
  return Unit{};
}

}  // namespace braid::table
