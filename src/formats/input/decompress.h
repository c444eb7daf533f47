// SPDX-License-Identifier: Apache-2.0
// Compressed sources: a text comes out of gzip (RFC 1952), Zstandard (RFC 8878), bzip2 or xz bytes
// as they are read, in bounded memory. Several members or frames, one behind the other, are one
// text.
//
// Invariants
//   J8  A source that ends without an error was whole: its last member or frame is complete, its
//       checksums are right, and nothing else stands behind it.
// Layer: load.
// Threads: one at a time for a source.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "braid/result.h"
#include "formats/input/jsonl_reader.h"

namespace braid::load {

enum class Compression : std::uint8_t { gzip, zstd, bzip2, xz };

/// By the end of the name: `.gz`, `.zst`.
std::optional<Compression> compression_of(std::string_view file);
/// By the first ten bytes.
std::optional<Compression> compression_by_magic(std::string_view head);

/// Errors: `parse_error` {file, byte, expected}, the byte being one of the compressed file, for
/// what is damaged, cut short or empty; `resource_limit` {file} for a frame that wants a window of
/// more than 128 MiB; those of `source`.
ByteSource decompressed(Compression compression, std::string file, ByteSource source);
/// If `source` is a result of decompressed(), `hold` is told by how much its decoder's memory
/// grows. An error of `hold` ends the reading.
void count_decoder_memory(const ByteSource& source, std::function<Status(std::uint64_t)> hold);

}  // namespace braid::load
