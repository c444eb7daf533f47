// SPDX-License-Identifier: Apache-2.0
// Permit::check_commit() for the many commits of a listing: it walks the history at most once.
// Layer: core.
// Threads: one.
#pragma once

#include <functional>
#include <vector>

#include "engine/core/access/permit.h"
#include "txn/history/ancestry.h"

namespace braid::engine {

class ReadableCommits {
 public:
  /// The store and the root outlive the result.
  static Result<ReadableCommits> of(const Permit& permit, const history::Store& store,
                                    const manifest::Root& root);

  /// Whether the history of a branch that the caller may read has the graph commit, or the caller
  /// may read every branch.
  Result<bool> contains(Position commit);

 private:
  explicit ReadableCommits(const history::Store& store) : log_(&store.log), walk_(store) {}

  const log::CommitLog* log_;
  std::function<Status()> interrupted_;
  bool has_all_ = false;
  std::vector<const manifest::Branch*> branches_;
  /// The ancestors of the branches that the walk has passed, descending.
  std::vector<Position> walked_;
  history::AncestorWalk walk_;
};

/// Of each commit that also changed a graph, and that the caller may not read, leaves only what a
/// commit to a domain alone has.
Status omit_unreadable_graph_parts(const Permit& permit, GraphCore& core,
                                   std::vector<CommitInfo>& commits);

}  // namespace braid::engine
