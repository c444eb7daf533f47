// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_set.h"

#include <algorithm>

#include "base/util/assert.h"

namespace braid::table {
namespace {

constexpr std::size_t kSlotsMin = 64;

}  // namespace

base::Hash128 RowSet::hash_of(TableId table, std::string_view id) const {
  base::Hash128 hash = base::xxh3_128(id, seed_ ^ (table.value * 0x9E3779B97F4A7C15ULL));
  if (hash.is_zero()) hash.low = 1;
  return hash;
}

void RowSet::reserve(std::size_t rows) {
  const std::size_t wanted = std::max(rows + rows / 2, kSlotsMin);
  if (wanted <= slots_.size()) return;
  std::vector<base::Hash128> before(wanted);
  before.swap(slots_);
  for (const base::Hash128& hash : before) {
    if (!hash.is_zero()) slots_[slot_of(hash)] = hash;
  }
}

std::size_t RowSet::slot_of(const base::Hash128& hash) const {
  std::size_t slot = first_slot(hash);
  while (!slots_[slot].is_zero() && slots_[slot] != hash) {
    if (++slot == slots_.size()) slot = 0;
  }
  return slot;
}

bool RowSet::add(const base::Hash128& hash) {
  BRAID_ASSERT(size_ < slots_.size() - slots_.size() / 4);
  base::Hash128& slot = slots_[slot_of(hash)];
  if (!slot.is_zero()) return false;
  slot = hash;
  ++size_;
  return true;
}

void RowSet::expect(TableId table, std::string_view id) const {
  if (slots_.empty()) return;
  expect(hash_of(table, id));
}

bool RowSet::contains(TableId table, std::string_view id) const {
  return contains(hash_of(table, id));
}

}  // namespace braid::table
