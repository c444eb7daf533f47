// SPDX-License-Identifier: Apache-2.0
// The model of what was committed, on which branches, and what of it may have been cleaned up.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "txn/property/model.h"

namespace braid::model {

struct Commit {
  CommitId id;
  std::uint64_t version = 0;
  std::int64_t time_ms = 0;
  std::string key;
  std::shared_ptr<const Graph> graph;
  std::vector<Counts> counts;
  /// No cleanup may have given it up.
  bool is_kept = true;
};

struct Branch {
  /// Another one for each branch that has the name.
  std::uint64_t life = 0;
  /// From the first commit to the head, those of what it was forked from too.
  std::vector<std::size_t> commits;
};

struct History {
  explicit History(std::size_t types) : nothing(std::make_shared<const Graph>(types)) {}

  const Commit* head(const Branch& branch) const {
    return branch.commits.empty() ? nullptr : &commits[branch.commits.back()];
  }
  const std::shared_ptr<const Graph>& graph(const Branch& branch) const {
    return branch.commits.empty() ? nothing : head(branch)->graph;
  }
  /// The way to a commit along any branch that has it; empty: none has.
  std::vector<std::size_t> way_to(std::size_t commit) const;
  std::vector<BranchInfo> list() const;

  /// What a branch showed at a time.
  struct Past {
    std::shared_ptr<const Graph> graph;
    bool is_kept = true;
  };
  Past at(const Branch& branch, std::int64_t time_ms) const;
  void clean_up(const CleanupOptions& options, std::int64_t now_ms);

  const std::shared_ptr<const Graph> nothing;
  std::map<std::string, Branch> branches;
  std::vector<Commit> commits;  // number i has the version i + 1
  /// No cleanup may have given up how branches were before their first commit.
  bool is_beginning_kept = true;
};

}  // namespace braid::model
