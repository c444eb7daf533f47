// SPDX-License-Identifier: Apache-2.0
// Conditional access to the Blob property of a row. Errors are as in braid/blob.h.
// Threads: any.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/blob.h"

namespace braid::blob {

/// The digest and size. It reads no chunks. `not_found` if the property is null.
Result<Info> stat_property(const Snapshot& snapshot, const RowName& row, std::string_view property);

struct PropertyChange {
  /// Absent: sets the property to null.
  std::optional<std::string_view> bytes = {};
  /// `precondition_failed` unless the value has one of these digests. "*" matches any but null.
  std::optional<std::vector<std::string>> if_digest = {};
};
Result<Receipt> change_property(Graph& graph, const RowName& row, std::string_view property,
                                const PropertyChange& change, const WriteOptions& options);

}  // namespace braid::blob
