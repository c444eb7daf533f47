// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/snapshot_file.h"

#include <utility>

#include "base/util/coding.h"

namespace braid::projection {
namespace {

constexpr std::string_view kSnapshotMagic = "BRAIDPRJ";

}  // namespace

void append_checked(std::string& out, std::string_view bytes) {
  base::ByteWriter checksum;
  checksum.u32(base::crc32c(bytes));
  out.append(bytes).append(checksum.view());
}

Result<std::string_view> read_checked(std::string_view block) {
  if (block.size() >= kChecksumBytes) {
    const std::string_view bytes = block.substr(0, block.size() - kChecksumBytes);
    if (base::ByteReader(block.substr(bytes.size())).u32() == base::crc32c(bytes)) return bytes;
  }
  return Error(ErrorCode::corrupt, "a checksum does not match");
}

std::string encode_snapshot(const FileFormat& format, const SnapshotFile& file) {
  base::ByteWriter writer;
  writer.raw(kSnapshotMagic);
  writer.u32(format.version);
  writer.bytes(format.projection);
  writer.array(file.watermark.graph.ulid.bytes);
  writer.u64(file.watermark.position.value);
  writer.array(file.watermark.hash);
  writer.u64(file.watermark.sequence.value);
  writer.u64(file.watermark.version.value);
  writer.u64(file.part);
  writer.u64(file.body.size());
  writer.u32(base::crc32c(writer.view()));
  writer.raw(file.body);
  return std::move(writer).take();
}

Result<SnapshotFile> decode_snapshot(const FileFormat& format, std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.raw(kSnapshotMagic.size()) != kSnapshotMagic) reader.fail();
  const std::uint32_t version = reader.u32();
  if (!reader.failed() && version != format.version) {
    return Error(ErrorCode::format_mismatch, "the file has an unsupported format version")
        .with("found", version)
        .with("supported", format.version);
  }
  if (reader.bytes() != format.projection) reader.fail();
  SnapshotFile file;
  file.watermark.graph.ulid.bytes = reader.array<decltype(Ulid::bytes)>();
  file.watermark.position.value = reader.u64();
  file.watermark.hash = reader.array<base::Digest>();
  file.watermark.sequence.value = reader.u64();
  file.watermark.version.value = reader.u64();
  file.part = reader.u64();
  const std::uint64_t body_bytes = reader.u64();
  const std::uint32_t checksum = base::crc32c(bytes.substr(0, reader.offset()));
  if (reader.u32() != checksum || file.watermark.position == Position{}) reader.fail();
  file.body = reader.raw(body_bytes);
  BRAID_TRY(reader.finish("projection file"));
  return file;
}

Result<std::optional<SnapshotFile>> open_snapshot(const Folder& folder, std::uint32_t version,
                                                  std::string_view name) {
  BRAID_ASSIGN(auto mapping, folder.map(name));
  if (mapping == nullptr) return std::optional<SnapshotFile>();
  auto file = decode_snapshot({folder.name(), version}, mapping->bytes());
  if (!file) return folder.unusable(name, file.error());
  file->mapping = std::move(mapping);
  const auto refuse = [&](const char* reason) {
    return folder.unusable(name, Error(ErrorCode::corrupt, reason));
  };
  const Watermark& watermark = file->watermark;
  const history::Store& store = folder.host().store;
  if (watermark.graph != store.graph) return refuse("the file belongs to another graph");
  if (watermark.position > store.log.tail().last) {
    BRAID_ASSIGN(const Position end, folder.host().log_end());
    if (watermark.position > end)
      return refuse("the file is newer than the log, which may have been restored from a backup");
    if (watermark.position > store.log.tail().last) return std::optional<SnapshotFile>();
  }
  BRAID_ASSIGN(const log::Record record, log::read_one(store.log, watermark.position));
  if (record.hash != watermark.hash)
    return refuse("the file was built from a different history of this graph");
  return std::optional(*std::move(file));
}

Status check_replacement(const Watermark& stored, const Watermark& next) {
  if (next.version == Version{})
    return Error(ErrorCode::corrupt, "the snapshot has no graph version");
  if (next.version < stored.version)
    return Error(ErrorCode::corrupt, "the snapshot is newer than the head of its branch");
  if (next.version == stored.version && next.hash != stored.hash)
    return Error(ErrorCode::corrupt, "the snapshot has a different commit at the same version");
  return Unit{};
}

}  // namespace braid::projection
