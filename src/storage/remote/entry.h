// SPDX-License-Identifier: Apache-2.0
// An entry of the shared log: one commit group, or a marker without records
// (docs/formats/shared.md). The last entry describes the whole graph.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/directory/graph_directory.h"
#include "storage/log/log.h"
#include "storage/remote/store/log_store.h"

namespace braid::shared {

inline constexpr std::uint64_t kEntryRecordsMax = 1024;
inline constexpr std::size_t kTakeoverSlotsMax = 16;

struct Lease {
  Epoch epoch = {};
  /// Drawn for each attempt to take the lease.
  Ulid session = {};
  /// CacheDirectory::id() of the holder.
  Ulid cache = {};
  std::uint32_t period_ms = 0;
  bool is_released = false;
  std::string holder = {};
  std::string address = {};
};

struct EntryHeader {
  store::Slot slot;
  std::uint32_t record_count = 0;
  base::Digest hash_before{};
  base::Digest hash_after{};
  std::int64_t time_ms = 0;

  backend::FormatStamp stamp;
  /// Differs between copies of a graph, which have the same graph id.
  Ulid storage;
  /// The location of the files. Empty: that of the log.
  std::string objects;
  /// The first position that is not truncated.
  Position first;
  Lease lease;
  /// How often a lease was taken that had not been released, and the last slots where it happened.
  std::uint64_t takeover_count = 0;
  std::vector<store::Slot> takeovers;

  store::Slot next_slot() const;
  log::LogTail tail() const;
  /// The header of a following marker that changes nothing.
  EntryHeader next() const;
};

struct Entry {
  EntryHeader header;
  std::vector<log::Record> records;
};

/// Sets the record count and the last hash of `header`. `times_ms`: of each record, none after the
/// header's; empty if all have the header's.
std::string encode_entry(EntryHeader& header, std::span<const log::RecordDraft> records = {},
                         std::span<const std::int64_t> times_ms = {});
/// The first bytes of the entry, which tell it from any other.
std::string encode_header(const EntryHeader& header);
/// Checks the checksum, the digests and the hash chain. `corrupt` or `format_mismatch`.
Result<Entry> decode_entry(store::Slot slot, std::string_view bytes);
/// Checks the checksum only.
Result<EntryHeader> decode_entry_header(store::Slot slot, std::string_view bytes);

Error damaged_entry(store::Slot slot, std::string_view problem);
/// For a handle whose last entry the back end no longer has.
Error lost_entry(store::Slot slot);

/// Whether the slot of `header` has that entry, and not another or none.
Result<bool> holds_entry(store::LogStore& store, const EntryHeader& header);
/// The header of the last entry; nullopt if the log is empty.
Result<std::optional<EntryHeader>> read_head(store::LogStore& store);
/// The same, with one request if it is still `known`. `corrupt` if the log no longer reaches that
/// entry, `not_found` if the graph was removed or replaced.
Result<EntryHeader> read_head_after(store::LogStore& store, const EntryHeader& known);

}  // namespace braid::shared
