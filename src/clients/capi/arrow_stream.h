// SPDX-License-Identifier: Apache-2.0
// Exports a table through the Arrow C stream interface. Arrays of scalars are not copied.
// Layer: capi. Threads: any; one at a time for each stream.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "base/columns/arrow/c_data.h"
#include "clients/capi/table.h"

#define ARROW_C_DATA_INTERFACE  // c_data.h has defined its structures
#include "braid/braid_c.h"

namespace braid::capi {

/// The column's type as `.pg` writes it. If Arrow holds only the text of its values, it is "Time"
/// if they contain a time of day with an offset, and otherwise "Json".
std::string plain_type_name(const Table& table, std::size_t column);

/// A string as it is, a temporal value as ISO 8601, and anything else as JSON.
std::string text_of(const Value& value);

/// The stream shares the table. Requires: the columns exist.
void export_stream(std::shared_ptr<const Table> table, std::vector<std::size_t> columns,
                   ArrowArrayStream& out);

}  // namespace braid::capi
