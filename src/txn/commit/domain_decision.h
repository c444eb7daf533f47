// SPDX-License-Identifier: Apache-2.0
// Decides the domain operations of one transaction, in commit order.
//
// Invariants
//   C24 The fences of the transactions that address a scope never descend, except after a clear.
// Threads: called under the sequencer's lock; has no side effects.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "storage/state/overlay.h"
#include "txn/commit/promise.h"
#include "txn/commit/transaction.h"

namespace braid::commit {

/// The state with writes on top that are not committed yet.
class PendingState {
 public:
  PendingState(std::shared_ptr<const state::Overlay> overlay,
               std::shared_ptr<const state::State> state)
      : overlay_(std::move(overlay)), state_(std::move(state)) {}

  void add(const std::vector<state::StateWrite>& writes);
  state::StateView view() const { return {overlay_, state_}; }

 private:
  std::shared_ptr<const state::Overlay> overlay_;
  std::shared_ptr<const state::State> state_;
};

/// Where in the order of commits a transaction is decided.
struct DecisionPoint {
  /// Shows every earlier commit.
  PendingState state;
  Position position;
  std::int64_t time_ms;
  env::Random& random;
  const table::BlobSource* blobs = nullptr;
  std::string_view receipt = {};
  const RecordTimes* times = nullptr;
  const CommitFacts* facts = nullptr;
  /// Null in a rehearsal, which makes the promises that a commit keeps.
  IdCounters* counters = nullptr;
  Promises promises = {};
};

struct DomainDecision {
  /// Without its header, which the caller binds.
  TransactionPart part;
  /// One for each operation.
  std::vector<DomainResult> results;
  /// Whether the batch has a higher fence than one of its scopes. That alone needs a record.
  bool raises_fence = false;
};

/// Errors: `stale_fence` {domain, scope, expected, actual}; `stale_version` {expected, actual} for
/// an expected native version; those of DomainHandler::decide().
Result<DomainDecision> decide_domains(const DomainSet& domains, const MutationBatch& batch,
                                      std::span<const DomainRequest> operations,
                                      DecisionPoint point);
/// Only the fences and the expected version.
Status check_scopes(const DomainSet& domains, const MutationBatch& batch,
                    std::span<const DomainRequest> operations, DecisionPoint point);

}  // namespace braid::commit
