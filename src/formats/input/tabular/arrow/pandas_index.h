// SPDX-License-Identifier: Apache-2.0
// pandas saves an index of evenly spaced integers in a file's metadata instead of a column.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace braid::tabular::arrow {

struct RangeIndex {
  std::string name = {};
  std::int64_t start = 0;
  std::int64_t step = 1;
  std::uint64_t count = 0;

  std::int64_t at(std::uint64_t row) const {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(start) +
                                     (row * static_cast<std::uint64_t>(step)));
  }
};

/// `metadata` is the value of the key `pandas`. An index without a name is `__index_level_0__`, as
/// when pandas stores it; nothing is returned if it only numbers the rows from 0 or 1.
std::optional<RangeIndex> named_range_index(const std::string& metadata);

}  // namespace braid::tabular::arrow
