// SPDX-License-Identifier: Apache-2.0
// The branches that an origin keeps for one clone (docs/clones.md). A *twin* has the commits of
// the clone, and is named by the clone's name, a slash and a number. The source of the clone's
// merge requests has the name itself.
// Layer: admin. Threads: one request of the clone at a time.
#pragma once

#include <optional>
#include <string>

#include "braid/graph.h"
#include "engine/core/graph_calls.h"
#include "txn/clone/messages.h"

namespace braid::engine {

/// Every step is authorised as the same step on a branch would be.
class Twins {
 public:
  /// All arguments outlive it.
  Twins(Graph& graph, GraphCore& core, const clones::Request& request)
      : graph_(graph), core_(core), request_(request) {}

  /// Returns the twin whose head is `base`, which it forks if necessary. The result is absent if
  /// that commit is no longer readable.
  Result<std::optional<std::string>> find(const std::optional<CommitId>& base);
  /// Forks a new twin from a branch.
  Result<std::string> begin_at(const std::string& from);
  /// Deletes the other twins, as far as they have only what this one or the target has too.
  Status delete_others(const std::string& twin);

  /// Merges the target and the twin on a new twin, which it returns. There is none after a conflict
  /// or if the twin has everything. In the result, the clone is ours.
  Result<std::optional<std::string>> pull(const std::string& twin, MergeResult& result);
  /// Merges the twin into the target, or into the source of the clone's merge request.
  Status push(const std::string& twin, clones::Reply& reply);

  /// The number of the clone's open merge request, or 0.
  Result<std::uint64_t> open_request() const;
  /// Whether the head of the branch contains the commit. An unknown commit is not contained.
  Result<bool> contains(const std::string& branch, const std::optional<CommitId>& commit) const;
  Result<std::optional<CommitId>> head_of(const std::string& branch) const;

 private:
  Result<std::vector<manifest::Branch>> list() const;
  Status create(const std::string& name, const std::string& from,
                const std::optional<CommitId>& resolved = {});
  Result<std::string> next_name() const;
  Status remove(const std::string& name);
  Result<bool> has_nothing_new(const manifest::Branch& other, const std::string& twin) const;
  Result<bool> is_merged(const std::string& source, const std::string& target) const;
  MergeOptions merge_options(const std::string& target, MergeStrategy strategy) const;
  /// Has the request's ways to decide conflicts.
  MergeOptions deciding_options(const std::string& target) const;
  Result<MergeResult> merge_with_resolutions(const std::string& twin);

  Graph& graph_;
  GraphCore& core_;
  const clones::Request& request_;
};

}  // namespace braid::engine
