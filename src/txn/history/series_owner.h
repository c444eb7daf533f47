// SPDX-License-Identifier: Apache-2.0
// Finds the node that a time series belongs to.
// Threads: any.
#pragma once

#include <optional>
#include <string_view>

#include "storage/table/image.h"

namespace braid::history {

struct SeriesOwner {
  TableId table;
  std::string_view id;
};

/// Splits a node's elementId(). After a conversion it also accepts the former one, which is the id
/// alone, if exactly one converted type has that id. The node may be absent or hidden.
Result<std::optional<SeriesOwner>> series_owner(const table::Image& image, std::string_view node);

/// Whether a conversion created the table.
bool is_converted_table(const table::Image& image, TableId table);

}  // namespace braid::history
