// SPDX-License-Identifier: Apache-2.0
// Finds branches by name, and the state of a branch at an earlier commit or time.
// Threads: any.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "braid/graph_types.h"
#include "storage/manifest/root.h"
#include "txn/history/ancestry.h"
#include "txn/history/store.h"

namespace braid::history {

/// `not_found` for a branch name, with a suggestion if a similar name exists.
Error no_branch(const manifest::Root& root, std::string_view name);
/// Errors: no_branch().
Result<const manifest::Branch*> find_branch(const manifest::Root& root, std::string_view name);
/// The branch, or one with this name and no incarnation if it does not exist. A retry needs that to
/// find its receipt after the branch was deleted.
manifest::Branch branch_or_name(const manifest::Root& root, std::string_view name);
BranchInfo info_of(const manifest::Branch& branch);

/// As resolve(), but `resolved` (WriteOptions::resolved) takes the place of the text if it is set.
Result<Revision> resolve_once(const Store& store, const manifest::Root& root, std::string_view text,
                              std::string_view head_branch,
                              const std::optional<CommitId>& resolved);
/// `read_set_changed` if `resolved` is set, and the revision `text` is at another commit `now`.
Status check_unmoved(std::string_view text, const Revision& now,
                     const std::optional<CommitId>& resolved);

/// The initial state of a branch forked from `from`: any revision. `resolved` is as above.
Result<manifest::Branch> forked_from(const Store& store, const manifest::Root& root,
                                     std::string_view from,
                                     const std::optional<CommitId>& resolved = {});
/// `not_found`; `history_reclaimed` if no existing branch contains the commit.
Result<manifest::Branch> forked_from(const Store& store, const manifest::Root& root,
                                     const CommitId& commit);

/// A branch as it was at an earlier commit. Holding `root` keeps cleanup from removing its data.
struct PastBranch {
  std::shared_ptr<const manifest::Root> root;
  manifest::Branch branch;
};
/// Without a commit, a revision or a time in `at`, it is the empty graph. Errors: those of
/// Graph::read().
Result<PastBranch> past_branch(const Store& store, const manifest::Root& present, const ReadAt& at);

/// The rows and the schema of one commit.
struct CommitView {
  /// Keeps cleanup from removing what the image reads.
  std::shared_ptr<const manifest::Root> root;
  /// A branch with the commit as its head.
  manifest::Branch branch;
  table::Image image;
  /// The rows that the image has beyond the commit, on a private fork.
  std::span<const table::ChangeSet> uncommitted = {};
  /// The schema of those rows, if it is not that of the commit.
  std::shared_ptr<const table::SchemaVersion> uncommitted_version = nullptr;

  const table::SchemaVersion& version() const {
    return uncommitted_version != nullptr ? *uncommitted_version
                                          : *root->catalogs->at(branch.catalog);
  }
};
/// `history_reclaimed` if the commit is no longer readable.
Result<CommitView> view_of(const Store& store, const manifest::Root& present,
                           const Revision& commit);

}  // namespace braid::history
