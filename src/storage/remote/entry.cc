// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/entry.h"

#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/references.h"
#include "storage/log/record_codec.h"

namespace braid::shared {
namespace {

constexpr std::string_view kEntryMagic = "BRAIDLOG";
constexpr std::uint8_t kEntryVersion = 1;
constexpr std::size_t kChecksumBytes = 4;
constexpr int kHeadAttemptsMax = 8;

void write_slot(base::ByteWriter& out, store::Slot slot) {
  out.varint(slot.position);
  out.u32(slot.step);
}

store::Slot read_slot(base::ByteReader& in) { return {in.varint(), in.u32()}; }

Ulid read_ulid(base::ByteReader& in) { return {in.array<decltype(Ulid::bytes)>()}; }

bool read_flag(base::ByteReader& in) {
  const std::uint8_t flag = in.u8();
  if (flag > 1) in.fail();
  return flag == 1;
}

void write_header(base::ByteWriter& out, const EntryHeader& header) {
  out.raw(kEntryMagic);
  out.u8(kEntryVersion);
  out.u32(header.stamp.format);
  write_slot(out, header.slot);
  out.u32(header.record_count);
  out.array(header.hash_before);
  out.array(header.hash_after);
  out.u64(static_cast<std::uint64_t>(header.time_ms));
  out.array(header.stamp.graph.ulid.bytes);
  out.u8(header.stamp.ready ? 1 : 0);
  out.array(header.storage.bytes);
  out.bytes(header.objects);
  out.varint(header.first.value);
  out.varint(header.lease.epoch.value);
  out.array(header.lease.session.bytes);
  out.array(header.lease.cache.bytes);
  out.u32(header.lease.period_ms);
  out.u8(header.lease.is_released ? 1 : 0);
  out.bytes(header.lease.holder);
  out.bytes(header.lease.address);
  out.varint(header.takeover_count);
  out.u8(static_cast<std::uint8_t>(header.takeovers.size()));
  for (const store::Slot slot : header.takeovers) write_slot(out, slot);
}

Result<base::ByteReader> checked_body(store::Slot slot, std::string_view bytes) {
  if (!bytes.starts_with(kEntryMagic) || bytes.size() < kEntryMagic.size() + kChecksumBytes)
    return damaged_entry(slot, "is not a Braid log entry");
  const std::string_view body = bytes.substr(0, bytes.size() - kChecksumBytes);
  if (base::ByteReader(bytes.substr(body.size())).u32() != base::crc32c(body))
    return damaged_entry(slot, "has a wrong checksum");
  return base::ByteReader(body.substr(kEntryMagic.size()));
}

Result<EntryHeader> read_header(store::Slot slot, base::ByteReader& in) {
  EntryHeader header;
  const std::uint8_t version = in.u8();
  header.stamp.format = in.u32();
  if (version != kEntryVersion || header.stamp.format > backend::kFormat) {
    return Error(ErrorCode::format_mismatch, "the graph has a format that this version cannot read")
        .with("found", header.stamp.format)
        .with("supported", backend::kFormat);
  }
  header.slot = read_slot(in);
  header.record_count = in.u32();
  header.hash_before = in.array<base::Digest>();
  header.hash_after = in.array<base::Digest>();
  header.time_ms = static_cast<std::int64_t>(in.u64());
  header.stamp.graph.ulid = read_ulid(in);
  header.stamp.ready = read_flag(in);
  header.storage = read_ulid(in);
  header.objects = in.bytes();
  header.first.value = in.varint();
  header.lease.epoch.value = in.varint();
  header.lease.session = read_ulid(in);
  header.lease.cache = read_ulid(in);
  header.lease.period_ms = in.u32();
  header.lease.is_released = read_flag(in);
  header.lease.holder = in.bytes();
  header.lease.address = in.bytes();
  header.takeover_count = in.varint();
  header.takeovers.resize(in.u8());
  for (store::Slot& takeover : header.takeovers) takeover = read_slot(in);
  if (in.failed() || header.record_count > kEntryRecordsMax || header.stamp.format == 0 ||
      header.first.value == 0 || header.first.value > header.slot.position ||
      header.takeovers.size() > kTakeoverSlotsMax)
    return damaged_entry(slot, "has a malformed header");
  if (header.slot != slot) return damaged_entry(slot, "belongs at another position");
  return header;
}

Result<std::optional<EntryHeader>> find_head(store::LogStore& store, const EntryHeader* known) {
  // A truncation may remove the entry between the two requests.
  for (int attempt = 0; attempt < kHeadAttemptsMax; ++attempt) {
    BRAID_ASSIGN(const auto slot, store.last_up_to(store::kLastSlot));
    if (!slot) return std::optional<EntryHeader>();
    if (known != nullptr && *slot == known->slot) return std::optional(*known);
    BRAID_ASSIGN(const auto bytes, store.get(*slot));
    if (!bytes) continue;
    BRAID_ASSIGN(EntryHeader header, decode_entry_header(*slot, *bytes));
    return std::optional(std::move(header));
  }
  return Error(ErrorCode::unavailable, "the back end lists a log entry that it does not return");
}

}  // namespace

store::Slot EntryHeader::next_slot() const {
  if (record_count == 0) return {slot.position, slot.step + 1};
  return {slot.position + record_count, 0};
}

log::LogTail EntryHeader::tail() const {
  return {Position{slot.position + record_count - 1}, hash_after, lease.epoch, time_ms};
}

EntryHeader EntryHeader::next() const {
  EntryHeader following = *this;
  following.slot = next_slot();
  following.record_count = 0;
  following.hash_before = hash_after;
  return following;
}

Error damaged_entry(store::Slot slot, std::string_view problem) {
  return Error(ErrorCode::corrupt,
               fmt::format("the log entry at position {} {}", slot.position, problem))
      .with("position", slot.position)
      .with("remedy",
            "restore the entry in the back end, restore the graph from a backup, or run "
            "\"<@repair>\" to salvage the rest into a new graph"_refs);
}

Error lost_entry(store::Slot slot) {
  return Error(ErrorCode::corrupt,
               fmt::format("the log entry at position {} was lost by the back end", slot.position))
      .with("position", slot.position)
      .with("remedy", "bring back the server that has it, or open the graph again");
}

std::string encode_entry(EntryHeader& header, std::span<const log::RecordDraft> records,
                         std::span<const std::int64_t> times_ms) {
  header.record_count = static_cast<std::uint32_t>(records.size());
  header.hash_after = header.hash_before;
  std::size_t size_bytes = 512;
  for (std::size_t i = 0; i < records.size(); ++i) {
    header.hash_after = log::chain_hash(header.hash_after, Position{header.slot.position + i},
                                        records[i].type, records[i].sections);
    size_bytes += 1 + log::encoded_size(records[i]);
  }
  base::ByteWriter out;
  out.reserve(size_bytes);
  write_header(out, header);
  for (std::size_t i = 0; i < records.size(); ++i) {
    const auto time = static_cast<std::uint64_t>(times_ms.empty() ? header.time_ms : times_ms[i]);
    out.varint(static_cast<std::uint64_t>(header.time_ms) - time);
    log::encode_record(out, records[i]);
  }
  out.u32(base::crc32c(out.view()));
  return std::move(out).take();
}

std::string encode_header(const EntryHeader& header) {
  base::ByteWriter out;
  write_header(out, header);
  return std::move(out).take();
}

Result<EntryHeader> decode_entry_header(store::Slot slot, std::string_view bytes) {
  BRAID_ASSIGN(base::ByteReader in, checked_body(slot, bytes));
  return read_header(slot, in);
}

Result<Entry> decode_entry(store::Slot slot, std::string_view bytes) {
  BRAID_ASSIGN(base::ByteReader in, checked_body(slot, bytes));
  Entry entry;
  BRAID_ASSIGN(entry.header, read_header(slot, in));
  base::Digest hash = entry.header.hash_before;
  for (std::uint32_t i = 0; i < entry.header.record_count; ++i) {
    log::Record record;
    record.time_ms =
        static_cast<std::int64_t>(static_cast<std::uint64_t>(entry.header.time_ms) - in.varint());
    auto draft = log::decode_record(in);
    if (!draft) return damaged_entry(slot, "has a malformed record");
    for (const log::Section& section : draft->sections) {
      if (!log::digest_matches(section)) return damaged_entry(slot, "has an altered record");
    }
    record.position.value = slot.position + i;
    record.type = draft->type;
    record.epoch = entry.header.lease.epoch;
    record.previous_hash = hash;
    record.hash = hash = log::chain_hash(hash, record.position, record.type, draft->sections);
    record.sections = std::move(draft->sections);
    entry.records.push_back(std::move(record));
  }
  if (in.remaining() > 0 || hash != entry.header.hash_after)
    return damaged_entry(slot, "does not match its hash");
  return entry;
}

Result<bool> holds_entry(store::LogStore& store, const EntryHeader& header) {
  BRAID_ASSIGN(const auto bytes, store.get(header.slot));
  return bytes && bytes->starts_with(encode_header(header));
}

Result<std::optional<EntryHeader>> read_head(store::LogStore& store) {
  return find_head(store, nullptr);
}

Result<EntryHeader> read_head_after(store::LogStore& store, const EntryHeader& known) {
  BRAID_ASSIGN(auto head, find_head(store, &known));
  if (!head || head->storage != known.storage)
    return Error(ErrorCode::not_found, "the graph was removed from the back end or replaced");
  if (head->slot < known.slot) return lost_entry(known.slot);
  return *std::move(head);
}

}  // namespace braid::shared
