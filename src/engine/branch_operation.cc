// SPDX-License-Identifier: Apache-2.0
// Graph::create_branch, delete_branch, branches and reading the past: all rest on what a branch
// would be that was forked from a commit.
#include <functional>

#include "base/coding.h"
#include "columnar/value_text.h"
#include "commit/branch_change.h"
#include "engine/graph_core.h"
#include "engine/history.h"
#include "engine/snapshot_core.h"
#include "engine/write_operation.h"

namespace braid::engine {
namespace {

/// By how much whoever asks for the present may be ahead of the graph's clock.
constexpr std::int64_t kClocksDifferMs = 60'000;

BranchInfo info_of(const manifest::Branch& branch) {
  BranchInfo info;
  info.name = branch.name;
  if (branch.head) info.commit = branch.head->id;
  info.version = branch.version;
  info.committed_ms = branch.committed_ms;
  return info;
}

BranchReceipt receipt_of(const commit::BranchOutcome& outcome) {
  const commit::MutationBatch& batch = outcome.recorded.batch;
  return {info_of(outcome.recorded.change.branch), outcome.position, batch.idempotency_key,
          batch.created_at_ms + commit::kKeyValidMs, outcome.replayed};
}

WriteOptions who_of(std::string_view name, const BranchOptions& options) {
  WriteOptions who;
  who.branch = name;
  who.key = options.key;
  who.actor = options.actor;
  who.purpose = options.purpose;
  who.fence = options.fence;
  return who;
}

/// `request`: what the client sent, besides the name.
Result<commit::MutationBatch> branch_batch(const Gateway& gateway, Method method,
                                           std::string_view name, const BranchOptions& options,
                                           std::string_view request) {
  manifest::Branch named;  // it is meant by its name
  named.name = name;
  BRAID_ASSIGN(commit::MutationBatch batch,
               gateway.make_batch(method, named, who_of(name, options)));
  batch.request_digest = base::sha256({traits_of(method).surface, "\n", name, "\n", request});
  return batch;
}

/// Of a load whose branch may have been made, and nothing else: it is to be sent again with its own
/// key, and not with that of the branch.
Error unknown_to_load(const Error& error, const commit::MutationBatch& batch) {
  Error out(error.code(), error.message());
  if (const std::string* const cause = error.detail("cause")) out = out.with("cause", *cause);
  return commit::with_key(out, batch);
}

/// What is to be done once the key is known to be unused.
using BranchPlan = std::function<Result<commit::BranchChange>(const manifest::Root&)>;

/// Asks for a branch to come or go.
Result<BranchReceipt> change_branch(GraphCore& core, const Gateway& gateway, std::string_view name,
                                    const BranchOptions& options, std::string_view request,
                                    const BranchPlan& plan) {
  // Before the key is looked for: a branch that is gone here was perhaps deleted with it.
  BRAID_ASSIGN(const auto present, core.root());
  commit::BranchRequest change;
  BRAID_ASSIGN(change.batch, branch_batch(gateway, gateway.method(), name, options, request));
  if (!options.key.empty()) {
    BRAID_ASSIGN(const auto answered, gateway.find_answer(change.batch));
    if (answered) {
      BRAID_ASSIGN(const commit::BranchOutcome stored,
                   commit::branch_outcome_at(core.log(), answered->receipt.position));
      return receipt_of(stored);
    }
  }
  BRAID_ASSIGN(change.change, plan(*present));
  BRAID_TRY(core.mutable_names().remember(change.batch.context.principal, options.actor));
  BRAID_ASSIGN(const commit::BranchOutcome outcome, gateway->change_branch(std::move(change)));
  return receipt_of(outcome);
}

}  // namespace

Result<manifest::Branch> GraphCore::forked_from(const manifest::Root& root,
                                                std::string_view from) const {
  if (const manifest::Branch* branch = root.branch(from)) return manifest::fork_of(*branch);
  const auto commit = Ulid::parse(from);
  if (commit) return forked_from(root, CommitId{*commit});
  return no_branch(root, from);
}

Result<manifest::Branch> GraphCore::forked_from(const manifest::Root& root,
                                                const CommitId& commit) const {
  BRAID_ASSIGN(const ReadCommit read, find_commit(*this, root, commit));
  auto fork = manifest::fork_at(root.branches, *read.commit.meta, read.record.position);
  if (fork) return *std::move(fork);
  return Error(ErrorCode::history_reclaimed, "the branch of this commit was deleted")
      .with("commit", commit.to_string());
}

Result<BranchReceipt> GraphCore::create_branch(std::string_view name,
                                               const BranchOptions& options) {
  BRAID_ASSIGN(const Gateway gateway, enter(Method::create_branch, who_of(name, options)));
  return make_branch(gateway, name, options);
}

Result<BranchReceipt> GraphCore::make_branch(const Gateway& gateway, std::string_view name,
                                             const BranchOptions& options) {
  BRAID_ASSERT(gateway.method() == Method::create_branch);
  BRAID_TRY(manifest::check_branch_name(name));
  if (options.fence) {
    return Error(ErrorCode::bad_request, "a new branch gets its fence with its first change")
        .with("field", "fence");
  }
  const auto plan = [&](const manifest::Root& root) -> Result<commit::BranchChange> {
    commit::BranchChange change;
    BRAID_ASSIGN(change.branch, forked_from(root, options.from));
    change.branch.name = name;
    return change;
  };
  return change_branch(*this, gateway, name, options, options.from, plan);
}

Result<manifest::Branch> GraphCore::target_of(const manifest::Root& root,
                                              const LoadOptions& options) const {
  if (options.from.empty() || root.branch(options.branch) != nullptr) {
    BRAID_ASSIGN(const manifest::Branch* there, find_branch(root, options.branch));
    return *there;
  }
  BRAID_TRY(manifest::check_branch_name(options.branch));
  BRAID_ASSIGN(manifest::Branch branch, forked_from(root, options.from));
  branch.name = options.branch;
  return branch;
}

Result<commit::Outcome> GraphCore::commit_on_new_branch(const Gateway& gateway,
                                                        commit::MutationBatch& batch,
                                                        const LoadOptions& options,
                                                        const CommitOnRoot& commit) {
  BranchOptions who;
  who.from = options.from;
  who.actor = options.actor;
  who.purpose = options.purpose;
  const auto created = make_branch(gateway, options.branch, who);
  if (!created && created.error().code() == ErrorCode::outcome_unknown) {
    return unknown_to_load(created.error(), batch);
  }
  if (!created && created.error().code() != ErrorCode::already_exists) return created.error();
  BRAID_ASSIGN(const auto root, this->root());
  BRAID_ASSIGN(const manifest::Branch* branch, find_branch(*root, options.branch));
  const auto answer = [&]() -> Result<commit::Outcome> {
    // Another load of this key may be done: before this branch came, or on it.
    BRAID_ASSIGN(auto known, gateway.stored_answer(batch));
    if (known) return *std::move(known);
    batch.scope.branch = branch->incarnation;
    return commit(root);
  };
  auto outcome = answer();
  const bool is_needed = outcome ? outcome->receipt.position.value >= branch->incarnation.value
                                 : outcome.error().code() == ErrorCode::outcome_unknown;
  if (!created || is_needed) return outcome;
  // Others may have been there before it was looked up.
  const bool is_as_made =
      branch->incarnation.value == created->position.value && branch->version == created->version;
  if (!is_as_made) return outcome;
  commit::BranchRequest undo;
  undo.change = {commit::BranchChange::Kind::deleted, *branch};
  auto undoing = branch_batch(gateway, Method::delete_branch, options.branch, who, {});
  if (!undoing) return outcome;
  undo.batch = *std::move(undoing);
  undo.if_unmoved = true;
  // If it cannot go, or somebody writes to it by now, it stays as what it was forked from.
  static_cast<void>(gateway->change_branch(std::move(undo)).ok());
  return outcome;
}

Result<BranchReceipt> GraphCore::delete_branch(std::string_view name,
                                               const BranchOptions& options) {
  BRAID_ASSIGN(const Gateway gateway, enter(Method::delete_branch, who_of(name, options)));
  if (name == manifest::kMainBranch) {
    return Error(ErrorCode::bad_request, "the main branch cannot be deleted")
        .with("branch", std::string(name));
  }
  const auto plan = [&](const manifest::Root& root) -> Result<commit::BranchChange> {
    BRAID_ASSIGN(const manifest::Branch* branch, find_branch(root, name));
    return commit::BranchChange{commit::BranchChange::Kind::deleted, *branch};
  };
  return change_branch(*this, gateway, name, options, {}, plan);
}

Result<std::vector<BranchInfo>> GraphCore::branches() {
  BRAID_ASSIGN(const auto present, root());
  std::vector<BranchInfo> out;
  for (const manifest::Branch* const branch : present->branches.list()) {
    out.push_back(info_of(*branch));
  }
  return out;
}

Result<std::shared_ptr<const SnapshotCore>> GraphCore::snapshot(const ReadAt& at) {
  if (at.commit && at.time_ms) {
    return Error(ErrorCode::bad_request, "a graph is read at a commit or at a time, not at both")
        .with("field", "time_ms");
  }
  if (!at.commit && !at.time_ms) return snapshot(at.branch);
  if (at.time_ms && *at.time_ms > log_->clock_ms() + kClocksDifferMs) {
    return Error(ErrorCode::bad_request, "the time to read the graph at is in the future")
        .with("field", "time_ms")
        .with("now", columnar::to_text(DateTime{log_->clock_ms()}));
  }
  BRAID_ASSIGN(const auto present, root());
  manifest::Branch shown;
  if (at.commit) {
    BRAID_ASSIGN(shown, forked_from(*present, *at.commit));
  } else {
    BRAID_ASSIGN(const manifest::Branch* branch, find_branch(*present, at.branch));
    BRAID_ASSIGN(const auto head, head_at(*this, *present, *branch, *at.time_ms));
    if (head) {
      BRAID_ASSIGN(shown, forked_from(*present, head->id));
    }
  }
  const auto held = roots_.hold_as_of(*present, shown.head ? shown.head->position : Position{});
  // A cleanup that did not see it held has published what it gives up (G7).
  BRAID_TRY(commit::check_history(*roots_.get()->layers, shown));
  return std::make_shared<const SnapshotCore>(shared_from_this(), held, std::move(shown));
}

}  // namespace braid::engine
