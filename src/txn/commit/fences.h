// SPDX-License-Identifier: Apache-2.0
// Clearing a fence, and refusing a first one. A clear is the one operation of a transaction in the
// domain `fence` (docs/formats/records.md). It is the only record that lowers a fence.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/manifest/root.h"
#include "txn/commit/transaction.h"

namespace braid {
struct Caller;
}  // namespace braid

namespace braid::commit {

inline constexpr std::string_view kFenceDomain = "fence";
/// The effect of each clear, by position. Operations address this scope.
inline constexpr std::string_view kFenceLogScope = "log";
/// An empty entry for each branch incarnation, written by its last clear.
inline constexpr std::string_view kClearedBranchesScope = "branches";

/// Whether the domain's scopes are branch incarnations. Their fences count as the branch's.
bool has_branch_scopes(std::string_view domain);

/// The fence that a batch gives to the scopes that it addresses in this domain.
manifest::StoredFence scope_fence_of(const MutationBatch& batch, std::string_view domain);

/// The effect of a clear.
struct FenceClear {
  struct Scope {
    std::string domain;
    std::string name;
    std::uint64_t version = 0;
  };
  /// Empty and 0 if the target is the one member of `scopes`.
  std::string branch = {};
  BranchIncarnation incarnation = {};
  /// The scopes that lose their fence.
  std::vector<Scope> scopes = {};
  /// The highest fence that is removed.
  manifest::StoredFence fence = {};
  std::string principal = {};
  std::string purpose = {};
  std::int64_t time_ms = 0;
  Position position = {};
};
Value::Object to_effect(const FenceClear& clear);
/// `corrupt` for anything that to_effect() does not return.
Result<FenceClear> decode_fence_clear(const Value::Object& effect);
/// A FenceClear without branch and scopes if the transaction clears nothing.
Result<FenceClear> fence_clear_of(const TransactionPart& part);

/// What a clear of the branch would remove.
Result<FenceClear> fences_of(const manifest::Branch& branch, const state::StateView& view);
/// Commit and replay both call it (C4). False if the branch does not exist.
[[nodiscard]] bool clear_branch_fence(manifest::BranchMap& branches, BranchIncarnation incarnation);

/// Conditions on the fence of a batch. A clear may commit at any time before the batch, so the
/// caller is asked in advance, and the sequencer applies the answers.
struct FenceLimits {
  /// Of a branch if `domain` is empty; `name` is then the branch's.
  struct Refusal {
    std::string domain;
    std::string name;
    Error error;
  };
  std::shared_ptr<const Caller> caller = {};
  /// Each applies only while its target has no fence.
  std::vector<Refusal> refusals = {};
  /// For a batch without a caller to ask: `stale_fence` if its branch's fence was cleared later.
  std::optional<Position> valid_at = {};
};
/// The caller's error if the batch would give the branch a first fence that it may not set.
Status check_first_fence(const MutationBatch& batch, const manifest::Branch& branch);

}  // namespace braid::commit
