// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/log_tail.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/env/crew.h"
#include "storage/remote/store/requests.h"

namespace braid::shared {
namespace {

constexpr std::uint64_t kGuessedSlotsMax = 12;
/// More new positions than this are listed before they are fetched.
constexpr std::uint64_t kProbedSlotsMax = 24;
constexpr std::uint64_t kTailPositionsMax = 2048;
constexpr std::size_t kRereadBytesMax = std::size_t{64} << 10U;

/// The entries that follow a known one.
class Chain {
 public:
  Chain(LogMirror& mirror, EntryHeader known) : mirror_(mirror), head_(std::move(known)) {}

  const EntryHeader& head() const { return head_; }

  /// False unless it is the intact next entry.
  bool extend(store::Slot slot, std::string_view bytes) {
    if (slot != head_.next_slot()) return false;
    auto header = decode_entry_header(slot, bytes);
    if (!header || header->storage != head_.storage || header->hash_before != head_.hash_after)
      return false;
    mirror_.add(*header, bytes);
    head_ = *std::move(header);
    return true;
  }

 private:
  LogMirror& mirror_;
  EntryHeader head_;
};

struct Probe {
  /// Nothing for a slot that was empty.
  std::map<store::Slot, std::optional<std::string>> slots;
  std::optional<store::Slot> last;
};

/// Asks for `next`, for the first slots of the following positions, and for `also` or else for the
/// last slot of the log, all at once.
Result<Probe> probe(store::LogStore& store, env::Workers& workers, store::Slot next,
                    std::uint64_t count, std::optional<store::Slot> also) {
  std::vector<store::Slot> slots{next};
  for (std::uint64_t i = 1; i < count; ++i) slots.push_back({next.position + i, 0});
  if (also && std::ranges::count(slots, *also) == 0) slots.push_back(*also);
  std::vector<Result<std::optional<std::string>>> replies(slots.size(),
                                                          std::optional<std::string>());
  Result<std::optional<store::Slot>> last = also;
  const std::size_t tasks = slots.size() + (also ? 0 : 1);
  env::Crew(workers, tasks).run(tasks, [&](std::size_t i) {
    if (i < slots.size()) replies[i] = store.get(slots[i]);
    if (i == slots.size()) last = store.last_up_to(store::kLastSlot);
  });
  Probe found;
  BRAID_ASSIGN(found.last, std::move(last));
  for (std::size_t i = 0; i < slots.size(); ++i) {
    BRAID_ASSIGN(found.slots[slots[i]], std::move(replies[i]));
  }
  return found;
}

// An empty slot proves nothing by itself, because a truncation may have emptied it.
bool reaches_end(Chain& chain, const Probe& found) {
  for (;;) {
    const auto at = found.slots.find(chain.head().next_slot());
    if (found.last == chain.head().slot) return true;
    if (at == found.slots.end()) return false;
    if (!at->second) return found.last == at->first;  // it was written during this call
    if (!chain.extend(at->first, *at->second)) return false;
  }
}

Result<EntryHeader> probe_tail(store::LogStore& store, env::Workers& workers, Chain& chain,
                               const EntryHeader& known, std::uint64_t expected_records) {
  Probe found;
  if (expected_records == 0) {
    BRAID_ASSIGN(found.last, store.last_up_to(store::kLastSlot));
  } else {
    BRAID_ASSIGN(found, probe(store, workers, known.next_slot(),
                              std::min(expected_records + 1, kGuessedSlotsMax), std::nullopt));
  }
  if (!found.last || *found.last < known.slot) return read_head_after(store, known);
  if (reaches_end(chain, found)) return chain.head();
  const store::Slot last = *found.last;
  const store::Slot next = chain.head().next_slot();
  if (next <= last && last.position - next.position < kProbedSlotsMax) {
    BRAID_ASSIGN(found, probe(store, workers, next, last.position - next.position + 1, last));
    if (reaches_end(chain, found) && chain.head().slot == last) return chain.head();
  }
  const auto bytes = found.slots.contains(last) ? found.slots[last] : store.get(last);
  if (!bytes) return bytes.error();
  const auto header = decode_entry_header(last, bytes->value_or(""));
  if (header && header->storage == known.storage) return *header;
  return read_head_after(store, known);
}

// One statement sees the log at one moment. It includes the known entry, which shows that no
// truncation or failover has left a gap after it.
Result<EntryHeader> select_tail(store::LogStore& store, Chain& chain, const EntryHeader& known) {
  const std::uint64_t end = known.slot.position + kTailPositionsMax;
  BRAID_ASSIGN(const auto entries, store.read(known.slot, {end, UINT32_MAX}));
  bool is_whole = !entries.empty() && entries.front().bytes.starts_with(encode_header(known));
  std::uint64_t bytes = 0;
  for (const store::SlotEntry& entry : entries) {
    bytes += entry.bytes.size();
    is_whole = is_whole && (entry.slot == known.slot || chain.extend(entry.slot, entry.bytes));
  }
  // A takeover's marker outlives a truncation, so the known entry alone is no proof.
  const bool may_be_left = std::ranges::count(chain.head().takeovers, chain.head().slot) > 0;
  if (is_whole && !may_be_left && bytes < store::kLogReadBytes &&
      chain.head().next_slot().position <= end)
    return chain.head();
  return read_head_after(store, known);
}

}  // namespace

Result<EntryHeader> read_tail(store::LogStore& store, env::Workers& workers, LogMirror& mirror,
                              const EntryHeader& known, std::uint64_t expected_records) {
  Chain chain(mirror, known);
  if (store.reads_singly()) return probe_tail(store, workers, chain, known, expected_records);
  if (expected_records == 0) return read_head_after(store, known);
  const auto copy = known.record_count == 0 ? std::nullopt : mirror.find(known.tail().last);
  if (copy && copy->bytes.size() > kRereadBytesMax) return read_head_after(store, known);
  return select_tail(store, chain, known);
}

}  // namespace braid::shared
