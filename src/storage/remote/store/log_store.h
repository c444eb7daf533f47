// SPDX-License-Identifier: Apache-2.0
// Write-once slots that hold the entries of a shared commit log. Errors: as ObjectStore.
// Threads: any.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::store {

/// Slots are sparse. An entry with n records at {p, s} is followed by {p + n, 0}, and an entry
/// without records by {p, s + 1}.
struct Slot {
  /// Below 2^63.
  std::uint64_t position = 0;
  std::uint32_t step = 0;
  friend auto operator<=>(const Slot&, const Slot&) = default;
};
inline constexpr Slot kLastSlot{INT64_MAX, UINT32_MAX};

struct SlotEntry {
  Slot slot;
  std::string bytes;
};

enum class Appended : std::uint8_t {
  kWritten,
  /// The slot is taken, which a retry of this same call may have caused, or the predecessor is not
  /// the last entry.
  kNotWritten,
  /// Not written, because the back end has lost objects that were stored since the last append.
  kObjectsLost,
};

/// What a write reports is durable, also an entry that it finds in its slot. A read can return an
/// entry that a failover of the back end will lose.
class LogStore {
 public:
  virtual ~LogStore() = default;

  /// One request. False if the slot is taken, which a retry of this same call may have caused.
  virtual Result<bool> put_if_absent(Slot slot, std::string_view bytes) = 0;
  /// One request. If checks_predecessor(), it writes only while the last entry begins with the
  /// bytes of `predecessor`.
  virtual Result<Appended> append(Slot slot, std::string_view bytes,
                                  [[maybe_unused]] std::string_view predecessor) {
    BRAID_ASSIGN(const bool is_written, put_if_absent(slot, bytes));
    return is_written ? Appended::kWritten : Appended::kNotWritten;
  }
  virtual bool checks_predecessor() const { return false; }
  /// Names the writer's last entry by its first bytes. If checks_predecessor(), the log and the
  /// objects beside it refuse deletions with `fenced` while the back end lacks that entry.
  virtual void rely_on([[maybe_unused]] Slot slot, [[maybe_unused]] std::string_view beginning) {}
  /// One request.
  virtual Result<std::optional<std::string>> get(Slot slot) = 0;
  /// One request.
  virtual Result<bool> contains(Slot slot) = 0;
  /// The last taken slot that is not after `slot`. The cost does not grow with the log.
  virtual Result<std::optional<Slot>> last_up_to(Slot slot) = 0;
  /// The entries from `first` to `last`, inclusive, in order; fetched in parallel or in one
  /// statement. Stops after about 16 MiB. Callers ask for a few thousand positions at most.
  virtual Result<std::vector<SlotEntry>> read(Slot first, Slot last) = 0;
  /// The same, but it may leave out entries without records.
  virtual Result<std::vector<SlotEntry>> read_records(Slot first, Slot last) {
    return read(first, last);
  }
  /// Whether read() takes a request for each entry.
  virtual bool reads_singly() const { return false; }
  /// Removes the entries before `end`, except those in `kept`, in batches, older ones first.
  virtual Status remove_before(Slot end, const std::vector<Slot>& kept) = 0;
  /// The server's time in milliseconds since the Unix epoch, if it has a precise clock.
  virtual Result<std::optional<std::int64_t>> clock_ms() { return std::nullopt; }
};

}  // namespace braid::store
