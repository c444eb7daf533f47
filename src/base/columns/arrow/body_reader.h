// SPDX-License-Identifier: Apache-2.0
// Arrays out of the body of a message. Internal to columnar/arrow.
// Layer: columnar.
// Threads: a reader belongs to one thread.
#pragma once

#include <cstddef>
#include <span>

#include "base/columns/arrow/ipc_frame.h"
#include "base/columns/arrow/record_batch.h"
#include "braid/result.h"

namespace braid::columnar::arrow {

/// The columns `columns` of a record batch message. `corrupt` if it is none.
Result<RecordBatch> read_batch(const MessageView& message, const SchemaPointer& schema,
                               std::span<const std::size_t> columns);

}  // namespace braid::columnar::arrow
