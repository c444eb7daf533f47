// SPDX-License-Identifier: Apache-2.0
#include "storage/table/spill_map.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/util/coding.h"

namespace braid::table {
namespace {

// The file doubles when one bucket is full, by which time the average bucket is about half full.
constexpr std::size_t kSpillBucketSlots = 64;

}  // namespace

base::Hash128 SpillMap::hash_of(const Key& key) const {
  base::Hash128 hash = base::xxh3_128(key.text, seed_);
  hash.low += key.table.value * 0x9E3779B97F4A7C15ULL;
  hash.high += key.space * 0x9E3779B97F4A7C15ULL;
  hash.low += hash.high;
  hash.high += hash.low;
  if (hash.is_zero()) hash.low = 1;
  return hash;
}

std::size_t SpillMap::probe(std::span<const Slot> slots, const base::Hash128& hash) {
  std::size_t at = ((hash.high >> 32U) * slots.size()) >> 32U;
  for (std::size_t left = slots.size(); left > 0; --left) {
    if (slots[at].hash == hash || slots[at].hash.is_zero()) return at;
    if (++at == slots.size()) at = 0;
  }
  return slots.size();
}

bool SpillMap::grow_in_memory() {
  // The table that it replaces is a quarter as large. The rest of the memory is for texts.
  std::uint64_t wanted = std::min<std::uint64_t>(bytes_max_ / 3 * 2 / sizeof(Slot), UINT32_MAX);
  if (wanted <= slots_.size() || wanted < kSpillBucketSlots) return false;
  while (wanted / 4 > std::max(slots_.size(), kSpillBucketSlots)) wanted /= 4;
  for (const Slot& slot : std::exchange(slots_, std::vector<Slot>(wanted))) {
    if (!slot.hash.is_zero()) slots_[probe(slots_, slot.hash)] = slot;
  }
  return true;
}

Result<std::uint64_t> SpillMap::get(const Key& key) const {
  const base::Hash128 hash = hash_of(key);
  if (const std::size_t at = probe(slots_, hash); at < slots_.size() && slots_[at].hash == hash)
    return slots_[at].value;
  if (!bucket_file_) return std::uint64_t{0};
  BRAID_ASSIGN(const auto bucket,
               read_slots(hash.low % buckets_ * kSpillBucketSlots, kSpillBucketSlots));
  const std::size_t at = probe(bucket, hash);
  return at < bucket.size() ? bucket[at].value : 0;
}

Result<bool> SpillMap::contains(const Key& key) const {
  BRAID_ASSIGN(const std::uint64_t value, get(key));
  return value != 0;
}

Status SpillMap::set(const Key& key, std::uint64_t value) {
  const Slot slot{hash_of(key), value};
  const bool has_space = used_ < slots_.size() / 4 * 3 || grow_in_memory();
  const std::size_t at = probe(slots_, slot.hash);
  if (at == slots_.size() || slots_[at].hash != slot.hash) {
    if (!has_space) return set_in_file(slot);
    ++used_;
  }
  slots_[at] = slot;
  return Unit{};
}

Result<std::vector<SpillMap::Slot>> SpillMap::read_slots(std::uint64_t first,
                                                         std::size_t count) const {
  BRAID_ASSIGN(const std::string bytes,
               bucket_file_->read_at(first * sizeof(Slot), count * sizeof(Slot)));
  std::vector<Slot> slots(count);  // those beyond the end of the file are free
  std::memcpy(static_cast<void*>(slots.data()), bytes.data(), bytes.size());
  return slots;
}

Status SpillMap::write_slots(std::uint64_t first, std::span<const Slot> slots) {
  return bucket_file_->write_at(first * sizeof(Slot),
                                {reinterpret_cast<const char*>(slots.data()), slots.size_bytes()});
}

Status SpillMap::set_in_file(const Slot& slot) {
  if (!bucket_file_) {
    BRAID_ASSIGN(bucket_file_, env::FileHandle::temporary());
  }
  for (;;) {
    const std::uint64_t first = slot.hash.low % buckets_ * kSpillBucketSlots;
    BRAID_ASSIGN(const auto bucket, read_slots(first, kSpillBucketSlots));
    const std::size_t at = probe(bucket, slot.hash);
    if (at < bucket.size()) return write_slots(first + at, {&slot, 1});
    BRAID_TRY(double_buckets());
  }
}

// Bucket i is split into the buckets i and i + buckets_.
Status SpillMap::double_buckets() {
  constexpr std::uint64_t kBucketsPerRead = 64;
  const std::uint64_t end = buckets_ * kSpillBucketSlots;
  const std::size_t count = std::min(buckets_, kBucketsPerRead) * kSpillBucketSlots;
  for (std::uint64_t first = 0; first < end; first += count) {
    BRAID_ASSIGN(const auto old, read_slots(first, count));
    std::vector<Slot> lower(count);
    std::vector<Slot> upper(count);
    for (std::size_t i = 0; i < count; ++i) {
      if (old[i].hash.is_zero()) continue;
      const auto bucket = std::span((old[i].hash.low & buckets_) == 0 ? lower : upper)
                              .subspan(i - i % kSpillBucketSlots, kSpillBucketSlots);
      bucket[probe(bucket, old[i].hash)] = old[i];
    }
    BRAID_TRY(write_slots(first, lower));
    BRAID_TRY(write_slots(end + first, upper));
  }
  buckets_ *= 2;
  return Unit{};
}

Status SpillMap::set_text(const Key& key, std::string_view text) {
  std::string size;
  base::put_big_endian(size, static_cast<std::uint32_t>(text.size()));
  BRAID_TRY(texts_.append(size));
  BRAID_TRY(set(key, texts_.size()));
  return texts_.append(text);
}

Result<std::optional<std::string>> SpillMap::get_text(const Key& key) const {
  BRAID_ASSIGN(const std::uint64_t offset, get(key));
  if (offset == 0) return std::optional<std::string>();
  BRAID_ASSIGN(const std::string size,
               texts_.read_at(offset - sizeof(std::uint32_t), sizeof(std::uint32_t)));
  BRAID_ASSIGN(std::string text, texts_.read_at(offset, base::big_endian_u32(size)));
  return std::optional(std::move(text));
}

}  // namespace braid::table
