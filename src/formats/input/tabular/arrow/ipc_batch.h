// SPDX-License-Identifier: Apache-2.0
// Finds and decompresses the buffers of a record batch of Arrow IPC.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <cstring>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "base/columns/arrow/buffer.h"
#include "braid/result.h"
#include "formats/input/tabular/arrow/array_view.h"

namespace braid::columnar::arrow::wire {
struct RecordBatch;
}  // namespace braid::columnar::arrow::wire

namespace braid::tabular::arrow {

using Dictionaries = std::map<std::int64_t, std::shared_ptr<const Dictionary>>;

struct EncodedBatch {
  /// Null, or part of a verified flatbuffer.
  const columnar::arrow::wire::RecordBatch* header = nullptr;
  columnar::arrow::Buffer body = {};
};

/// The result points into the body. Errors: `parse_error`; `resource_limit` if the needed buffers
/// take more than `memory_bytes` when decompressed.
Result<std::shared_ptr<const Batch>> read_batch(const EncodedBatch& encoded,
                                                std::span<const Field> fields,
                                                const std::vector<bool>& is_needed,
                                                const Dictionaries& dictionaries,
                                                std::uint64_t memory_bytes);

/// Copies an element of a flatbuffer vector, whose alignment the verifier does not check. Returns
/// false if there is no such element.
template <class T, class Vector>
bool copy_element(const Vector* vector, std::size_t index, T& out) {
  if (vector == nullptr || index >= vector->size()) return false;
  std::memcpy(static_cast<void*>(&out), vector->Data() + (index * sizeof(T)), sizeof(T));
  return true;
}

}  // namespace braid::tabular::arrow
