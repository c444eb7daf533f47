// SPDX-License-Identifier: Apache-2.0
// The Arrow C data interface: arrays handed to other libraries of this process without copying.
// The two structures are the interface's binary layout.
//
// A batch travels as a struct array without nulls whose children are the columns.
//
// Invariants
//   A13  What is exported stays alive until its consumer has released it, each child by itself if
//        it was moved out; releasing frees it once.
// Layer: columnar.
// Threads: exported arrays may be used and released in any thread.
#pragma once

#include <cstdint>

#include "base/columns/arrow/record_batch.h"

extern "C" {

// Names and order are the interface.
struct ArrowSchema {
  const char* format;
  const char* name;
  const char* metadata;
  std::int64_t flags;
  std::int64_t n_children;
  struct ArrowSchema** children;
  struct ArrowSchema* dictionary;
  void (*release)(struct ArrowSchema*);
  void* private_data;
};

struct ArrowArray {
  std::int64_t length;
  std::int64_t null_count;
  std::int64_t offset;
  std::int64_t n_buffers;
  std::int64_t n_children;
  const void** buffers;
  struct ArrowArray** children;
  struct ArrowArray* dictionary;
  void (*release)(struct ArrowArray*);
  void* private_data;
};
}

namespace braid::columnar::arrow {

/// The bit of ArrowSchema::flags that says that nulls may be there.
inline constexpr std::int64_t kNullable = 2;

/// Fills `out`, which the caller must release.
void export_field(const Field& field, ArrowSchema& out);
void export_schema(const Schema& schema, ArrowSchema& out);
void export_array(const ArrayPointer& array, ArrowArray& out);
void export_batch(const RecordBatch& batch, ArrowArray& out);

}  // namespace braid::columnar::arrow
