// SPDX-License-Identifier: Apache-2.0
#include "txn/history/branches.h"

#include <string>
#include <utility>

#include "base/util/references.h"
#include "base/util/similar_name.h"
#include "base/value/value_text.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/commit/branch_change.h"
#include "txn/history/history.h"

namespace braid::history {
namespace {

/// How far a requested time may be ahead of the graph's clock.
constexpr std::int64_t kClocksDifferMs = 60'000;

/// A branch that is deleted takes the record of its expired versions with it. Holding `present`
/// has then kept only the heads that it shows.
Status check_not_deleted_since(const manifest::Root& present, const manifest::Root& latest,
                               const manifest::Branch& shown) {
  if (&present == &latest || !shown.head) return Unit{};
  const manifest::Fork& version = shown.forks.front();
  if (latest.branch(version.branch) != nullptr ||
      manifest::readers_of(latest.branches)[version.branch] >= version.position)
    return Unit{};
  for (const manifest::Branch* const branch : present.branches.list()) {
    if (branch->head && branch->head->position == version.position) return Unit{};
  }
  return Error(ErrorCode::history_reclaimed, "the branch of this commit was deleted")
      .with("commit", shown.head->id.to_string());
}

}  // namespace

Error no_branch(const manifest::Root& root, std::string_view name) {
  Error error =
      Error(ErrorCode::not_found, "there is no such branch").with("branch", std::string(name));
  if (name.size() > manifest::kBranchNameBytesMax) return error;
  if (root.branch(manifest::tag_branch_name(name)) != nullptr) {
    return error.with("remedy",
                      "this is a tag: read it with <at>, or create a branch from it"_refs);
  }
  std::vector<const manifest::Branch*> branches = root.branches.branches_and_tags();
  std::erase_if(branches, [](const manifest::Branch* branch) {
    return manifest::is_hidden(branch->name) || manifest::is_of_refresh(branch->name);
  });
  return base::suggesting(error, name, branches, [](const manifest::Branch* branch) {
    return std::string_view(branch->name);
  });
}

Result<const manifest::Branch*> find_branch(const manifest::Root& root, std::string_view name) {
  const manifest::Branch* branch = root.branch(name);
  if (branch != nullptr && !manifest::is_hidden(name)) return branch;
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
  info.name = manifest::tag_name_of(branch.name).value_or(branch.name);
  if (branch.head) info.commit = branch.head->id;
  info.version = branch.version;
  info.committed_ms = branch.committed_ms;
  return info;
}

Result<Revision> resolve_once(const Store& store, const manifest::Root& root, std::string_view text,
                              std::string_view head_branch,
                              const std::optional<CommitId>& resolved) {
  if (!resolved) return resolve(store, root, text, head_branch);
  if (resolved->ulid.is_zero()) return Revision();
  return find_by_prefix(root, resolved->to_string());
}

Status check_unmoved(std::string_view text, const Revision& now,
                     const std::optional<CommitId>& resolved) {
  const CommitId actual = now ? now->id : CommitId{};
  if (!resolved || *resolved == actual) return Unit{};
  return Error(ErrorCode::read_set_changed,
               "a concurrent commit changed a branch that this call names; run it again")
      .with("source", std::string(text))
      .with("expected", resolved->to_string())
      .with("actual", actual.to_string());
}

Result<manifest::Branch> forked_from(const Store& store, const manifest::Root& root,
                                     std::string_view from,
                                     const std::optional<CommitId>& resolved) {
  const auto branch = manifest::is_hidden(from) ? nullptr : root.branch(from);
  if (branch != nullptr && branch->head && branch->head->id == resolved)
    return manifest::fork_of(*branch);
  BRAID_ASSIGN(const Revision commit,
               resolve_once(store, root, from, manifest::kMainBranch, resolved));
  if (branch != nullptr && branch->head == commit) return manifest::fork_of(*branch);
  if (!commit) return manifest::Branch();
  return forked_from(store, root, commit->id);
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
  if (at.commit && !at.revision.empty()) {
    return Error(ErrorCode::bad_request, "specify a commit or a revision, not both")
        .with("field", "revision");
  }
  if ((at.commit || !at.revision.empty()) && at.time_ms) {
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
  } else if (!at.revision.empty()) {
    BRAID_ASSIGN(const Revision commit, resolve(store, present, at.revision, at.branch));
    if (commit) {
      BRAID_ASSIGN(shown, forked_from(store, present, commit->id));
    }
  } else if (at.time_ms) {
    BRAID_ASSIGN(const manifest::Branch* branch, find_branch(present, at.branch));
    BRAID_ASSIGN(const auto head, head_at(store, present, *branch, *at.time_ms));
    if (head) {
      BRAID_ASSIGN(shown, forked_from(store, present, head->id));
    }
  }
  auto held = store.roots.hold_as_of(present, shown.head ? shown.head->position : present.position);
  // A cleanup that did not see the root held has already published its new horizon (G7).
  const auto latest = store.roots.get();
  BRAID_TRY(commit::check_history(*latest->layers, shown));
  BRAID_TRY(check_not_deleted_since(present, *latest, shown));
  return PastBranch{std::move(held), std::move(shown)};
}

Result<CommitView> view_of(const Store& store, const manifest::Root& present,
                           const Revision& commit) {
  ReadAt at;
  if (commit) at.commit = commit->id;
  auto past = past_branch(store, present, at);
  if (!past) {
    const bool is_named = !commit || past.error().detail("commit") != nullptr;
    return is_named ? past.error() : past.error().with("commit", commit->id.to_string());
  }
  table::Image image = image_of(store, past->root, past->branch);
  return CommitView{std::move(past->root), std::move(past->branch), std::move(image)};
}

}  // namespace braid::history
