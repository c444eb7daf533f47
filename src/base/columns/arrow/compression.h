// SPDX-License-Identifier: Apache-2.0
// Compressed buffers of Arrow IPC: the size before compression as i64, then the frame; -1 instead
// of the size says that the bytes follow as they are. An empty buffer has nothing of this.
//
// Invariants
//   A6  Decompressing takes memory for at most the size that the caller allows and that a frame of
//       so many bytes can hold, and looks at nothing before the size has been compared.
// Layer: columnar.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/columns/arrow/buffer.h"
#include "braid/result.h"

namespace braid::columnar::arrow {

enum class Compression : std::uint8_t { lz4_frame, zstd };

/// What decompress() needs of memory, as `stored` says: 0 if it is raw or says nothing sensible.
std::uint64_t decompressed_size(const Buffer& stored);

/// `corrupt` unless `stored` holds 1 to `size_max` bytes. Raw bytes stay where they are. Requires:
/// not empty.
Result<Buffer> decompress(Compression codec, const Buffer& stored, std::size_t size_max);

}  // namespace braid::columnar::arrow
