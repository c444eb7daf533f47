// SPDX-License-Identifier: Apache-2.0
// Reads CSV as a TableSource. The source cuts the text between rows; its chunks split the fields.
// Layer: input.
// Threads: see table_source.h.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "formats/input/tabular/csv/series.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular::csv {

inline constexpr std::size_t kChunkBytes = std::size_t{256} << 10U;

/// Rows that are not UTF-8 have a fault. `series` describes the load's other files, and is updated.
/// `warnings` outlives the source, and grows in TableSource::next().
Result<std::unique_ptr<TableSource>> open_csv(Input input, std::vector<Series>& series,
                                              load::Warnings& warnings,
                                              std::size_t chunk_bytes = kChunkBytes);

}  // namespace braid::tabular::csv
