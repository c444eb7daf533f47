// SPDX-License-Identifier: Apache-2.0
// A hash map from row ids and unique values to numbers, which overflows into a temporary file.
//
// A key is kept as a 128-bit hash under a secret seed, so n keys collide with a probability of
// about n^2 / 2^129. The first keys stay in memory. An access to a later one reads one bucket of
// the file. Errors: those of the file, after which the map must not be used. Layer: table. Threads:
// the const methods from any, while no other method runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/spool.h"
#include "base/util/hash.h"
#include "braid/ids.h"
#include "braid/result.h"

namespace braid::table {

class SpillMap {
 public:
  struct Key {
    TableId table;
    std::string_view text;
    /// Separates several uses of one map.
    std::uint32_t space = 0;
  };

  SpillMap(std::uint64_t seed, std::uint64_t bytes_max)
      : seed_(seed), bytes_max_(bytes_max), texts_(bytes_max / 16) {}

  /// 0 for a key that was never set.
  Result<std::uint64_t> get(const Key& key) const;
  Result<bool> contains(const Key& key) const;
  Status set(const Key& key, std::uint64_t value = 1);

  // The same for keys whose values are texts.
  Result<std::optional<std::string>> get_text(const Key& key) const;
  Status set_text(const Key& key, std::string_view text);

  std::uint64_t memory_bytes() const {
    return slots_.size() * sizeof(Slot) + texts_.buffer().size();
  }

 private:
  struct Slot {
    /// Zero if the slot is free.
    base::Hash128 hash;
    std::uint64_t value = 0;
  };

  base::Hash128 hash_of(const Key& key) const;
  /// The slot with this hash, or the free one where it belongs; `slots.size()` if there is neither.
  static std::size_t probe(std::span<const Slot> slots, const base::Hash128& hash);
  bool grow_in_memory();
  Result<std::vector<Slot>> read_slots(std::uint64_t first, std::size_t count) const;
  Status write_slots(std::uint64_t first, std::span<const Slot> slots);
  Status set_in_file(const Slot& slot);
  Status double_buckets();

  std::uint64_t seed_;
  std::uint64_t bytes_max_;
  std::vector<Slot> slots_;
  std::size_t used_ = 0;
  std::optional<env::FileHandle> bucket_file_;
  /// A power of two.
  std::uint64_t buckets_ = 1;
  /// Each text follows its size.
  env::Spool texts_;
};

}  // namespace braid::table
