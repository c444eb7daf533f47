// SPDX-License-Identifier: Apache-2.0
// Reads some rows of a table at a bounded cost. Image::scan() first lists all unflushed rows.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>

#include "storage/table/image.h"

namespace braid::merge {

/// Visits at most `rows_max` rows, each once. Returns true if the table has no others.
Result<bool> visit_sample(const table::Image& image, TableId table, std::uint64_t rows_max,
                          const std::function<Status(const table::RowImage&)>& visit);

}  // namespace braid::merge
