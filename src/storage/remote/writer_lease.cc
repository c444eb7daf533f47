// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/writer_lease.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/env/fork.h"
#include "base/env/mutex.h"
#include "base/util/coding.h"

namespace braid::shared {
namespace {

constexpr std::uint64_t kLeasePollMs = 100;

/// What this process last saw of a writer, and since when.
struct Observation {
  store::Slot slot;
  std::string renewal;
  std::int64_t since_ns = 0;
  bool has_expired = false;
  /// When the last request was sent, and whether it found a renewal of the last period.
  std::int64_t asked_ns = 0;
  bool is_fresh = false;
};

/// The observations outlive handles, so that a reader that saw a lease expire can close the graph
/// and open it for writing at once.
Result<Observation> observe(const env::Clock& clock, store::ObjectStore& objects,
                            const EntryHeader& head) {
  struct Observations {
    env::Mutex mutex;
    std::map<Ulid, Observation> by_storage;
  };
  auto& [mutex, observations] = env::per_process<Observations>();
  const std::int64_t asked_ns = clock.steady_ns();
  BRAID_ASSIGN(const auto stored, objects.get(renewal_key(head.lease.epoch)));
  const std::string renewal = stored.value_or("");
  const env::Lock lock(mutex);
  Observation& seen = observations[head.storage];
  const bool is_fresh = seen.slot == head.slot && seen.renewal != renewal &&
                        (clock.steady_ns() - seen.asked_ns) / 1'000'000 < head.lease.period_ms;
  if (seen.slot != head.slot || seen.renewal != renewal)
    seen = {head.slot, renewal, clock.steady_ns()};
  seen.asked_ns = asked_ns;
  seen.is_fresh = is_fresh;
  seen.has_expired = (asked_ns - seen.since_ns) / 1'000'000 >= head.lease.period_ms;
  return seen;
}

void sleep_ms(std::uint64_t duration_ms) {
  env::Mutex mutex;
  env::CondVar never;
  const env::Lock lock(mutex);
  while (never.wait_for(mutex, static_cast<std::int64_t>(duration_ms) * 1'000'000)) {
  }
}

Error held_by(const Lease& lease) {
  const Error error = Error(ErrorCode::locked, "the graph is held by " + lease.holder)
                          .with("holder", lease.holder)
                          .with("placement_epoch", lease.epoch.value);
  if (lease.address.empty()) return error.with("remedy", "wait for it to end");
  return error.with("address", lease.address)
      .with("remedy", "send writes to the server at " + lease.address);
}

void remove_keys_before(store::ObjectStore& objects, Epoch epoch) {
  const auto keys = objects.list({.prefix = std::string(kLeaseFolder)});
  if (!keys) return;
  for (const store::ObjectInfo& object : *keys) {
    if (object.key < renewal_key(epoch)) std::ignore = objects.remove(object.key);
  }
  std::ignore = store::remove_old_versions(objects, kLeaseFolder);
}

/// `expired`: the renewal that expired; null if the holder is known to be gone.
Result<std::optional<HeldLease>> try_take(const env::Env& env, const store::Stores& stores,
                                          const EntryHeader& head, const Lease& lease,
                                          const std::string* expired) {
  // A writer that has noticed a loss does not release its lease.
  if (!head.lease.is_released && !stores.log->checks_predecessor()) {
    BRAID_ASSIGN(const auto note, stores.objects->get(loss_key(head.lease.epoch)));
    BRAID_TRY(check_no_gap(*stores.log, head, note.value_or("")));
  }
  HeldLease held{head.next(), env.clock.steady_ns()};
  EntryHeader& marker = held.head;
  marker.lease = lease;
  marker.lease.epoch = head.lease.epoch.next();
  marker.lease.session = env::make_ulid(env.clock, env.random);
  if (!head.lease.is_released) {
    ++marker.takeover_count;
    if (marker.takeovers.size() == kTakeoverSlotsMax)
      marker.takeovers.erase(marker.takeovers.begin());
    marker.takeovers.push_back(marker.slot);
  }
  BRAID_ASSIGN(const bool is_taken, append_first_marker(*stores.log, marker, &head));
  if (!is_taken) return std::optional<HeldLease>();
  if (expired == nullptr) return std::optional(std::move(held));
  // The holder renews and then looks for a successor. If it has not seen the marker, its renewal
  // is visible now, and it may answer reads for one more period.
  const auto renewal = stores.objects->get(renewal_key(head.lease.epoch));
  if (!renewal || renewal->value_or("") != *expired) {
    const std::uint64_t pause_ms = (std::min(lease.period_ms, head.lease.period_ms) / 4) + 1;
    for (std::uint64_t waited_ms = 0; waited_ms < head.lease.period_ms; waited_ms += pause_ms) {
      std::ignore =
          stores.objects->put(renewal_key(marker.lease.epoch), fmt::format("-{}", waited_ms));
      sleep_ms(pause_ms);
    }
  }
  return std::optional(std::move(held));
}

}  // namespace

std::string renewal_key(Epoch epoch) { return fmt::format("{}{:020}", kLeaseFolder, epoch.value); }

std::string waiter_key(Epoch epoch) { return renewal_key(epoch) + ".wanted"; }

std::string loss_key(Epoch epoch) { return renewal_key(epoch) + ".lost"; }

std::string loss_note(const Lease& holder, store::Slot slot) {
  base::ByteWriter out;
  out.u64(slot.position);
  out.u32(slot.step);
  out.raw(holder.session.to_string());
  return std::string(out.view());
}

Status check_no_gap(store::LogStore& store, const EntryHeader& head, std::string_view note) {
  base::ByteReader in(note);
  const store::Slot slot{in.u64(), in.u32()};
  if (in.failed() || slot.position < head.first.value || slot > head.slot) return Unit{};
  // After a lost end of the log, the entries of the next writer may pass over the slot. The notes
  // of older versions name no session.
  if (!loss_note(head.lease, slot).starts_with(note)) return Unit{};
  BRAID_ASSIGN(const bool is_there, store.contains(slot));
  return is_there ? Status(Unit{}) : damaged_entry(slot, "was lost by the back end");
}

Result<std::vector<store::Slot>> all_takeovers(store::LogStore& store, const EntryHeader& head) {
  std::vector<store::Slot> slots = head.takeovers;
  // The marker of a takeover lists those before it.
  for (std::size_t known = 0; known < slots.size() && slots.size() < head.takeover_count;) {
    known = slots.size();
    const store::Slot oldest = *std::ranges::min_element(slots);
    BRAID_ASSIGN(const auto bytes, store.get(oldest));
    const auto marker = decode_entry_header(oldest, bytes.value_or(""));
    if (!marker) break;
    for (const store::Slot slot : marker->takeovers) {
      if (slot < oldest) slots.push_back(slot);
    }
  }
  return slots;
}

Result<bool> append_first_marker(store::LogStore& store, EntryHeader& marker,
                                 const EntryHeader* predecessor) {
  const std::string bytes = encode_entry(marker);
  bool is_written = false;
  if (predecessor == nullptr) {
    BRAID_ASSIGN(is_written, store.put_if_absent(marker.slot, bytes));
  } else {
    BRAID_ASSIGN(const store::Appended appended,
                 store.append(marker.slot, bytes, encode_header(*predecessor)));
    is_written = appended == store::Appended::kWritten;
  }
  if (!is_written) {
    BRAID_ASSIGN(const auto stored, store.get(marker.slot));
    if (stored != bytes) return false;
  }
  // After a long pause, the slot may have been free only because it was truncated.
  BRAID_ASSIGN(const auto last, store.last_up_to(store::kLastSlot));
  return last == marker.slot;
}

Result<std::int64_t> silent_ms(const env::Clock& clock, store::ObjectStore& objects,
                               const EntryHeader& head) {
  BRAID_ASSIGN(const Observation seen, observe(clock, objects, head));
  return (seen.asked_ns - seen.since_ns) / 1'000'000;
}

std::string renewal_text(std::uint64_t count, store::Slot last) {
  return fmt::format("{} {}.{}", count, last.position, last.step);
}

Result<bool> is_renewed_in_place(const env::Clock& clock, store::ObjectStore& objects,
                                 const EntryHeader& head) {
  BRAID_ASSIGN(const Observation seen, observe(clock, objects, head));
  return seen.is_fresh && seen.renewal.ends_with(renewal_text(0, head.slot).substr(1));
}

Result<HeldLease> take_lease(const env::Env& env, const store::Stores& stores, EntryHeader head,
                             const Lease& lease, std::uint32_t wait_ms) {
  const std::int64_t start_ns = env.clock.steady_ns();
  Epoch awaited;
  std::string first_renewal;
  for (;;) {
    // This process has locked the cache directory, so its earlier user has ended.
    const bool is_gone = head.lease.is_released || head.lease.cache == lease.cache;
    Observation seen;
    if (!is_gone) {
      BRAID_ASSIGN(seen, observe(env.clock, *stores.objects, head));
    }
    if (is_gone || seen.has_expired) {
      BRAID_ASSIGN(auto held,
                   try_take(env, stores, head, lease, is_gone ? nullptr : &seen.renewal));
      if (held && (awaited != Epoch{} || !head.lease.is_released))
        remove_keys_before(*stores.objects, held->head.lease.epoch);
      if (held) return *std::move(held);
      const store::Slot tried_after = head.slot;
      BRAID_ASSIGN(head, read_head_after(*stores.log, head));
      if (head.slot != tried_after) continue;
      return Error(ErrorCode::unavailable, "the back end does not list its newest log entry")
          .with("remedy", "use a store whose listings are strongly consistent");
    }
    if ((env.clock.steady_ns() - start_ns) / 1'000'000 >= wait_ms) return held_by(head.lease);
    if (std::exchange(awaited, head.lease.epoch) != head.lease.epoch) {
      first_renewal = seen.renewal;
      if (head.lease.address.empty()) BRAID_TRY(stores.objects->put(waiter_key(awaited), "1"));
    }
    if (seen.renewal != first_renewal && !head.lease.address.empty()) return held_by(head.lease);
    sleep_ms(kLeasePollMs / 4 + env.random.u64() % kLeasePollMs);
    BRAID_ASSIGN(head, read_head_after(*stores.log, head));
  }
}

}  // namespace braid::shared
