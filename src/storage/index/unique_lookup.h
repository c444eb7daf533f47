// SPDX-License-Identifier: Apache-2.0
// Lookups that give a value for every member of a `@key` or `@unique`. The structures that enforce
// the constraint find the one row directly.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "braid/result.h"
#include "storage/index/secondary.h"

namespace braid::index {

struct UniqueLookup {
  /// The position in RecordType::uniques; absent for the key.
  std::optional<std::uint32_t> constraint;
  /// The encoded tuple, or the row id.
  std::string key;
};

/// Absent if the lookup is of another kind. Requires: choose_index() accepts the lookup.
std::optional<UniqueLookup> as_unique_lookup(const schema::RecordType& type, const Lookup& lookup);

Result<std::optional<Match>> find_unique(const table::Image& image, TableId table,
                                         const UniqueLookup& lookup);

}  // namespace braid::index
