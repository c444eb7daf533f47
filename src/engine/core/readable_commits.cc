// SPDX-License-Identifier: Apache-2.0
#include "engine/core/readable_commits.h"

#include <algorithm>

#include "engine/core/graph_core.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/history/history.h"

namespace braid::engine {

Result<ReadableCommits> ReadableCommits::of(const Permit& permit, const history::Store& store,
                                            const manifest::Root& root) {
  ReadableCommits commits(store);
  commits.interrupted_ = permit.interruption();
  BRAID_ASSIGN(commits.has_all_, permit.allows(need::all_branches()));
  if (commits.has_all_) return commits;
  for (const manifest::Branch* const branch : root.branches.branches_and_tags()) {
    if (manifest::is_hidden(branch->name) || !branch->head) continue;
    BRAID_ASSIGN(const bool is_allowed, permit.allows(need::read(branch->name)));
    if (!is_allowed) continue;
    commits.branches_.push_back(branch);
    commits.walk_.start_at(branch->head);
  }
  return commits;
}

Result<bool> ReadableCommits::contains(Position commit) {
  if (has_all_) return true;
  BRAID_ASSIGN(const manifest::CommitMeta meta, history::meta_at(*log_, commit));
  // First parents are tested without the walk.
  for (const manifest::Branch* const branch : branches_) {
    if (history::is_in_history(*branch, meta, commit)) return true;
  }
  for (;;) {
    BRAID_ASSIGN(const auto at, walk_.next(commit));
    if (!at) return std::binary_search(walked_.rbegin(), walked_.rend(), commit);
    walked_.push_back(at->record.position);
    if (interrupted_) BRAID_TRY(interrupted_());
  }
}

Status omit_unreadable_graph_parts(const Permit& permit, GraphCore& core,
                                   std::vector<CommitInfo>& commits) {
  const auto is_on_a_branch = [](const CommitInfo& commit) { return !commit.branch.empty(); };
  if (!permit.is_checked() || std::ranges::none_of(commits, is_on_a_branch)) return Unit{};
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_ASSIGN(ReadableCommits readable, ReadableCommits::of(permit, core.store(), *root));
  for (CommitInfo& commit : commits) {
    if (!is_on_a_branch(commit)) continue;
    BRAID_ASSIGN(const bool is_readable, readable.contains(commit.position));
    if (is_readable) continue;
    commit.parents.clear();
    commit.version = {};
    commit.sequence = {};
    commit.branch.clear();
    commit.content_hash.clear();
    commit.changes.clear();
  }
  return Unit{};
}

}  // namespace braid::engine
