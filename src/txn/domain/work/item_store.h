// SPDX-License-Identifier: Apache-2.0
// The items of one tenant, with their indexes and counts (docs/formats/work.md). Index keys and
// counts follow from the items alone, and save() keeps them in step.
// Threads: one.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/work_types.h"
#include "txn/domain/lease.h"
#include "txn/domain/ordered_set.h"
#include "txn/domain/timers.h"

namespace braid::work {

/// `depends_on` is stored separately and is empty here.
struct StoredItem : Item {
  /// The items that wait for this one, and how many of them have been told that it ended.
  std::uint64_t dependants = 0;
  std::uint64_t notified = 0;

  domain::Lease lease() const { return {epoch, lease_until_ms}; }
  void set_lease(const domain::Lease& to) {
    epoch = to.epoch;
    lease_until_ms = to.until_ms;
  }
};
Result<StoredItem> decode_item(std::string_view bytes);

/// Indexed by State.
using Counts = std::array<std::uint64_t, kStateNames.size()>;

/// The indexes of items by the time at which they need attention.
enum class Schedule : char {
  kLeases = 'L',  ///< the lease expires
  kTimers = 'T',  ///< the delay ends or the deadline passes
  kEnded = 'E',   ///< at once: it has ended and has dependants to notify
};

class ItemStore {
 public:
  /// Both arguments must outlive the store.
  ItemStore(const commit::DomainView& view, std::string_view tenant)
      : view_(view), tenant_(tenant), entries_(view, tenant) {}
  ItemStore(const ItemStore&) = delete;
  ItemStore& operator=(const ItemStore&) = delete;
  ~ItemStore() = default;

  /// Both fail with `not_found`.
  Result<StoredItem> get(std::uint64_t number);
  Result<StoredItem> find(std::string_view id);
  /// Gives a new item its number and stores its id and `depends_on`. Call save() next.
  Status add(StoredItem& item);
  /// Requires: the item came from this store.
  Status save(const StoredItem& item);
  /// Removes a final item, unless a notification from or to it is pending. Returns whether it did.
  Result<bool> prune(const StoredItem& item);
  /// The highest number that an item has had.
  Result<std::uint64_t> submitted();
  Status add_dependant(StoredItem dependency, std::uint64_t number);
  /// Removes and returns the next dependant to notify. The caller saves `dependency`.
  Result<StoredItem> take_dependant(StoredItem& dependency);
  Result<std::vector<std::string>> dependencies(std::uint64_t number) const;

  /// The context has the store's view, and outlives the result.
  domain::IndexedTimers timers(const commit::DecideContext& context);
  /// Restarts and saves the item's lease, delay and deadline if a wrong clock set them.
  Status correct_times(StoredItem& item, domain::IndexedTimers& timers);
  /// The same for the next `limit` items that may need it.
  Status correct_suspects(domain::IndexedTimers& timers, std::size_t limit);

  /// The numbers of at most `limit` items that are due, earliest first.
  Result<std::vector<std::uint64_t>> due(Schedule schedule, std::int64_t now_ms,
                                         std::uint64_t limit);
  /// Whether at least `limit` leases are valid.
  Result<bool> has_live_leases(std::uint64_t limit, std::int64_t now_ms);
  /// The number of the next item to claim. This and counts() ignore the filter's id.
  Result<std::optional<std::uint64_t>> first_ready(const ClaimOptions& filter);
  Result<Counts> counts(const ClaimOptions& filter);
  /// The same for all queues of the tenant.
  Result<Counts> totals();

  /// These three read only what has been committed.
  Result<Position> written_at(std::uint64_t number) const;
  Result<std::vector<std::string>> queues() const;
  Status scan(std::uint64_t after, const std::function<bool(StoredItem&)>& visit) const;

  std::optional<Value::Object> effect(Value::Object summary);

 private:
  struct Counter {
    Counts stored = {};
    Counts current = {};
  };

  domain::OrderedSet& index(const std::string& name);
  Result<Counts*> counter(const std::string& selector);
  /// The highest epoch of any pruned item.
  Result<std::uint64_t> pruned_epoch() const;
  Status recount(const StoredItem* before, const StoredItem& item);

  const commit::DomainView& view_;
  std::string_view tenant_;
  domain::EntryBuffer entries_;
  std::map<std::uint64_t, StoredItem> items_;
  std::map<std::string, domain::OrderedSet> indexes_;
  std::map<std::string, Counter> counters_;
};

}  // namespace braid::work
