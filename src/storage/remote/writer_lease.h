// SPDX-License-Identifier: Apache-2.0
// The lease that names the writer of a shared log (docs/decisions/0042).
//
// A writer takes the lease by appending a marker, which occupies the slot that its predecessor
// would use next. That fences writes without any clock. Renewals overwrite one small object, and
// expire after a period of the monotonic clock; only the writer's reads rely on that.
// Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/env.h"
#include "storage/remote/entry.h"
#include "storage/remote/store/stores.h"

namespace braid::shared {

struct HeldLease {
  EntryHeader head;
  /// The monotonic time before the marker was sent.
  std::int64_t since_ns = 0;
};

/// `lease` has the new holder's cache, period, name and address. `locked` {holder} after `wait_ms`,
/// or as soon as a holder with an address proves to be alive. `corrupt` if it has left a gap.
Result<HeldLease> take_lease(const env::Env& env, const store::Stores& stores, EntryHeader head,
                             const Lease& lease, std::uint32_t wait_ms);
/// Appends a marker that names a new holder. False if another process was faster. Only the
/// first entry of a log has no predecessor. Afterwards, all earlier entries are durable.
Result<bool> append_first_marker(store::LogStore& store, EntryHeader& marker,
                                 const EntryHeader* predecessor = nullptr);

/// For how long this process has seen neither an entry nor a renewal.
Result<std::int64_t> silent_ms(const env::Clock& clock, store::ObjectStore& objects,
                               const EntryHeader& head);

/// The content of a renewal. `last` is the slot of the holder's last entry.
std::string renewal_text(std::uint64_t count, store::Slot last);
/// One request. Whether the holder of `head` has renewed its lease within the last period, and had
/// appended nothing after `head` by then. False also if this process cannot tell.
Result<bool> is_renewed_in_place(const env::Clock& clock, store::ObjectStore& objects,
                                 const EntryHeader& head);

/// The slots of all takeovers of unreleased leases up to `head`, as far as their markers exist.
Result<std::vector<store::Slot>> all_takeovers(store::LogStore& store, const EntryHeader& head);

/// Says that the back end has lost the entry of `holder` in `slot`. That is a gap if a later entry
/// of the holder exists, which it cannot always know: one may be on its way.
std::string loss_note(const Lease& holder, store::Slot slot);
/// `corrupt` if `head` follows the loss in `note`, which may be empty. A writer with a warm cache
/// does not read the log, and would go on after the gap.
Status check_no_gap(store::LogStore& store, const EntryHeader& head, std::string_view note);

inline constexpr std::string_view kLeaseFolder = "lease/";
std::string renewal_key(Epoch epoch);
/// Exists once another writer has waited for the lease.
std::string waiter_key(Epoch epoch);
/// Holds a loss_note().
std::string loss_key(Epoch epoch);

}  // namespace braid::shared
