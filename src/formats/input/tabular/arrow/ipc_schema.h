// SPDX-License-Identifier: Apache-2.0
// Reads the schema of Arrow IPC data.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <string_view>
#include <vector>

#include "braid/result.h"
#include "formats/input/tabular/arrow/array_view.h"

namespace braid::columnar::arrow::wire {
struct Schema;
}  // namespace braid::columnar::arrow::wire

namespace braid::tabular::arrow {

/// Each field has the children and the width that its kind needs. Requires: `schema` is null or
/// belongs to a verified flatbuffer.
Result<std::vector<Field>> read_schema(const columnar::arrow::wire::Schema* schema);
/// The same for an encoded message, such as the one in the metadata of a Parquet file.
Result<std::vector<Field>> read_schema_message(std::string_view bytes);

}  // namespace braid::tabular::arrow
