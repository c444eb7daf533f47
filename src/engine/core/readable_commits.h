// SPDX-License-Identifier: Apache-2.0
// Permit::check_commit() for the many commits of a listing: it walks the history at most once.
// Layer: engine.
// Threads: one.
#pragma once

#include <functional>
#include <set>
#include <vector>

#include "engine/core/access/permit.h"
#include "storage/log/log.h"
#include "storage/manifest/root.h"

namespace braid::engine {

class ReadableCommits {
 public:
  /// The log and the root outlive the result.
  static Result<ReadableCommits> of(const Permit& permit, const log::CommitLog& log,
                                    const manifest::Root& root);

  /// Whether the history of a branch that the caller may read has the graph commit, or the caller
  /// may read every branch.
  Result<bool> contains(Position commit);

 private:
  explicit ReadableCommits(const log::CommitLog& log) : log_(&log) {}

  const log::CommitLog* log_;
  std::function<Status()> interrupted_;
  bool has_all_ = false;
  std::vector<const manifest::Branch*> branches_;
  /// The ancestors of the branches that the walk has passed, descending, and those it takes next.
  std::vector<Position> walked_;
  std::set<Position> frontier_;
};

/// Of each commit that also changed a graph, and that the caller may not read, leaves only what a
/// commit to a domain alone has.
Status omit_unreadable_graph_parts(const Permit& permit, GraphCore& core,
                                   std::vector<CommitInfo>& commits);

}  // namespace braid::engine
