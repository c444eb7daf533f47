// SPDX-License-Identifier: Apache-2.0
// A consumer of the Arrow C data interface, with which tests read back what is exported.
//
// Invariants
//   A14  What is imported is released once, when the last array over it is gone, also if the
//        import fails.
// Threads: imported arrays may be used and released in any thread.
#pragma once

#include "base/columns/arrow/c_data.h"
#include "braid/result.h"

namespace braid::columnar::arrow {

/// Copies what `in` says and releases it. `unsupported` for types that Braid has no column of,
/// `corrupt` for formats that mean nothing. Requires: not yet released.
Result<Field> import_field(ArrowSchema& in);
Result<Schema> import_schema(ArrowSchema& in);
/// Takes `in` over (it is marked as released), whatever comes of it. `corrupt` if numbers of rows,
/// buffers or children make no sense; the interface does not tell sizes of buffers, so these are
/// believed. Requires: not yet released; exported with a schema of `type`.
Result<ArrayPointer> import_array(ArrowArray& in, const DataType& type);
/// The same of a struct array with a child for each field.
Result<RecordBatch> import_batch(ArrowArray& in, SchemaPointer schema);

}  // namespace braid::columnar::arrow
