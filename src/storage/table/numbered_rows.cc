// SPDX-License-Identifier: Apache-2.0
#include "storage/table/numbered_rows.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "base/budget/budget.h"
#include "base/util/assert.h"
#include "base/util/hash.h"
#include "storage/table/large_values.h"
#include "storage/table/written_rows.h"

namespace braid::table {
namespace {

// Unused buckets take no memory, and a table is flushed before their chains get long.
constexpr std::uint32_t kAddedIdBuckets = 1U << 17U;

std::uint32_t added_id_bucket(std::string_view id) {
  return static_cast<std::uint32_t>(base::xxh3_128(id).low % kAddedIdBuckets);
}

}  // namespace

struct NumberedRows::WholeRow {
  env::Mutex mutex;
  std::optional<RowImage> row BRAID_GUARDED_BY(mutex);
  env::CacheCharge charge BRAID_GUARDED_BY(mutex);
};

Result<const RowImage*> NumberedRows::whole_delta(RowNumber row) const {
  const RowImage* const stored = delta(row);
  if (stored == nullptr || deltas_[row]->whole == nullptr) return stored;
  WholeRow& whole = *deltas_[row]->whole;
  const env::Lock lock(whole.mutex);
  if (!whole.row) {
    RowImage loaded = *stored;
    BRAID_TRY(load_values(loaded));
    std::size_t bytes = 0;
    for (const Value& value : loaded.values) bytes += base::memory_of(value);
    whole.charge.resize(bytes);
    return &whole.row.emplace(std::move(loaded));
  }
  return &*whole.row;
}

NumberedRows::NumberedRows(std::shared_ptr<const FragmentRows> base)
    : base_(std::move(base)),
      base_live_(base_, &base_->live()),
      live_words_(base_live_->words()),
      flipped_(base_->end() / 32),
      deltas_(std::size_t{base_->end()} * 2),
      buckets_(kAddedIdBuckets / 8),
      end_(base_->end()),
      count_(base_->live_count()) {}

Result<NumberedRows::Pointer> NumberedRows::of(const Image& image, TableId table,
                                               std::shared_ptr<const FragmentRows> base,
                                               const MayGoOn& may_go_on) {
  return after(std::make_shared<const NumberedRows>(std::move(base)), {}, image, table, may_go_on);
}

Result<NumberedRows::Pointer> NumberedRows::after(const Pointer& earlier, Position shared,
                                                  const Image& image, TableId table,
                                                  const MayGoOn& may_go_on) {
  BRAID_ASSERT(earlier->written_at_ <= shared);
  BRAID_ASSIGN(auto written, rows_written_after(image, table, shared, may_go_on));
  if (written.empty()) return earlier;
  if (written.size() >= kNoRow - earlier->end_) {
    return Error(ErrorCode::resource_limit, "a table has more rows than can be numbered")
        .with("resource", "table_rows")
        .with("limit", kNoRow - 1);
  }
  auto rows = std::make_shared<NumberedRows>(*earlier);
  std::size_t applied = 0;
  const env::ReadAhead ahead([&] {
    env::ReadAhead::Reads reads;
    for (const WrittenRow& row : std::span(written).subspan(applied)) {
      reads.emplace_back([base = earlier->base_.get(), id = row.id] {
        if (const RowNumber stored = base->newest(id); stored != kNoRow) base->stamp(stored);
        return base->damage();
      });
    }
    return reads;
  });
  for (WrittenRow& row : written) {  // T20: by first write
    if (++applied % kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    BRAID_TRY(rows->apply(image, table, std::move(row)));
  }
  BRAID_TRY(rows->base_->damage());
  return Pointer(std::move(rows));
}

Status NumberedRows::apply(const Image& image, TableId table, WrittenRow written) {
  written_at_ = std::max(written_at_, written.stamp);
  const RowNumber stored = base_->newest(written.id);
  const bool is_stale = stored != kNoRow && base_->stamp(stored) > written.stamp;  // T11
  const bool is_in_base = stored != kNoRow && base_->is_live(stored);
  if (is_stale && is_in_base) return Unit{};
  auto delta = std::make_shared<Delta>();
  RowNumber row = is_in_base ? stored : find_added(written.id);
  if (row == kNoRow) {
    row = end_;
    const std::uint32_t bucket = added_id_bucket(written.id);
    delta->next_in_bucket = buckets_[bucket];
    buckets_.set(bucket, row + 1);
  } else if (const Delta* const replaced = deltas_[row].get()) {
    delta->next_in_bucket = replaced->next_in_bucket;
    memory_bytes_ -= replaced->charge.bytes();
  }
  std::size_t bytes = 2 * sizeof(Delta);
  delta->is_live = written.place && !is_stale;
  if (delta->is_live) {
    BRAID_ASSIGN(StoredRow read,
                 image.read(table, {written.stamp, *written.place}, Reading::kReferences));
    delta->row = std::move(read.row);
    delta->stamp = read.stamp;
    if (has_references(delta->row)) delta->whole = std::make_shared<WholeRow>();
    bytes += delta->row.id.size() + delta->row.src.size() + delta->row.dst.size();
    for (const Value& value : delta->row.values) bytes += base::memory_of(value);
  } else {
    delta->row.id = std::move(written.id);
  }
  delta->charge.resize(bytes);
  memory_bytes_ += bytes;
  put(row, std::move(delta));
  return Unit{};
}

void NumberedRows::put(RowNumber row, std::shared_ptr<const Delta> delta) {
  BRAID_ASSERT(row <= end_);
  if (row == end_) {
    ++end_;
    ++count_;
  }
  if (delta->is_live != is_live(row)) {
    flipped_.set(row / 64, flipped_[row / 64] ^ (std::uint64_t{1} << (row % 64)));
    count_ = delta->is_live ? count_ + 1 : count_ - 1;
  }
  deltas_.set(row, std::move(delta));
}

void NumberedRows::edit(RowNumber row, RowImage image, bool is_live) {
  const RowNumber next = deltas_[row] == nullptr ? 0 : deltas_[row]->next_in_bucket;
  auto whole = has_references(image) ? std::make_shared<WholeRow>() : nullptr;
  put(row, std::make_shared<const Delta>(
               Delta{std::move(image), is_live, next, {}, {}, std::move(whole)}));
}

NumberedRows::Pointer NumberedRows::restricted(std::shared_ptr<const FragmentRows> base,
                                               RowBits visible) {
  auto rows = std::make_shared<NumberedRows>(std::move(base));
  for (RowNumber word = 0; word < rows->live_words_.size(); ++word) {
    for (std::uint64_t dead = ~rows->live_words_[word]; dead != 0; dead &= dead - 1)
      visible.clear(64 * word + static_cast<RowNumber>(std::countr_zero(dead)));
  }
  const env::CacheCharge charge(env::small_block_bytes(visible.words().size_bytes()));
  const auto kept =
      std::make_shared<const std::pair<RowBits, env::CacheCharge>>(std::move(visible), charge);
  rows->base_live_ = {kept, &kept->first};
  rows->live_words_ = rows->base_live_->words();
  rows->count_ = rows->end_;
  for (const std::uint64_t word : rows->live_words_)
    rows->count_ -= static_cast<std::uint64_t>(std::popcount(~word));
  rows->has_hidden_rows_ = rows->count_ != rows->base_->live_count();
  return rows;
}

NumberedRows::Pointer NumberedRows::restricted_after(const NumberedRows& all,
                                                     std::span<const RowNumber> changed,
                                                     const std::vector<bool>& visible) const {
  auto rows = std::make_shared<NumberedRows>(*this);
  for (std::size_t i = 0; i < changed.size(); ++i) {
    std::shared_ptr<const Delta> delta = all.deltas_[changed[i]];
    if (delta->is_live && !visible[i]) {
      delta = std::make_shared<const Delta>(Delta{{delta->row.id, {}, {}, {}},
                                                  false,
                                                  delta->next_in_bucket,
                                                  env::CacheCharge(2 * sizeof(Delta))});
    }
    rows->put(changed[i], std::move(delta));
  }
  rows->buckets_ = all.buckets_;
  rows->written_at_ = all.written_at_;
  rows->has_hidden_rows_ = rows->count_ != all.count_;
  return rows;
}

std::string_view NumberedRows::id(RowNumber row) const {
  return row < base_->end() ? base_->id(row) : deltas_[row]->row.id;
}

Status NumberedRows::load(RowNumber row, std::optional<std::size_t> property,
                          std::string_view name) const {
  if (row >= base_->end() || deltas_[row] != nullptr) return Unit{};
  const RowBlock& block = base_->block_of(row);
  return block.source->load({block.batch, row - block.first}, property, name);
}

RowNumber NumberedRows::find_added(std::string_view id) const {
  for (RowNumber entry = buckets_.empty() ? 0 : buckets_[added_id_bucket(id)]; entry != 0;) {
    const Delta& delta = *deltas_[entry - 1];
    if (delta.row.id == id) return entry - 1;
    entry = delta.next_in_bucket;
  }
  return kNoRow;
}

RowNumber NumberedRows::find(std::string_view id) const {
  RowNumber row = find_added(id);
  if (row == kNoRow) row = base_->newest(id);
  return row != kNoRow && is_live(row) ? row : kNoRow;
}

bool NumberedRows::keeps_numbers_of(const NumberedRows& earlier) const {
  return std::ranges::all_of(changed_since(earlier), [&](RowNumber row) {
    const Delta* const before = earlier.deltas_[row].get();
    return before == nullptr || (deltas_[row] != nullptr && deltas_[row]->row.id == before->row.id);
  });
}

}  // namespace braid::table
