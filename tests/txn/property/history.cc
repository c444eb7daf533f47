// SPDX-License-Identifier: Apache-2.0
#include "txn/property/history.h"

#include <algorithm>
#include <iterator>
#include <set>

namespace braid::model {

std::vector<std::size_t> History::way_to(std::size_t commit) const {
  for (const auto& [name, branch] : branches) {
    const auto at = std::find(branch.commits.begin(), branch.commits.end(), commit);
    if (at != branch.commits.end()) return {branch.commits.begin(), std::next(at)};
  }
  return {};
}

std::vector<BranchInfo> History::list() const {
  std::vector<BranchInfo> list;
  for (const auto& [name, branch] : branches) {
    BranchInfo info;
    info.name = name;
    if (const Commit* newest = head(branch)) {
      info.commit = newest->id;
      info.version = Version{newest->version};
      info.committed_ms = newest->time_ms;
    }
    list.push_back(std::move(info));
  }
  return list;
}

History::Past History::at(const Branch& branch, std::int64_t time_ms) const {
  Past past{nothing, is_beginning_kept};
  for (const std::size_t commit : branch.commits) {
    if (commits[commit].time_ms > time_ms) break;
    past = {commits[commit].graph, commits[commit].is_kept};
  }
  return past;
}

void History::clean_up(const CleanupOptions& options, std::int64_t now_ms) {
  if (!options.keep_commits && !options.older_than_ms) return;
  is_beginning_kept = false;
  const std::int64_t since = now_ms - options.older_than_ms.value_or(0);
  std::set<std::size_t> kept;
  for (const auto& [name, branch] : branches) {
    const std::vector<std::size_t>& way = branch.commits;
    for (std::size_t i = 0; i < way.size(); ++i) {
      const bool was_head = i + 1 == way.size() || commits[way[i + 1]].time_ms > since;
      const bool is_among_last = options.keep_commits && way.size() - i <= *options.keep_commits;
      if (was_head || is_among_last) kept.insert(way[i]);
    }
  }
  for (std::size_t i = 0; i < commits.size(); ++i) {
    commits[i].is_kept = commits[i].is_kept && kept.contains(i);
  }
}

}  // namespace braid::model
