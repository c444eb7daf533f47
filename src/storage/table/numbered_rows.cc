// SPDX-License-Identifier: Apache-2.0
#include "storage/table/numbered_rows.h"

#include <algorithm>
#include <utility>

#include "base/util/assert.h"

namespace braid::table {

Result<std::shared_ptr<const NumberedRows>> NumberedRows::of(
    const Image& image, TableId table, std::shared_ptr<const FragmentRows> base,
    const MayGoOn& may_go_on) {
  auto rows = std::make_shared<NumberedRows>(Token{});
  rows->base_ = std::move(base);
  BRAID_TRY(rows->collect(image, table, may_go_on));
  if (rows->deltas_.size() >= kNoRow - rows->base_->end()) {
    return Error(ErrorCode::resource_limit, "a table has more rows than can be numbered")
        .with("resource", "table_rows")
        .with("limit", kNoRow - 1);
  }
  rows->number();
  return std::shared_ptr<const NumberedRows>(std::move(rows));
}

Status NumberedRows::collect(const Image& image, TableId table, const MayGoOn& may_go_on) {
  std::size_t looked_at = 0;
  return image.delta_rows(
      table, [&](std::string_view id, Position stamp, const RowPlace* place) -> Status {
        if (looked_at++ % kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
        const RowNumber older = base_->newest(id);
        if (older != kNoRow && base_->stamp(older) > stamp) return Unit{};  // T11
        Delta delta;
        if (place == nullptr) {
          if (older == kNoRow || !base_->is_live(older)) return Unit{};
          delta.row.id = id;
        } else {
          BRAID_ASSIGN(StoredRow stored, image.read(table, {stamp, *place}));
          delta.row = std::move(stored.row);
          delta.is_live = true;
        }
        deltas_.push_back(std::move(delta));
        return Unit{};
      });
}

// T20. Numbers behind those of the base belong to the deltas in their order, also to those that
// change a row of the base and so never use theirs.
void NumberedRows::number() {
  const RowNumber base_end = base_->end();
  end_ = base_end + static_cast<RowNumber>(deltas_.size());
  count_ = base_->live_count();
  live_ = RowBits(end_);
  is_plain_ = deltas_.empty() && count_ == base_end;
  if (!is_plain_ && count_ != base_end) {
    for (RowNumber row = 0; row < base_end; ++row) {
      if (!base_->is_live(row)) live_.clear(row);
    }
  }
  for (std::uint32_t i = 0; i < deltas_.size(); ++i) {
    Delta& delta = deltas_[i];
    const RowNumber older = base_->newest(delta.row.id);
    const bool replaces = older != kNoRow && base_->is_live(older);
    delta.number = replaces ? older : base_end + i;
    if (replaces) {
      live_.clear(base_end + i);
      if (delta.is_live) {
        changed_.emplace(older, i);
        changed_blocks_.insert(base_->block_of(older).first);
      } else {
        live_.clear(older);
        --count_;
      }
    } else if (delta.is_live) {
      ++count_;
    } else {
      live_.clear(base_end + i);
    }
  }
}

std::shared_ptr<const NumberedRows> NumberedRows::restricted(
    const RowBits& visible_in_base, const std::vector<bool>& visible_deltas) const {
  auto rows = std::make_shared<NumberedRows>(*this);
  const auto hide = [&](RowNumber row) {
    rows->live_.clear(row);
    --rows->count_;
    rows->is_plain_ = false;
    rows->has_hidden_rows_ = true;
  };
  for (RowNumber row = 0; row < base_->end(); ++row) {
    if (!visible_in_base[row] && live_[row] && delta(row) == nullptr) hide(row);
  }
  for (std::size_t i = 0; i < deltas_.size(); ++i) {
    if (!deltas_[i].is_live || visible_deltas[i]) continue;
    const RowNumber row = deltas_[i].number;
    hide(row);
    rows->changed_.erase(row);
    rows->deltas_[i] = {{deltas_[i].row.id, {}, {}, {}}, row, false};
  }
  return rows;
}

const RowImage* NumberedRows::delta(RowNumber row) const {
  if (row >= base_->end()) return &deltas_[row - base_->end()].row;
  if (changed_.empty()) return nullptr;
  const auto found = changed_.find(row);
  return found == changed_.end() ? nullptr : &deltas_[found->second].row;
}

std::string_view NumberedRows::id(RowNumber row) const {
  return row < base_->end() ? base_->id(row) : deltas_[row - base_->end()].row.id;
}

RowNumber NumberedRows::find(std::string_view id) const {
  const auto delta =
      std::lower_bound(deltas_.begin(), deltas_.end(), id,
                       [](const Delta& at, std::string_view text) { return at.row.id < text; });
  if (delta != deltas_.end() && delta->row.id == id) return delta->is_live ? delta->number : kNoRow;
  const RowNumber row = base_->newest(id);
  return row != kNoRow && live_[row] ? row : kNoRow;
}

}  // namespace braid::table
