// SPDX-License-Identifier: Apache-2.0
// Reads and checks the requests that the functions of braid/work_types.h build.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "braid/work_types.h"

namespace braid::work {

struct Operation {
  enum class Kind : std::uint8_t {
    kSubmit,
    kClaim,
    kRenew,
    kFinish,
    kDefer,
    kCancel,
    kPrune,
    kAwait,
    kSettle
  };
  Kind kind = Kind::kSubmit;
  std::vector<NewItem> items = {};
  ClaimOptions claim = {};
  Ticket ticket = {};
  /// Defer and cancel use only its reason.
  Finish finish = {};
  /// The lease of a renewal, or the delay of a deferral.
  std::uint64_t duration_ms = 0;
  /// The items to prune.
  std::vector<std::uint64_t> numbers = {};
};

inline constexpr std::size_t kPruneItemsMax = 500;
/// Removes those of the items that have ended and that no other item still needs.
DomainRequest prune_request(std::vector<std::uint64_t> numbers, std::string_view tenant);

/// The reason of an item whose request the merge queue has sent back begins with this.
inline constexpr std::string_view kSentBack = "sent_back";
/// Ends the lease. The item is `submitted` until settle_request() tells the outcome of its merge.
DomainRequest await_request(const Ticket& ticket, std::string_view branch, std::string_view tenant);
/// Finishes an attempt that awaits its merge, or else fails with `precondition_failed`. A retry has
/// no delay.
DomainRequest settle_request(const Ticket& ticket, const Finish& finish, std::string_view tenant);
inline bool awaits_merge(const Item& item, std::uint64_t epoch) {
  return item.state == State::kSubmitted && item.attempt > 0 && item.epoch == epoch;
}

/// Checks only the names and types of the arguments.
Result<Operation> parse_operation(const DomainRequest& request);
Status validate_operation(const DomainRequest& request);

}  // namespace braid::work
