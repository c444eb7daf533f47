// SPDX-License-Identifier: Apache-2.0
#include "storage/table/id_set.h"

#include <algorithm>
#include <utility>

#include "base/columns/packed/text_page.h"
#include "base/util/hash.h"

namespace braid::table {

IdSet::Key IdSet::key_of(std::string_view id) const {
  using columnar::packed::kHashedKey;
  if (!id.empty() && id.front() <= '9') {
    const std::uint64_t number = columnar::packed::text_key(id);
    if (number < kHashedKey) return {number / 64, std::uint64_t{1} << (number % 64)};
  }
  const base::Hash128 hash = base::xxh3_128(id, seed_);
  return {hash.low | kHashedKey, std::max<std::uint64_t>(hash.high, 1)};
}

std::size_t IdSet::first_slot(Key key) const {
  return ((columnar::packed::mix_bits(key.name ^ seed_) >> 32U) * slots_.size()) >> 32U;
}

std::size_t IdSet::find(Key key) const {
  const bool is_decimal = key.name < columnar::packed::kHashedKey;
  for (std::size_t at = first_slot(key);; at = at + 1 == slots_.size() ? 0 : at + 1) {
    const Key& slot = slots_[at];
    if (slot.bits == 0 || (slot.name == key.name && (is_decimal || slot.bits == key.bits)))
      return at;
  }
}

bool IdSet::add(Key key, std::uint64_t& bytes_left) {
  const bool has_space = used_ < slots_.size() / 4 * 3 || grow(bytes_left);
  if (slots_.empty()) return false;
  Key& slot = slots_[find(key)];
  if (slot.bits == 0) {
    if (!has_space) return false;
    ++used_;
  }
  slot = {key.name, slot.bits | key.bits};
  ++added_;
  return true;
}

bool IdSet::grow(std::uint64_t& bytes_left) {
  constexpr std::size_t kSampleSlots = 4096;
  std::uint64_t wanted = std::max<std::uint64_t>(2 * slots_.size(), 8);
  if (used_ >= kSampleSlots) wanted = std::max(wanted, expected_ / (added_ / used_) / 2 * 3);
  wanted = std::min<std::uint64_t>({wanted, bytes_left / sizeof(Key), UINT32_MAX});
  if (wanted < slots_.size() + slots_.size() / 4 + 4) return false;
  bytes_left -= (wanted - slots_.size()) * sizeof(Key);
  for (const Key key : std::exchange(slots_, std::vector<Key>(wanted))) {
    if (key.bits != 0) slots_[find(key)] = key;
  }
  return true;
}

}  // namespace braid::table
