// SPDX-License-Identifier: Apache-2.0
#include "history/branches.h"

#include <string>
#include <utility>

#include "base/similar_name.h"
#include "columnar/value_text.h"
#include "commit/branch_change.h"
#include "history/history.h"

namespace braid::history {
namespace {

/// How far a requested time may be ahead of the graph's clock.
constexpr std::int64_t kClocksDifferMs = 60'000;

}  // namespace

Error no_branch(const manifest::Root& root, std::string_view name) {
  const Error error =
      Error(ErrorCode::not_found, "there is no such branch").with("branch", std::string(name));
  return base::suggesting(error, name, root.branches.list(), [](const manifest::Branch* branch) {
    return std::string_view(branch->name);
  });
}

Result<const manifest::Branch*> find_branch(const manifest::Root& root, std::string_view name) {
  const manifest::Branch* branch = root.branch(name);
  if (branch != nullptr) return branch;
  return no_branch(root, name);
}

manifest::Branch branch_or_name(const manifest::Root& root, std::string_view name) {
  if (const manifest::Branch* const branch = root.branch(name)) return *branch;
  manifest::Branch gone;
  gone.name = name;
  return gone;
}

BranchInfo info_of(const manifest::Branch& branch) {
  BranchInfo info;
  info.name = branch.name;
  if (branch.head) info.commit = branch.head->id;
  info.version = branch.version;
  info.committed_ms = branch.committed_ms;
  return info;
}

Result<manifest::Branch> forked_from(const Store& store, const manifest::Root& root,
                                     std::string_view from) {
  if (const manifest::Branch* branch = root.branch(from)) return manifest::fork_of(*branch);
  const auto commit = Ulid::parse(from);
  if (commit) return forked_from(store, root, CommitId{*commit});
  return no_branch(root, from);
}

Result<manifest::Branch> forked_from(const Store& store, const manifest::Root& root,
                                     const CommitId& commit) {
  BRAID_ASSIGN(const ReadCommit read, find_commit(store, root, commit));
  if (!read.commit.meta) {
    return Error(ErrorCode::bad_request, "this commit changed no graph data and is on no branch")
        .with("commit", commit.to_string())
        .with("remedy", "name a commit from the log of a branch");
  }
  auto fork = manifest::fork_at(root.branches, *read.commit.meta, read.record.position);
  if (fork) return *std::move(fork);
  return Error(ErrorCode::history_reclaimed, "the branch of this commit was deleted")
      .with("commit", commit.to_string());
}

Result<PastBranch> past_branch(const Store& store, const manifest::Root& present,
                               const ReadAt& at) {
  if (at.commit && at.time_ms) {
    return Error(ErrorCode::bad_request, "a graph is read at a commit or at a time, not at both")
        .with("field", "time_ms");
  }
  if (at.time_ms && *at.time_ms > store.log.clock_ms() + kClocksDifferMs) {
    return Error(ErrorCode::bad_request, "the time to read the graph at is in the future")
        .with("field", "time_ms")
        .with("now", columnar::to_text(DateTime{store.log.clock_ms()}));
  }
  manifest::Branch shown;
  if (at.commit) {
    BRAID_ASSIGN(shown, forked_from(store, present, *at.commit));
  } else if (at.time_ms) {
    BRAID_ASSIGN(const manifest::Branch* branch, find_branch(present, at.branch));
    BRAID_ASSIGN(const auto head, head_at(store, present, *branch, *at.time_ms));
    if (head) {
      BRAID_ASSIGN(shown, forked_from(store, present, head->id));
    }
  }
  auto held = store.roots.hold_as_of(present, shown.head ? shown.head->position : Position{});
  // A cleanup that did not see the root held has already published its new horizon (G7).
  BRAID_TRY(commit::check_history(*store.roots.get()->layers, shown));
  return PastBranch{std::move(held), std::move(shown)};
}

}  // namespace braid::history
