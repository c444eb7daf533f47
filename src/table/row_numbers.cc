// SPDX-License-Identifier: Apache-2.0
#include "table/row_numbers.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/hash.h"

namespace braid::table {

IdTable::IdTable(std::size_t ids) : slots_(ids + ids / 2 + 2) {}

std::uint32_t IdTable::hash_of(std::string_view id) {
  return static_cast<std::uint32_t>(base::xxh3_128(id).low >> 32U);
}

void IdTable::add(std::string_view id, RowNumber row) {
  const std::uint32_t hash = hash_of(id);
  std::size_t at = place_of(hash);
  while (slots_[at].row != kNoRow) at = next(at);
  slots_[at] = {hash, row};
}

void IdTable::replace(std::string_view id, RowNumber before, RowNumber row) {
  std::size_t at = place_of(hash_of(id));
  while (slots_[at].row != before) at = next(at);
  slots_[at].row = row;
}

Result<std::string> FragmentRows::signature(const Image& image, TableId table) {
  BRAID_ASSIGN(const auto fragments, image.fragments(table));
  std::string out = std::to_string(type_of(image.schema(), table)->layout()) + '\n';
  for (const PinnedFragment& pinned : fragments) {
    out += pinned.pin->object;
    out += '\n';
    if (pinned.deletes != nullptr) out += pinned.deletes->object;
    out += '\n';
  }
  return out;
}

Result<std::shared_ptr<const FragmentRows>> FragmentRows::of(const Image& image, TableId table,
                                                             const MayGoOn& may_go_on) {
  auto rows = std::make_shared<FragmentRows>(Token{});
  BRAID_ASSIGN(rows->fragments_, image.fragments(table));
  // Apart from each other, they ascend by id as a whole, and a look-up can go by halves.
  std::sort(rows->fragments_.begin(), rows->fragments_.end(),
            [](const PinnedFragment& a, const PinnedFragment& b) {
              return a.pin->summary.first_id < b.pin->summary.first_id;
            });
  for (const PinnedFragment& pinned : rows->fragments_) {
    BRAID_TRY(may_go_on());
    BRAID_TRY(rows->add(image, pinned));
  }
  rows->live_ = RowBits(rows->end_);
  rows->counts_ = RowBits(rows->end_);
  rows->live_count_ = rows->end_;
  BRAID_TRY(rows->drop_deleted(image));
  if (overlap_of(rows->fragments_) > 1) BRAID_TRY(rows->keep_newest(may_go_on));
  for (const RowBlock& block : rows->blocks_) {
    if (block.columns.removed == nullptr) continue;
    const auto removed = block.columns.removed->values<std::uint64_t>();
    for (std::uint32_t i = 0; i < block.rows; ++i) {
      if (removed[i] != 0) rows->remove(block.first + i);
    }
  }
  return std::shared_ptr<const FragmentRows>(std::move(rows));
}

Status FragmentRows::add(const Image& image, const PinnedFragment& pinned) {
  BRAID_ASSIGN(const auto fragment, image.open(pinned));
  if (fragment->rows() >= kNoRow - end_) {
    return Error(ErrorCode::resource_limit, "a table has more rows than can be numbered")
        .with("resource", "table_rows")
        .with("limit", kNoRow - 1);
  }
  firsts_.push_back(end_);
  for (std::size_t batch = 0; batch < fragment->batch_count(); ++batch) {
    RowBlock block;
    BRAID_ASSIGN(block.columns, fragment->columns(batch));
    block.source = fragment;
    block.batch = batch;
    block.first = end_;
    block.rows = static_cast<std::uint32_t>(block.columns.batch->length());
    block.pinned = pinned.position;
    block.ordinal = end_ - firsts_.back();
    block.fragment = static_cast<std::uint32_t>(firsts_.size() - 1);
    end_ += block.rows;
    blocks_.push_back(std::move(block));
  }
  return Unit{};
}

Status FragmentRows::drop_deleted(const Image& image) {
  for (std::size_t i = 0; i < fragments_.size(); ++i) {
    BRAID_ASSIGN(const auto deletes, image.deletes_of(fragments_[i]));
    if (deletes == nullptr) continue;
    for (const std::uint32_t ordinal : deletes->ordinals()) {
      remove(firsts_[i] + ordinal);
      counts_.clear(firsts_[i] + ordinal);
    }
  }
  return Unit{};
}

// T11: of rows with one id that of the newest stamp counts.
Status FragmentRows::keep_newest(const MayGoOn& may_go_on) {
  auto ids = std::make_shared<IdTable>(end_);
  const auto id_of = [this](RowNumber row) { return id(row); };
  for (RowNumber row = 0; row < end_; ++row) {
    if (row % kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    if (!counts_[row]) continue;
    const std::string_view text = id(row);
    const RowNumber other = ids->find(text, id_of);
    if (other == kNoRow) {
      ids->add(text, row);
    } else if (stamp(other) < stamp(row)) {
      ids->replace(text, other, row);
      remove(other);
      counts_.clear(other);
    } else {
      remove(row);
      counts_.clear(row);
    }
  }
  const env::Lock lock(mutex_);
  ids_ = std::move(ids);
  return Unit{};
}

std::shared_ptr<const IdTable> FragmentRows::make_ids() const {
  auto ids = std::make_shared<IdTable>(end_);
  for (const RowBlock& block : blocks_) {
    for (std::uint32_t i = 0; i < block.rows; ++i) {
      if (counts_[block.first + i]) ids->add(block.columns.id->bytes(i), block.first + i);
    }
  }
  return ids;
}

void FragmentRows::index_ids() const {
  {
    const env::Lock lock(mutex_);
    if (ids_ != nullptr) return;
  }
  std::shared_ptr<const IdTable> made = make_ids();
  const env::Lock lock(mutex_);
  if (ids_ == nullptr) ids_ = std::move(made);
}

const RowBlock& FragmentRows::block_of(RowNumber row) const {
  BRAID_ASSERT(row < end_);
  const auto behind =
      std::upper_bound(blocks_.begin(), blocks_.end(), row,
                       [](RowNumber at, const RowBlock& block) { return at < block.first; });
  return *std::prev(behind);
}

std::string_view FragmentRows::id(RowNumber row) const {
  const RowBlock& block = block_of(row);
  return block.columns.id->bytes(row - block.first);
}

Position FragmentRows::stamp(RowNumber row) const {
  const RowBlock& block = block_of(row);
  if (block.columns.stamp == nullptr) return block.pinned;
  return Position{block.columns.stamp->values<std::uint64_t>()[row - block.first]};
}

RowNumber FragmentRows::by_halves(std::string_view id) const {
  const auto behind = std::upper_bound(blocks_.begin(), blocks_.end(), id,
                                       [](std::string_view text, const RowBlock& block) {
                                         return text < block.columns.id->bytes(0);
                                       });
  if (behind == blocks_.begin()) return kNoRow;
  const RowBlock& block = *std::prev(behind);
  std::uint32_t low = 0;
  std::uint32_t high = block.rows;
  while (low < high) {
    const std::uint32_t middle = low + (high - low) / 2;
    if (block.columns.id->bytes(middle) < id) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  const bool is_it = low < block.rows && block.columns.id->bytes(low) == id;
  return is_it && counts_[block.first + low] ? block.first + low : kNoRow;
}

RowNumber FragmentRows::newest(std::string_view id) const {
  std::shared_ptr<const IdTable> ids;
  {
    const env::Lock lock(mutex_);
    ids = ids_;
  }
  if (ids == nullptr) return by_halves(id);
  return ids->find(id, [this](RowNumber row) { return this->id(row); });
}

}  // namespace braid::table
