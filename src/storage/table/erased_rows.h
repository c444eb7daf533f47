// SPDX-License-Identifier: Apache-2.0
// Erased rows in an encoded change set. An erased row keeps its size, so the offsets that the state
// store has for the other rows stay valid. decode_change_set() skips it.
// Threads: pure functions.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/table/change_set.h"

namespace braid::table {

bool is_erased_row(std::string_view row);

struct ChangeSetLayout {
  /// As EncodedChangeSet::places, for the rows that decode_change_set() returns.
  std::vector<std::vector<RowPlace>> places;
  bool has_erased_rows = false;
  std::size_t hash_parts_offset = 0;
};
/// Requires: decode_change_set() accepts the bytes.
ChangeSetLayout layout_of(std::string_view change_set);

/// Overwrites `rows`, and replaces the hash parts by their sum `hash_delta`, so that they cannot
/// confirm a guess of a single property.
std::string erase_rows(std::string_view change_set, std::span<const RowPlace> rows,
                       const base::Hash128& hash_delta);

}  // namespace braid::table
