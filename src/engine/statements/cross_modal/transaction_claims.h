// SPDX-License-Identifier: Apache-2.0
// The claims of one transaction (txn/write/claims.h), and what it leaves for its next attempt if it
// loses a conflict. The next attempt has the same actor, branch, first statement and parameters.
// Parameters may change between attempts, as a time does. So after two conflicts about one row,
// any parameters count, unless an attempt has recently repeated those of an earlier one.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/util/hash.h"
#include "engine/statements/compiled_query.h"
#include "txn/write/claims.h"

namespace braid::engine {

class GraphCore;

class TransactionClaims {
 public:
  /// Both outlive it. The options have the caller of the current step.
  TransactionClaims(GraphCore& core, const MutateOptions& options)
      : core_(core), options_(options) {}

  /// Call it once, before the first statement. If an earlier attempt has lost a conflict, it claims
  /// what that attempt used, and returns true. The transaction then needs a new snapshot.
  Result<bool> begin(const QueryText& query, const Parameters& parameters);
  bool has_begun() const { return began_ns_.has_value(); }

  enum class Rows : std::uint8_t { kCurrent, kMayBeStale, kAwaited };
  /// Claims what a run of a statement writes, and tells whether others have written it after
  /// `snapshot`. Errors: `cancelled`, `deadline_exceeded`, `unavailable`.
  Result<Rows> claim(write::ClaimTerms terms, bool is_rerun, Position snapshot);
  /// For a transaction that is going to lose a conflict, and should delay no other.
  void abandon();
  /// Null if it has been abandoned.
  Result<write::Claimant*> claimant();
  /// An estimate.
  std::uint64_t bytes() const;

  // Each of these three ends the claims.
  void end_as_reader();
  void end(bool has_committed);
  /// `is_about_rows`: the conflict was not about the schema or domain data.
  void end_after_conflict(const table::Footprint& read, BranchIncarnation branch, Position snapshot,
                          bool is_about_rows);

 private:
  Status wait();

  GraphCore& core_;
  const MutateOptions& options_;
  std::optional<write::Claimant> claimant_;
  bool is_abandoned_ = false;
  /// The exclusive terms of its statements.
  std::vector<table::Term> written_;
  std::optional<std::int64_t> began_ns_;
  /// Hashes of its actor and first statement: alone, with the branch, and also with the parameters.
  std::uint64_t statement_ = 0;
  std::uint64_t on_branch_ = 0;
  std::uint64_t attempts_ = 0;
  /// The key of the lost attempt whose claims it has begun with.
  std::optional<std::uint64_t> followed_;
};

}  // namespace braid::engine
