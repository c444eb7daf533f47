// SPDX-License-Identifier: Apache-2.0
#include "storage/table/blob_manifest.h"

#include <utility>

#include "base/util/coding.h"
#include "base/value/value_codec.h"

namespace braid::table {

std::string encode_blob_manifest(const BlobManifest& manifest) {
  base::ByteWriter writer;
  writer.array(manifest.digest);
  writer.u64(manifest.size_bytes);
  for (const base::Digest& chunk : manifest.chunks) writer.array(chunk);
  return std::move(writer).take();
}

namespace {

Result<BlobManifest> decode_value_file(std::string_view bytes) {
  base::ByteReader reader(bytes);
  const ValueFileName name{reader.array<base::Digest>(), reader.u64()};
  if (reader.array<base::Digest>() != name.digest || name.size_bytes == 0) reader.fail();
  BRAID_TRY(reader.finish("the name of a value file"));
  return name.manifest();
}

}  // namespace

Result<BlobManifest> decode_blob_manifest(std::string_view bytes) {
  base::ByteReader reader(bytes);
  BlobManifest manifest;
  manifest.digest = reader.array<base::Digest>();
  manifest.size_bytes = reader.u64();
  for (std::uint64_t at = 0; at < manifest.size_bytes && !reader.failed(); at += kBlobChunkBytes) {
    manifest.chunks.push_back(reader.array<base::Digest>());
  }
  BRAID_TRY(reader.finish("a blob manifest"));
  return manifest;
}

std::string encode_chunked_cells(const ChunkedCells& cells) {
  base::ByteWriter writer;
  writer.varint(cells.size());
  for (const auto& [cell, manifest] : cells) {
    writer.varint(cell.batch);
    writer.varint(cell.row);
    writer.varint(cell.column);
    writer.bytes(encode_blob_manifest(manifest));
  }
  writer.u32(base::crc32c(writer.view()));
  return std::move(writer).take();
}

Result<ChunkedCells> decode_chunked_cells(std::string_view bytes) {
  base::ByteReader reader(bytes);
  ChunkedCells cells;
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    const FragmentCell cell{reader.varint(), reader.varint(), reader.varint()};
    const bool is_file = cell.batch == FragmentCell::kValueFiles;
    BRAID_ASSIGN(BlobManifest manifest, is_file ? decode_value_file(reader.bytes())
                                                : decode_blob_manifest(reader.bytes()));
    const bool ascends = cells.empty() || cells.rbegin()->first < cell;
    if (!ascends || manifest.size_bytes > (is_file ? 2 : 1) * columnar::kValueBytesMax)
      reader.fail();
    cells.emplace_hint(cells.end(), cell, std::move(manifest));
  }
  const std::uint32_t sum = base::crc32c(bytes.substr(0, reader.offset()));
  if (reader.u32() != sum) reader.fail();
  BRAID_TRY(reader.finish("the blob list of a fragment"));
  return cells;
}

}  // namespace braid::table
