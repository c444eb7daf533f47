// SPDX-License-Identifier: Apache-2.0
#include "storage/archive/manifest.h"

#include <algorithm>
#include <utility>

#include "base/util/coding.h"
#include "storage/state/registry.h"

namespace braid::archive {
namespace {

constexpr std::uint8_t kManifestEncoding = 1;

void write_ref(base::ByteWriter& writer, const FileRef& file) {
  writer.bytes(file.name);
  writer.varint(file.size_bytes);
  writer.array(file.digest);
}

FileRef read_ref(base::ByteReader& reader) {
  FileRef file{std::string(reader.bytes()), reader.varint(), reader.array<base::Digest>()};
  const auto is_plain = [](char c) { return c >= '-' && c <= 'z' && c != '/'; };
  if (file.name.empty() || file.name.front() == '.' || !std::ranges::all_of(file.name, is_plain))
    reader.fail();
  return file;
}

}  // namespace

std::vector<FileRef> Manifest::files() const {
  std::vector<FileRef> all = keys;
  for (const RecordFile& part : records) all.push_back(part.file);
  if (!empty()) all.push_back(image);
  return all;
}

std::string encode(const Manifest& manifest) {
  base::ByteWriter writer;
  writer.u8(kManifestEncoding);
  writer.u64(manifest.up_to.last.value);
  writer.array(manifest.up_to.hash);
  writer.u64(manifest.up_to.epoch.value);
  writer.u64(static_cast<std::uint64_t>(manifest.up_to.time_ms));
  writer.u32(manifest.state_format);
  writer.varint(manifest.records.size());
  for (const RecordFile& part : manifest.records) {
    write_ref(writer, part.file);
    writer.varint(part.last.value);
    writer.varint(part.witnesses.size());
    for (const Position witness : part.witnesses) writer.varint(witness.value - part.first.value);
  }
  writer.varint(manifest.keys.size());
  for (const FileRef& file : manifest.keys) write_ref(writer, file);
  write_ref(writer, manifest.image);
  return std::move(writer).take();
}

Result<Manifest> decode_manifest(std::string_view bytes) {
  base::ByteReader reader(bytes);
  Manifest manifest;
  if (reader.u8() != kManifestEncoding) reader.fail();
  manifest.up_to = {Position{reader.u64()}, reader.array<base::Digest>(), Epoch{reader.u64()},
                    static_cast<std::int64_t>(reader.u64())};
  manifest.state_format = reader.u32();
  Position last;
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    RecordFile part{read_ref(reader), last.next(), Position{reader.varint()}};
    if (part.last <= last) reader.fail();
    for (std::uint64_t more = reader.varint(); more > 0 && !reader.failed(); --more) {
      const std::uint64_t offset = reader.varint();
      if (offset > part.last.value - part.first.value) reader.fail();
      part.witnesses.push_back(Position{part.first.value + offset});
    }
    last = part.last;
    manifest.records.push_back(std::move(part));
  }
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left)
    manifest.keys.push_back(read_ref(reader));
  manifest.image = read_ref(reader);
  if (manifest.empty() || last != manifest.up_to.last) reader.fail();
  BRAID_TRY(reader.finish("archive section"));
  return manifest;
}

log::RecordDraft make_record(const Manifest& manifest, env::Random& random) {
  return {.type = state::number_of(state::RecordType::truncation),
          .sections = {log::make_section(state::number_of(state::SectionTag::archive),
                                         encode(manifest), random)},
          .makes_room = true};
}

Result<Manifest> manifest_of(const log::Record& record) {
  if (const std::string* const body =
          record.section(state::number_of(state::SectionTag::archive))) {
    BRAID_ASSIGN(Manifest manifest, decode_manifest(*body));
    if (manifest.up_to.last < record.position) return manifest;
  }
  return Error(ErrorCode::corrupt, "the record does not describe an archive of earlier records")
      .with("position", record.position.value);
}

}  // namespace braid::archive
