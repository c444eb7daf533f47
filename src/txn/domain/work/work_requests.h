// SPDX-License-Identifier: Apache-2.0
// Reads and checks the requests that the functions of braid/work_types.h build.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "braid/work_types.h"

namespace braid::work {

struct Operation {
  enum class Kind : std::uint8_t { kSubmit, kClaim, kRenew, kFinish, kDefer, kCancel, kPrune };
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

/// Checks only the names and types of the arguments.
Result<Operation> parse_operation(const DomainRequest& request);
Status validate_operation(const DomainRequest& request);

}  // namespace braid::work
