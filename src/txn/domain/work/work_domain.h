// SPDX-License-Identifier: Apache-2.0
// The state machine of work items (docs/user/data/work.md). The scope is the tenant.
//
// Nothing runs in the background. Expired leases, timers and unnotified dependants wait in indexes,
// and each claim processes a bounded number of them.
// Threads: any.
#pragma once

#include <array>
#include <string_view>

#include "txn/commit/domain.h"

namespace braid::domain {

const commit::DomainHandler* work_handler();

/// The values of `outcome` in the result of a claim, in the order of work::Claim::Outcome.
inline constexpr std::array<std::string_view, 4> kWorkClaimOutcomes = {
    "claimed", "empty", "tenant_quota", "catching_up"};

}  // namespace braid::domain
