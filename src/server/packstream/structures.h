// SPDX-License-Identifier: Apache-2.0
// The meaning of the structures that a peer sends. Layer: packstream. Threads: pure functions.
#pragma once

#include "server/packstream/markers.h"

namespace braid::packstream {

/// `parse_error` for a tag that the dialect lacks, or fields of the wrong number or type;
/// `type_error` for a component out of range, or a graph element; the errors of `hold_values`,
/// which is told the number of values in a list before the list is allocated.
Result<Value> structure_value(Structure tag, const Value::List& fields, Dialect dialect,
                              const std::function<Status(std::uint64_t count)>& hold_values);

}  // namespace braid::packstream
