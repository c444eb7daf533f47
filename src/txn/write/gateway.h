// SPDX-License-Identifier: Apache-2.0
// The way in for changes: one table has the public methods that change a graph, and whoever wants
// its sequencer names the one it is at work for.
//
// The steps of a change, in their order:
//   admission                     check_writable, Sequencer::admit  |
//   whose request it is           check_options                     | Writer::enter
//   authorisation                 authorise                         |
//   its batch                     Gateway::make_batch
//   a known key                   Gateway::find_answer; of a load, answered()
//   fence, version, head          commit::check_conditions
//   execution on a snapshot       commit_attempts, commit_built (write_operation.h)
//   all again, in order; binding  commit::GroupDecision::decide
//   append, publish, acknowledge  commit::Sequencer::append, publish, tell
//
// Invariants
//   G13 Nobody reaches the sequencer but who entered by a method of the table, and the upkeep that
//       the core itself started.
//   G14 Who is denied changes nothing and learns nothing of the graph: not whether a branch is
//       there, nor what a key was answered with.
//   G16 A key counts as unused only if the log has no record of it, also while the outcome of a
//       group is unknown: a refusal of what a retry asks for says that no attempt which had
//       ended before it began is there.
// Threads: any.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "braid/graph_types.h"
#include "txn/commit/sequencer.h"

namespace braid::write {

class Rehearsal;
class Writer;

/// What a method writes. The rest follows from it.
enum class Writes : std::uint8_t {
  rows,      ///< commits: each has a key, an author, a stored receipt, and an event for projections
  branches,  ///< the same without content: projections have nothing to hear
  domains,   ///< as `rows`, but the batch has a native scope, and the domains emit the events
  layers,    ///< how content is kept: no commit, no author, and repeating it does no harm
};

// X(method, surface, writes, permission): as in Graph and GraphCore, as the log calls it, what it
// writes, what it needs.
#define BRAID_CHANGING_METHODS(X)                            \
  X(load, "load", rows, kChangeRows)                         \
  X(mutate, "mutate", rows, kChangeRows)                     \
  X(apply, "apply", rows, kChangeRows)                       \
  X(replace, "replace", rows, kChangeRows)                   \
  X(commit, "transaction", domains, kChangeDomain)           \
  X(merge, "merge", rows, kChangeRows)                       \
  X(resolve_conflicts, "merge resolve", rows, kChangeRows)   \
  X(abort_merge, "merge abort", rows, kChangeRows)           \
  X(revert, "revert", rows, kChangeRows)                     \
  X(cherry_pick, "cherry-pick", rows, kChangeRows)           \
  X(apply_schema, "schema apply", rows, kChangeSchema)       \
  X(create_tag, "tag create", branches, kChangeTags)         \
  X(delete_tag, "tag delete", branches, kChangeTags)         \
  X(create_branch, "branch create", branches, kCreateBranch) \
  X(delete_branch, "branch delete", branches, kDeleteBranch) \
  X(optimize, "optimize", layers, kOptimize)                 \
  X(cleanup, "cleanup", layers, kCleanup)                    \
  X(erase, "erase", branches, kErase)                        \
  X(clear_fence, "fence clear", branches, kClearFence)       \
  X(review, "review", domains, kChangeDomain)                \
  X(join, "join", rows, kChangeRows)                         \
  X(receive, "pull", rows, kChangeRows)

enum class Method : std::uint8_t {
#define BRAID_METHOD(method, ...) method,
  BRAID_CHANGING_METHODS(BRAID_METHOD)
#undef BRAID_METHOD
};

/// A row of the table.
struct MethodTraits {
  std::string_view surface;
  Writes writes;
  Permission permission;
};

constexpr MethodTraits traits_of(Method method) {
  constexpr std::array kRows = {
#define BRAID_ROW(method, surface, writes, permission) \
  MethodTraits{surface, Writes::writes, Permission::permission},
      BRAID_CHANGING_METHODS(BRAID_ROW)
#undef BRAID_ROW
  };
  return kRows[static_cast<std::size_t>(method)];
}

/// What Writer::enter() gives: the sequencer, for one method. The graph outlives it.
class Gateway {
 public:
  Method method() const { return method_; }
  const Writer& writer() const { return *writer_; }
  commit::Sequencer* operator->() const { return sequencer_; }

  /// Null unless the write is rehearsed or performed (rehearsal.h).
  Rehearsal* rehearsal() const { return rehearsal_; }
  bool is_rehearsing() const;
  /// Those of the sequencer. In a rehearsal they append nothing.
  Result<commit::Outcome> commit(commit::PreparedChange&& change) const;
  Result<commit::BranchOutcome> change_branch(commit::BranchRequest request) const;

  /// Without the digest of the request. `method`: its own, or one that takes back what it did.
  /// `bad_request`, `resource_limit`.
  Result<commit::MutationBatch> make_batch(Method method, const manifest::Branch& branch,
                                           const WriteOptions& options) const;
  /// Validates domain operations and adds them to the batch and to its request digest.
  /// `bad_request`, `unsupported`, `resource_limit`; errors of DomainHandler::validate().
  Status add_operations(commit::MutationBatch& batch,
                        std::span<const DomainRequest> operations) const;
  /// A root that knows whether the batch's key was used: a dead owner's intent on it is ended, and
  /// a log that may have it unseen is recovered (G16). `busy`, `unavailable`.
  Result<std::shared_ptr<const manifest::Root>> root_for_key(
      const commit::MutationBatch& batch) const;
  /// What the batch's key was answered with, if it was used. `idempotency_conflict`; errors of
  /// root_for_key().
  Result<std::optional<commit::Outcome>> find_answer(const commit::MutationBatch& batch) const;
  /// The same of the newest root as it is. `unavailable`: a closed graph knows no keys.
  Result<std::optional<commit::Outcome>> stored_answer(const commit::MutationBatch& batch) const;
  /// Appends a receipt without a commit, whose one operation is named `surface`.
  /// `returned` is the body of its section of that name, or empty. It is refused if there has been
  /// an erasure after `read_at`.
  Status append_marker(std::string_view surface, const WriteOptions& options,
                       std::string returned = {}, Position read_at = {}) const;

 private:
  friend class Writer;
  Gateway(Method method, const Writer& writer, commit::Sequencer& sequencer, Rehearsal* rehearsal)
      : method_(method), writer_(&writer), sequencer_(&sequencer), rehearsal_(rehearsal) {}

  Method method_;
  const Writer* writer_;
  commit::Sequencer* sequencer_;
  Rehearsal* rehearsal_;
};

}  // namespace braid::write
