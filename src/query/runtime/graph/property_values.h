// SPDX-License-Identifier: Apache-2.0
// Which datums a property can hold, and how they are stored.
// Layer: runtime. Threads: pure functions.
#pragma once

#include <string_view>

#include "braid/value.h"
#include "query/runtime/graph/element.h"
#include "storage/schema/types.h"

namespace braid::runtime {

/// The value to store in the named property of a typed row. `type_error` {field, expected}.
Result<Value> to_stored(const Datum& value, const schema::RecordType& type, std::string_view name);

/// Whether the value certainly fits the type and is read back unchanged. A quick test.
bool is_stored_as_is(const Datum& value, const columnar::PropertyType& declared);

/// `type_error` for a node, edge or path, also inside a list or map.
Status check_schemaless_value(const Datum& value, std::string_view name);

}  // namespace braid::runtime
