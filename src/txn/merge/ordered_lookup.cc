// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/ordered_lookup.h"

#include <utility>

#include "base/env/cap.h"
#include "base/util/assert.h"
#include "storage/table/large_values.h"

namespace braid::merge {

Status OrderedLookup::seek(const std::string& id) {
  // Starting the join lists all unflushed rows, which a few lookups do not repay.
  constexpr env::Cap kPointLookupsMax{64, 2, env::Beyond::kSpills};
  if (stored_type_ == nullptr) return Unit{};
  id_ = id;
  if (++lookups_ <= kPointLookupsMax()) {
    BRAID_ASSIGN(found_, image_.find(type_.id, id));
    return Unit{};
  }
  if (!cursor_) {
    BRAID_ASSERT(!image_.is_restricted());
    BRAID_ASSIGN(table::TableParts parts, table::TableParts::of(image_.uncached(), type_.id));
    parts_ = std::make_unique<table::TableParts>(std::move(parts));
    cursor_.emplace(image_, *parts_);
  }
  BRAID_TRY(cursor_->seek(id));
  if (cursor_->valid() && cursor_->id() == id) {
    found_ = cursor_->pointer();
  } else {
    found_.reset();
  }
  return Unit{};
}

Result<MaybeRow> OrderedLookup::row() const {
  if (!found_) return MaybeRow();
  BRAID_ASSIGN(table::StoredRow stored, is_brief_ ? table::brief_row(image_, type_.id, *found_)
                                                  : image_.read(type_.id, *found_));
  if (stored.row.id != id_) {
    return Error(ErrorCode::corrupt, "the state names a row that the log does not hold")
        .with("id", id_)
        .with("position", found_->stamp.value);
  }
  if (stored_type_ == &type_) return MaybeRow(std::move(stored.row));
  return MaybeRow(table::convert_row(std::move(stored.row), *stored_type_, type_));
}

}  // namespace braid::merge
