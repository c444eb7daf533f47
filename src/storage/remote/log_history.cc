// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/log_history.h"

#include <algorithm>
#include <utility>

#include "storage/log/append_result.h"

namespace braid::shared {
namespace {

constexpr std::size_t kDecodedEntriesMax = 4;
/// A single record is fetched with its neighbours, which history and scans tend to read next.
constexpr std::uint64_t kNeighbourPositions = 32;
constexpr std::uint64_t kReadAheadPositions = 2048;

bool has_record(const EntryHeader& header, Position position) {
  return position.value - header.slot.position < header.record_count;
}

Error broken_chain(store::Slot slot) {
  return damaged_entry(slot, "does not continue the hash chain");
}

}  // namespace

Status LogHistory::read(Position first, Position last, const log::RecordVisitor& visit) {
  EntryPointer previous;
  for (Position position = first; position <= last;) {
    BRAID_ASSIGN(EntryPointer entry, entry_at(position, last));
    const EntryHeader& header = entry->header;
    if (previous != nullptr && previous->header.hash_after != header.hash_before)
      return broken_chain(header.slot);
    for (; position <= last && has_record(header, position); position = position.next())
      BRAID_TRY(visit(entry->records[position.value - header.slot.position]));
    previous = std::move(entry);
  }
  return Unit{};
}

Result<LogHistory::EntryPointer> LogHistory::entry_at(Position position, Position last) {
  {
    const env::Lock lock(mutex_);
    for (const EntryPointer& entry : decoded_) {
      if (has_record(entry->header, position)) return entry;
    }
  }
  std::optional<store::SlotEntry> stored = mirror_.find(position);
  if (!stored) {
    BRAID_ASSIGN(stored, fetch(position, last));
  }
  BRAID_ASSIGN(Entry entry, decode_entry(stored->slot, stored->bytes));
  const env::Lock lock(mutex_);
  if (decoded_.size() == kDecodedEntriesMax) decoded_.pop_back();
  return decoded_.emplace_front(std::make_shared<const Entry>(std::move(entry)));
}

Result<bool> LogHistory::keep(const store::SlotEntry& entry, Position position) {
  BRAID_ASSIGN(const EntryHeader header, decode_entry_header(entry.slot, entry.bytes));
  if (header.storage != storage_) return damaged_entry(entry.slot, "belongs to another graph");
  mirror_.add(header, entry.bytes);
  return has_record(header, position);
}

Result<store::SlotEntry> LogHistory::fetch(Position position, Position last) {
  std::uint64_t from = position.value;
  std::uint64_t to = std::min(last.value, from + kReadAheadPositions);
  if (from == to && from > 1 && !mirror_.find(Position{from - 1})) {
    from -= (from - 1) % kNeighbourPositions;
    to = from + kNeighbourPositions - 1;
  }
  std::vector<store::SlotEntry> entries;
  if (bundles_ != nullptr) {
    BRAID_ASSIGN(entries, bundles_->read(position, last));
  }
  if (entries.empty()) {
    BRAID_ASSIGN(entries, store_.read_records({from, 0}, {to, UINT32_MAX}));
  }
  std::optional<store::SlotEntry> wanted;
  for (store::SlotEntry& entry : entries) {
    // A damaged neighbour is reported to whoever needs it.
    if (const auto has_it = keep(entry, position); has_it && *has_it) wanted = std::move(entry);
  }
  if (wanted) return *std::move(wanted);
  BRAID_ASSIGN(const auto slot, store_.last_up_to({position.value, UINT32_MAX}));
  if (!slot) return missing(position);
  BRAID_ASSIGN(auto bytes, store_.get(*slot));
  if (!bytes) return missing(position);
  store::SlotEntry entry{*slot, *std::move(bytes)};
  BRAID_ASSIGN(const bool has_it, keep(entry, position));
  if (!has_it) return missing(position);
  return entry;
}

Error LogHistory::missing(Position position) {
  const auto head = read_head(store_);
  if (!head) return head.error();
  if (*head && position < (*head)->first) return log::reclaimed(position, (*head)->first);
  return damaged_entry({position.value, 0}, "is missing");
}

Status LogHistory::verify(const EntryHeader& head) {
  std::optional<EntryHeader> previous;
  for (store::Slot next{head.first.value, 0}; next <= head.slot;) {
    const store::Slot to = std::min(head.slot, {next.position + kReadAheadPositions, 0});
    BRAID_ASSIGN(const auto entries, store_.read(next, to));
    if (entries.empty()) return missing(Position{next.position});
    for (const store::SlotEntry& stored : entries) {
      if (stored.slot != next) return missing(Position{next.position});
      BRAID_ASSIGN(Entry entry, decode_entry(stored.slot, stored.bytes));
      const EntryHeader& header = entry.header;
      if (header.storage != storage_) return damaged_entry(next, "belongs to another graph");
      if (previous &&
          (header.hash_before != previous->hash_after || header.time_ms < previous->time_ms ||
           header.lease.epoch < previous->lease.epoch))
        return broken_chain(next);
      next = header.next_slot();
      previous = std::move(entry.header);
    }
  }
  if (!previous || previous->hash_after != head.hash_after) return broken_chain(head.slot);
  return Unit{};
}

Status check_mirror(LogMirror& mirror, store::LogStore& store) {
  const auto lost = [](std::uint64_t position) {
    return Error(ErrorCode::corrupt, "the back end has lost commits that this machine has seen")
        .with("position", position);
  };
  if (const Position first = mirror.newest_truncation(); first != Position{}) {
    BRAID_ASSIGN(const auto head, read_head(store));
    if (!head || head->first < first) return lost(first.value);
  }
  const auto newest = mirror.newest();
  if (!newest) return Unit{};
  BRAID_ASSIGN(const auto stored, store.get(newest->slot));
  if (stored == newest->bytes) return Unit{};
  if (stored) BRAID_TRY(decode_entry_header(newest->slot, *stored));
  BRAID_ASSIGN(const auto head, read_head(store));
  if (head && newest->slot.position < head->first.value) return Unit{};
  return lost(newest->slot.position);
}

}  // namespace braid::shared
