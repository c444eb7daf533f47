// SPDX-License-Identifier: Apache-2.0
// How bytes that are stored as chunks are described (docs/formats/blobs.md). The blob domain and
// the large Blob values of fragments share this.
// Threads: values; a BlobSource may be used from any thread.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/hash.h"
#include "braid/result.h"

namespace braid::table {

/// The size of every chunk of a blob except its last. Part of the disk format.
inline constexpr std::size_t kBlobChunkBytes = std::size_t{1} << 20U;
/// A fragment stores a larger Blob value as chunks.
inline constexpr std::size_t kInlineBlobBytesMax = std::size_t{256} << 10U;

struct BlobManifest {
  /// The SHA-256 of all bytes.
  base::Digest digest{};
  std::uint64_t size_bytes = 0;
  /// The SHA-256 of each chunk.
  std::vector<base::Digest> chunks = {};
  /// A value file is one chunk of any size.
  std::uint64_t chunk_bytes = kBlobChunkBytes;
};

/// Identifies a value file (value_file.h).
struct ValueFileName {
  /// The SHA-256 of the file.
  base::Digest digest{};
  std::uint64_t size_bytes = 0;
  /// The number of its values.
  std::uint64_t count = 0;

  BlobManifest manifest() const { return {digest, size_bytes, {digest}, size_bytes}; }
  friend auto operator<=>(const ValueFileName&, const ValueFileName&) = default;
};
class ValueFile;

std::string encode_blob_manifest(const BlobManifest& manifest);
/// `corrupt` unless encode_blob_manifest() writes these bytes, and the chunks match the size.
Result<BlobManifest> decode_blob_manifest(std::string_view bytes);

/// A cell in the batch kValueFiles stands for a value file of the fragment. Its row is the number
/// of that file, and its column is ValueFileName::count.
struct FragmentCell {
  static constexpr std::uint64_t kValueFiles = UINT64_MAX;

  std::uint64_t batch = 0;
  std::uint64_t row = 0;
  std::uint64_t column = 0;
  friend auto operator<=>(const FragmentCell&, const FragmentCell&) = default;
};
/// The values of a fragment that are stored as chunks.
using ChunkedCells = std::map<FragmentCell, BlobManifest>;

/// With a checksum.
std::string encode_chunked_cells(const ChunkedCells& cells);
/// `corrupt` unless encode_chunked_cells() writes these bytes.
Result<ChunkedCells> decode_chunked_cells(std::string_view bytes);

/// The chunk store, as the layers that do not own it see it.
class BlobSource {
 public:
  virtual ~BlobSource() = default;
  /// `corrupt` {file} if a chunk is missing or damaged.
  virtual Result<std::string> read_all(const BlobManifest& manifest) const = 0;
  /// Opens a value file. `corrupt` {file} if it is missing or damaged.
  virtual Result<std::shared_ptr<const ValueFile>> open_values(const ValueFileName& name) const = 0;
  /// The same, but the file stays open for a while. It is for reads that keep nothing in it.
  virtual Result<std::shared_ptr<const ValueFile>> shared_values(
      const ValueFileName& name) const = 0;
  /// Whether the chunks of this encoded manifest are durable and protected from the sweep. Does no
  /// I/O.
  virtual bool is_staged(std::string_view manifest) const = 0;
};

}  // namespace braid::table
