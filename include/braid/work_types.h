// SPDX-License-Identifier: Apache-2.0
// Work items, and the operations on them for Graph::commit() (docs/user/data/work.md). Times are
// milliseconds since 1970.
//
// Layer: domain.
// Threads: values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/domain.h"
#include "braid/result.h"

namespace braid::work {

inline constexpr std::string_view kDomain = "work";
inline constexpr std::string_view kDefaultTenant = "default";
/// Of an id, tenant, queue, resource class or fairness group.
inline constexpr std::size_t kNameBytesMax = 200;
/// Of a payload, result or reason.
inline constexpr std::size_t kReferenceBytesMax = 4'096;
/// For all items of one submit operation together.
inline constexpr std::size_t kSubmitItemsMax = 1'000;
inline constexpr std::size_t kSubmitDependenciesMax = 10'000;
inline constexpr std::uint64_t kTenantInFlightMax = 4'096;
inline constexpr std::uint64_t kLeaseMsMax = 86'400'000;

/// These numbers are stored.
enum class State : std::uint8_t {
  kSubmitted,  ///< waiting for its dependencies, or after an attempt for its merge
  kReady,
  kLeased,
  kRunning,  ///< the lease has been renewed
  kSucceeded,
  kFailed,
  kCancelled,
  kDeadLetter,
};
inline constexpr std::array<std::string_view, 8> kStateNames = {
    "submitted", "ready", "leased", "running", "succeeded", "failed", "cancelled", "dead_letter"};
constexpr std::string_view name_of(State state) {
  return kStateNames[static_cast<std::size_t>(state)];
}
constexpr bool is_final(State state) { return state >= State::kSucceeded; }

struct NewItem {
  std::string queue = {};
  std::string payload = {};
  /// Unique within the tenant. Empty: one is generated.
  std::string id = {};
  /// Ids of items that were submitted before this one, to any queue of the tenant.
  std::vector<std::string> depends_on = {};
  /// Run once the dependencies have ended, even if they did not succeed.
  bool run_anyway = false;
  /// Lower numbers are claimed first.
  std::int64_t priority = 0;
  /// 0: none. Set at most one of the two; the second counts from the commit.
  std::int64_t deadline_ms = 0;
  std::uint64_t deadline_after_ms = 0;
  std::uint64_t delay_ms = 0;
  std::string resource_class = {};
  std::string fairness_group = {};
  std::uint64_t max_attempts = 5;
  std::uint64_t backoff_ms = 1'000;
  std::uint64_t max_backoff_ms = 300'000;
};

/// A stored item. `deadline_after_ms` and `delay_ms` have been converted to times, and are 0.
struct Item : NewItem {
  /// Counts the tenant's items from 1, in order of submission.
  std::uint64_t number = 0;
  State state = State::kSubmitted;
  std::uint64_t attempt = 0;
  std::uint64_t epoch = 0;
  /// 0 unless the item is leased or running. It may be in the past.
  std::int64_t lease_until_ms = 0;
  /// The item cannot be claimed before this time.
  std::int64_t not_before_ms = 0;
  std::uint64_t pending_dependencies = 0;
  std::int64_t created_ms = 0;
  std::int64_t updated_ms = 0;
  std::string result = {};
  /// Of the last failure, deferral or cancellation.
  std::string reason = {};
  /// The lease has run out, and no claim has noticed that yet. It is not stored.
  bool is_expired = false;
};

/// An empty filter matches every item.
struct ClaimOptions {
  std::string queue = {};
  /// Required: 1 to kTenantInFlightMax.
  std::uint64_t max_tenant_in_flight = 0;
  std::uint64_t lease_ms = 30'000;
  std::string id = {};
  std::string resource_class = {};
  std::string fairness_group = {};
};

/// Identifies one claim of an item. The epoch is its fencing token.
struct Ticket {
  std::string id = {};
  std::uint64_t epoch = 0;
};

struct Finish {
  enum class Outcome : std::uint8_t {
    kSucceeded,
    kRetry,   ///< a retryable failure; a dead letter if no attempt is left
    kFailed,  ///< a permanent failure
    kCancelled,
  };
  Outcome outcome = Outcome::kSucceeded;
  std::string result = {};
  std::string reason = {};
};

/// The checks of a submit that need no data: `bad_request`, `resource_limit`.
Status validate(const NewItem& item);

// The result of every operation has the list `changed_work_item_ids`.

/// `already_exists` for a used id, `not_found` for an unknown dependency.
DomainRequest submit_request(std::span<const NewItem> items,
                             std::string_view tenant = kDefaultTenant);
DomainRequest claim_request(const ClaimOptions& options, std::string_view tenant = kDefaultTenant);
/// This and the next two fail with `stale_fence` unless the ticket's lease is valid at the commit.
DomainRequest renew_request(const Ticket& ticket, std::uint64_t lease_ms,
                            std::string_view tenant = kDefaultTenant);
DomainRequest finish_request(const Ticket& ticket, const Finish& finish = {},
                             std::string_view tenant = kDefaultTenant);
/// Releases the lease and gives the attempt back.
DomainRequest defer_request(const Ticket& ticket, std::uint64_t delay_ms,
                            std::string_view reason = {}, std::string_view tenant = kDefaultTenant);
/// `busy` if the item has a valid lease, `precondition_failed` if it has ended in another way.
DomainRequest cancel_request(std::string_view id, std::string_view reason = {},
                             std::string_view tenant = kDefaultTenant);

}  // namespace braid::work
