// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_numbers.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/util/assert.h"
#include "base/util/hash.h"
#include "storage/table/statistics.h"

namespace braid::table {
namespace {

// A binary search costs about as much as adding this many rows to a hash table.
constexpr std::uint64_t kRowsPerSearch = 16;

// An id occurs once among the fragments of one record, and once among those of a fold (T15). So
// only the rows outside the largest such group have to be searched for.
struct FragmentGroups {
  /// By fragment: the position of its record, or 0 in a fold.
  std::vector<Position> groups;
  Position largest;
  std::uint64_t other_rows = 0;
};

Result<FragmentGroups> group_fragments(const Image& image, TableId table,
                                       const std::vector<PinnedFragment>& fragments) {
  std::set<const Pin*> unfolded;
  BRAID_TRY(image.for_each_step(
      table, [&](const LineageStep&, std::size_t, const LayersAt& layers) -> Status {
        for (const PinnedFragment& pinned : layers.pinned) unfolded.insert(pinned.pin.get());
        return Unit{};
      }));
  FragmentGroups out;
  std::map<Position, std::uint64_t> sizes;
  for (const PinnedFragment& pinned : fragments) {
    const Position group = unfolded.contains(pinned.pin.get()) ? pinned.position : Position{};
    out.groups.push_back(group);
    sizes[group] += pinned.pin->summary.rows;
    out.other_rows += pinned.pin->summary.rows;
    if (sizes[group] > sizes[out.largest]) out.largest = group;
  }
  out.other_rows -= sizes[out.largest];
  return out;
}

}  // namespace

template <class T>
T FragmentRows::value_of(Result<T> result) const {
  if (result) return *std::move(result);
  const env::Lock lock(damage_mutex_);
  if (!is_damaged_) damage_ = std::move(result).error();
  is_damaged_ = true;
  return {};
}

Status FragmentRows::check_ids() const {
  for (const RowBlock& block : blocks_) BRAID_TRY(block.source->check_ids(block.batch));
  return damage();
}

Result<std::uint64_t> FragmentRows::unmerged_rows(const Image& image, TableId table) {
  BRAID_ASSIGN(const auto fragments, image.fragments(table));
  if (fragments.size() < 2 || overlap_of(fragments) < 2) return std::uint64_t{0};
  BRAID_ASSIGN(const FragmentGroups grouped, group_fragments(image, table, fragments));
  return grouped.other_rows;
}

const Zone* RowBlock::zone(std::size_t property) const {
  const FragmentStatistics* const statistics = source->statistics();
  if (statistics == nullptr || !statistics->properties[property]) return nullptr;
  return &statistics->properties[property]->zones[batch];
}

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

Result<std::vector<PinnedFragment>> FragmentRows::ordered_fragments(const Image& image,
                                                                    TableId table) {
  BRAID_ASSIGN(auto fragments, image.fragments(table));
  std::sort(fragments.begin(), fragments.end(), [](const auto& a, const auto& b) {
    return std::tie(a.position, a.pin->summary.first_id, a.pin->object) <
           std::tie(b.position, b.pin->summary.first_id, b.pin->object);
  });
  return fragments;
}

Result<std::shared_ptr<const FragmentRows>> FragmentRows::of(const Image& image, TableId table,
                                                             const MayGoOn& may_go_on) {
  auto rows = std::make_shared<FragmentRows>(Token{});
  BRAID_ASSIGN(rows->fragments_, ordered_fragments(image, table));
  BRAID_ASSIGN(const auto opened, image.open_all(rows->fragments_));
  for (std::size_t i = 0; i < opened.size(); ++i) {
    BRAID_TRY(may_go_on());
    BRAID_TRY(rows->add(opened[i], rows->fragments_[i].position));
  }
  rows->live_ = RowBits(rows->end_);
  rows->counts_ = RowBits(rows->end_);
  rows->live_count_ = rows->end_;
  BRAID_TRY(rows->drop_deleted(image));
  if (overlap_of(rows->fragments_) > 1) BRAID_TRY(rows->drop_replaced(image, table, may_go_on));
  BRAID_TRY(rows->drop_removed());
  BRAID_TRY(rows->damage());
  return std::shared_ptr<const FragmentRows>(std::move(rows));
}

Status FragmentRows::add(const std::shared_ptr<const Fragment>& fragment, Position pinned) {
  if (fragment->rows() >= kNoRow - end_) {
    return Error(ErrorCode::resource_limit, "a table has more rows than can be numbered")
        .with("resource", "table_rows")
        .with("limit", kNoRow - 1);
  }
  firsts_.push_back(end_);
  for (std::size_t batch = 0; batch < fragment->batch_count(); ++batch) {
    RowBlock block;
    BRAID_ASSIGN(const std::size_t rows, fragment->batch_rows(batch));
    block.source = fragment;
    block.batch = batch;
    block.first = end_;
    block.rows = static_cast<std::uint32_t>(rows);
    block.pinned = pinned;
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

Status FragmentRows::drop_removed() {
  for (const RowBlock& block : blocks_) {
    for (std::uint32_t i = 0; block.source->has_removed() && i < block.rows; ++i) {
      BRAID_ASSIGN(const bool is_removed, block.source->is_removed({block.batch, i}));
      if (is_removed) remove(block.first + i);
    }
  }
  return Unit{};
}

Status FragmentRows::drop_replaced(const Image& image, TableId table, const MayGoOn& may_go_on) {
  BRAID_ASSIGN(const FragmentGroups grouped, group_fragments(image, table, fragments_));
  const auto& [groups, largest, other_rows] = grouped;
  // Of the pieces of one group, only one can have an id.
  const std::uint64_t searches = other_rows * (overlap_of(fragments_) - 1);
  if (searches * kRowsPerSearch + other_rows * fragments_.size() / kRowsPerSearch > end_)
    return keep_newest(may_go_on);
  for (const RowBlock& block : blocks_) {
    for (std::uint32_t i = 0; groups[block.fragment] != largest && i < block.rows; ++i) {
      if (i % kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
      const std::string_view text = id(block.first + i);
      for (std::size_t other = 0; other < groups.size() && counts_[block.first + i]; ++other) {
        if (groups[other] != groups[block.fragment])
          drop_older(block.first + i, find_in(other, text));
      }
    }
  }
  return Unit{};
}

void FragmentRows::drop_older(RowNumber row, RowNumber other) {
  if (other == kNoRow) return;
  const RowNumber older = stamp(other) < stamp(row) ? other : row;
  remove(older);
  counts_.clear(older);
}

// T11: of rows with one id that of the newest stamp counts.
Status FragmentRows::keep_newest(const MayGoOn& may_go_on) {
  auto ids = std::make_shared<IdTable>(end_);
  const auto id_of = [this](RowNumber row) { return id(row); };
  std::array<std::string_view, 32> texts;
  for (RowNumber row = 0; row < end_; ++row) {
    if (row % kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    // The slots of a group of rows are loaded together.
    for (RowNumber i = 0; row % texts.size() == 0 && i < texts.size() && i < end_ - row; ++i) {
      if (counts_[row + i]) ids->prefetch(texts.at(i) = id(row + i));
    }
    if (!counts_[row]) continue;
    const std::string_view text = texts.at(row % texts.size());
    const RowNumber other = ids->find(text, id_of);
    drop_older(row, other);
    if (other == kNoRow) {
      ids->add(text, row);
    } else if (counts_[row]) {
      ids->replace(text, other, row);
    }
  }
  ids_ = std::move(ids);
  has_ids_ = true;
  return Unit{};
}

void FragmentRows::index_ids() const {
  auto ids = std::make_shared<IdTable>(end_);
  for (const RowBlock& block : blocks_) {
    for (std::uint32_t i = 0; i < block.rows && !is_damaged_; ++i) {
      if (counts_[block.first + i])
        ids->add(value_of(block.source->text({block.batch, i}, IdColumn::id)), block.first + i);
    }
  }
  ids_ = std::move(ids);
  has_ids_ = true;
}

const RowBlock& FragmentRows::block_of(RowNumber row) const {
  BRAID_ASSERT(row < end_);
  const auto behind =
      std::upper_bound(blocks_.begin(), blocks_.end(), row,
                       [](RowNumber at, const RowBlock& block) { return at < block.first; });
  return *std::prev(behind);
}

Result<StoredRow> FragmentRows::read(RowNumber row, Reading reading) const {
  const RowBlock& block = block_of(row);
  const FragmentPlace place{block.batch, row - block.first};
  BRAID_ASSIGN(FragmentRow stored, block.source->read(place, reading, block.pinned));
  return StoredRow{stored.stamp.value_or(block.pinned), std::move(stored.row)};
}

std::string_view FragmentRows::id(RowNumber row) const {
  const RowBlock& block = block_of(row);
  return value_of(block.source->text({block.batch, row - block.first}, IdColumn::id));
}

Position FragmentRows::stamp(RowNumber row) const {
  const RowBlock& block = block_of(row);
  return value_of(block.source->stamp({block.batch, row - block.first})).value_or(block.pinned);
}

RowNumber FragmentRows::find_in(std::size_t fragment, std::string_view id) const {
  if (!fragments_[fragment].pin->may_have(id)) return kNoRow;
  const RowBlock* const blocks = &block_of(firsts_[fragment]);
  const std::optional<FragmentPlace> place = value_of(blocks->source->find(id));
  if (!place) return kNoRow;
  const RowNumber row = blocks[place->batch].first + static_cast<RowNumber>(place->row);
  return counts_[row] ? row : kNoRow;
}

RowNumber FragmentRows::newest(std::string_view id) const {
  // Exactly one thread builds the table. The others go on searching in the meantime.
  if (!has_ids_ && searches_++ == end_ / kRowsPerSearch) index_ids();
  if (has_ids_) return ids_->find(id, [this](RowNumber row) { return this->id(row); });
  RowNumber row = kNoRow;
  for (std::size_t i = 0; i < fragments_.size() && row == kNoRow; ++i) row = find_in(i, id);
  return row;
}

}  // namespace braid::table
