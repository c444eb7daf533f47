// SPDX-License-Identifier: Apache-2.0
// A write by files of its own, as its owner goes through it: armed before the first file, confirmed
// if it is large, published by the record that ends its intent; or rolled back
// (docs/decisions/0013).
//
// Invariants
//   G11 A confirmed write that is answered with another error than `outcome_unknown` is rolling
//       back, durably: nobody will publish it later.
// Threads: one.
#pragma once

#include <optional>

#include "braid/ids.h"
#include "braid/result.h"
#include "storage/fragments/fragment_store.h"
#include "txn/commit/intent_change.h"
#include "txn/write/gateway.h"

namespace braid::write {

class StagedWrite {
 public:
  explicit StagedWrite(const Gateway& gateway);
  /// Rolls back what was not published.
  ~StagedWrite();
  StagedWrite(const StagedWrite&) = delete;
  StagedWrite& operator=(const StagedWrite&) = delete;

  /// What the files are to be named by.
  const Ulid& id() const { return operation_.id(); }
  /// Before the first file: reserves the key. If it was used meanwhile, that answer. `busy`
  /// {operation_id} while another write has it.
  Result<std::optional<commit::Outcome>> arm(const commit::MutationBatch& batch);
  /// Commits a change whose files are there. Of the change, its batch is left after.
  Result<commit::Outcome> commit(commit::PreparedChange& change);

 private:
  Status confirm(const commit::PreparedChange& change);
  Result<commit::Outcome> publish(commit::PreparedChange& change);
  Status take(manifest::IntentPhase phase);
  /// An error only if somebody may still publish it.
  Status roll_back();
  /// Others see to what is left of it.
  void leave();

  const Writer& writer_;
  const Gateway gateway_;
  fragments::FragmentStore::Operation operation_;
  /// Nothing before it is armed, nor after its end.
  std::optional<manifest::IntentPhase> phase_;
};

}  // namespace braid::write
