// SPDX-License-Identifier: Apache-2.0
// Cursors, leases and dead letters of outbox consumers (docs/user/versions/outbox.md).
//
// The handler reads no events. A claim or rewind reads the events on the caller's thread and
// attaches a proposal to its request (write::commit_resolved). The handler only checks that the
// proposal is still current.
//
// Invariants
//   C27 A consumer has at most one valid lease, and only its epoch can acknowledge events.
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "txn/commit/domain.h"
#include "txn/domain/outbox/consumer.h"

namespace braid::domain {

const commit::DomainHandler* outbox_handler();

DomainRequest claim_request(std::string_view consumer, const outbox::ClaimOptions& options);
DomainRequest rewind_request(std::string_view consumer, const outbox::Rewind& options);

/// `seen`: the consumer from whose cursor the events were read. `lease` may be empty.
DomainRequest propose_claim(DomainRequest request, const Consumer& seen,
                            std::optional<Sequence> dead_letter, const LeasedEvents& lease);
DomainRequest propose_rewind(DomainRequest request, const Consumer& seen, Sequence cursor);

/// Turns a claim into a request that only stores current_lease().
DomainRequest propose_restart(DomainRequest request);

/// The consumer's lease, restarted if a wrong clock granted it.
Result<Lease> current_lease(const Consumer& consumer, std::string_view name,
                            const commit::DecideContext& context);
/// `busy` if the consumer has a valid lease.
Status check_claimable(const Consumer& consumer, std::string_view name,
                       const commit::DecideContext& context);

/// The stored result of a claim. Its events are those after `cursor`, up to `through`.
struct ClaimResult {
  /// Without events and digest.
  outbox::Batch batch;
  Sequence cursor;
  Sequence through;
};
Result<ClaimResult> claim_result_of(const Value::Object& result);

}  // namespace braid::domain
