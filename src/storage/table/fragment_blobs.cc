// SPDX-License-Identifier: Apache-2.0
// Reads the Blob values of a fragment that are stored as chunks.
#include <utility>

#include "base/value/base64.h"
#include "storage/table/fragment.h"
#include "storage/table/fragment_columns.h"
#include "storage/table/fragment_reads.h"

namespace braid::table {

Result<ChunkedCells> chunked_cells_of(const columnar::arrow::Metadata& footer) {
  const std::string* const format = columnar::arrow::find(footer, kFragmentFormatKey);
  const std::string* const list = columnar::arrow::find(footer, kFragmentBlobsKey);
  if (format != nullptr && format->ends_with(kChunkedFormatSuffix) == (list != nullptr)) {
    if (list == nullptr) return ChunkedCells();
    if (const auto bytes = columnar::parse_base64(*list)) return decode_chunked_cells(*bytes);
  }
  return Error(ErrorCode::corrupt, "the blob list of a fragment is damaged");
}

Result<ChunkedCells> chunked_cells_in(std::string_view bytes, std::shared_ptr<const void> owner) {
  BRAID_ASSIGN(const auto file, columnar::arrow::FileReader::open(bytes, std::move(owner)));
  return chunked_cells_of(file->metadata());
}

const BlobManifest* Fragment::chunks_of(FragmentPlace place, std::size_t property) const {
  const auto& column = columns_.properties[property];
  if (!column || type_->properties[property].type.kind != columnar::ScalarKind::blob)
    return nullptr;
  const auto found = chunked_.find({place.batch, place.row, *column});
  return found == chunked_.end() ? nullptr : &found->second;
}

Result<Value> Fragment::stored_value(FragmentPlace place, std::size_t property) const {
  if (const BlobManifest* const manifest = chunks_of(place, property)) {
    if (blobs_ == nullptr) {
      return Error(ErrorCode::corrupt, "the fragment was opened without its blob chunks");
    }
    BRAID_ASSIGN(std::string bytes, blobs_->read_all(*manifest));
    return Value(Blob{std::move(bytes)});
  }
  const auto& index = columns_.properties[property];
  if (!index) return Value();
  return with_column(place.batch, *index, [&](const Column& column) {
    return column.value(type_->properties[property].type, place.row);
  });
}

}  // namespace braid::table
