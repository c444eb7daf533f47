// SPDX-License-Identifier: Apache-2.0
// Reads Arrow IPC files (Feather version 2) and streams (docs/inputs/arrow.md).
// Layer: input.
// Threads: as for TableSource.
#pragma once

#include <memory>

#include "base/columns/arrow/buffer.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// Maps the input's file. A stream without a file is read message by message. Errors:
/// `parse_error`, `unsupported`, `resource_limit`.
Result<std::unique_ptr<TableSource>> open_arrow(env::Env& env, const Input& input);
/// Reads `bytes` in place of the input's own.
Result<std::unique_ptr<TableSource>> open_arrow_buffer(columnar::arrow::Buffer bytes,
                                                       const Input& input);

}  // namespace braid::tabular
