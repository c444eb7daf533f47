// SPDX-License-Identifier: Apache-2.0
// One JSON record of a schemaless graph as a row (docs/user/data/schemaless.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <optional>

#include "formats/input/record_parser.h"
#include "formats/input/value_context.h"

namespace braid::load {

/// Reads the record at the cursor into an empty `row`. Null properties are kept, because they
/// remove a stored property in merge mode.
std::optional<RecordFault> read_schemaless_record(const schema::Schema& schema, JsonCursor& cursor,
                                                  const ValueContext& context, LoadRow& row);

}  // namespace braid::load
