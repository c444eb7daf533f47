// SPDX-License-Identifier: Apache-2.0
#include "storage/archive/record_file.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/log/record_codec.h"

namespace braid::archive {
namespace {

constexpr unsigned kErased = 1;
constexpr unsigned kReplaced = 2;
constexpr unsigned kReduced = 4;

void write_section(base::ByteWriter& writer, const log::Section& section) {
  unsigned flags = section.replaced ? kReplaced : 0;
  if (section.erased) flags = kErased;
  writer.u16(section.tag);
  writer.u8(static_cast<std::uint8_t>(flags | (section.reduced ? kReduced : 0)));
  if (flags == 0) {
    writer.array(section.salt);
  } else {
    writer.u32(section.size_bytes);
    writer.array(section.digest);
  }
  if (!section.erased) writer.bytes(section.body);
}

log::Section read_section(base::ByteReader& reader) {
  log::Section section;
  section.tag = reader.u16();
  const unsigned flags = reader.u8();
  if (flags == 0) {
    section.salt = reader.array<log::SectionSalt>();
    section.body = reader.bytes();
    section.size_bytes = static_cast<std::uint32_t>(section.body.size());
    section.digest = log::section_digest(section.salt, section.body);
    return section;
  }
  section.erased = (flags & ~kReduced) == kErased;
  section.replaced = (flags & ~kReduced) == kReplaced;
  section.reduced = (flags & kReduced) != 0;
  if (!section.erased && !section.replaced) reader.fail();
  section.size_bytes = reader.u32();
  section.digest = reader.array<base::Digest>();
  if (section.replaced) section.body = reader.bytes();
  return section;
}

Result<std::vector<log::Record>> read_records(const BlockFile& file,
                                              const BlockFile::Block& block) {
  BRAID_ASSIGN(const std::string raw, file.read(block));
  auto records = decode_records(raw, Position{block.key});
  if (!records) return damaged(file.path(), "has a damaged record").with("offset", block.offset);
  return records;
}

}  // namespace

Status RecordWriter::add(const log::Record& record) {
  if (block_.size() == 0) {
    block_first_ = record.position;
    block_.array(record.previous_hash);
  }
  block_.u16(record.type);
  block_.varint(record.epoch.value);
  block_.u64(static_cast<std::uint64_t>(record.time_ms));
  block_.u16(static_cast<std::uint16_t>(record.sections.size()));
  for (const log::Section& section : record.sections) write_section(block_, section);
  last_ = {record.position, record.hash, record.epoch, record.time_ms};
  return block_.size() < kRawBlockBytes ? Status(Unit{}) : end_block();
}

Status RecordWriter::end_block() {
  block_.array(last_.hash);
  return file_.add(block_first_.value, std::exchange(block_, {}).view());
}

Result<RecordFile> RecordWriter::finish() {
  if (block_.size() > 0) BRAID_TRY(end_block());
  BRAID_ASSIGN(FileRef file, file_.finish());
  return RecordFile{std::move(file), first_, last_.last};
}

Result<std::vector<log::Record>> decode_records(std::string_view block, Position first) {
  base::ByteReader reader(block);
  std::vector<log::Record> records;
  auto hash = reader.array<base::Digest>();
  for (Position at = first; reader.remaining() > hash.size(); at = at.next()) {
    log::Record& record = records.emplace_back();
    record.position = at;
    record.type = reader.u16();
    record.epoch = Epoch{reader.varint()};
    record.time_ms = static_cast<std::int64_t>(reader.u64());
    for (unsigned left = reader.u16(); left > 0 && !reader.failed(); --left)
      record.sections.push_back(read_section(reader));
    record.previous_hash = hash;
    hash = record.hash = log::chain_hash(hash, at, record.type, record.sections);
  }
  if (records.empty() || reader.array<base::Digest>() != hash) reader.fail();
  BRAID_TRY(reader.finish("a block of archived records"));
  return records;
}

Result<base::Digest> check_records(const Folder& folder, const RecordFile& part,
                                   base::Digest previous) {
  BRAID_TRY(folder.check(part.file));
  BRAID_ASSIGN(const auto file, BlockFile::open(folder, part.file));
  Position next = part.first;
  for (const BlockFile::Block& block : file->blocks()) {
    BRAID_ASSIGN(const auto records, read_records(*file, block));
    if (block.key != next.value || records.front().previous_hash != previous)
      return damaged(file->path(), "breaks the hash chain").with("position", next.value);
    next = records.back().position.next();
    previous = records.back().hash;
  }
  if (next != part.last.next()) return damaged(file->path(), "ends at the wrong position");
  return previous;
}

RecordCache::Records RecordCache::find(Position position) {
  auto blocks = blocks_.access();
  const auto found = blocks.by_key().lower_bound(position);
  if (found == blocks.by_key().end() || position < found->second->value->front().position)
    return nullptr;
  return blocks.use(found->second);
}

Result<std::shared_ptr<const BlockFile>> RecordCache::open(const Folder& folder,
                                                           const FileRef& file) {
  if (auto opened = files_.get(file.name)) return opened;
  BRAID_ASSIGN(auto opened, BlockFile::open_partly(folder, file));
  files_.put(file.name, opened, opened->blocks().size() * sizeof(BlockFile::Block));
  return opened;
}

Result<RecordCache::Records> RecordCache::block_at(const Folder& folder, const Manifest& manifest,
                                                   Position position) {
  if (Records cached = find(position)) return cached;
  const auto part = std::ranges::lower_bound(manifest.records, position, {}, &RecordFile::last);
  BRAID_ASSIGN(const auto file, open(folder, part->file));
  const auto after =
      std::ranges::upper_bound(file->blocks(), position.value, {}, &BlockFile::Block::key);
  if (after == file->blocks().begin()) return damaged(file->path(), "lacks a record");
  auto read = read_records(*file, *std::prev(after));
  if (!read) {  // an intact file may have this name by now, or can be downloaded
    files_.clear();
    BRAID_ASSIGN(const auto reopened, open(folder, part->file));
    read = read_records(*reopened, *std::prev(after));
  }
  BRAID_ASSIGN(auto records, std::move(read));
  if (records.back().position < position) return damaged(file->path(), "lacks a record");
  std::size_t bytes = records.capacity() * sizeof(log::Record);
  for (const log::Record& record : records) {
    for (const log::Section& section : record.sections)
      bytes += sizeof(section) + section.body.size();
  }
  auto block = std::make_shared<const std::vector<log::Record>>(std::move(records));
  blocks_.put(block->back().position, block, bytes);
  return block;
}

}  // namespace braid::archive
