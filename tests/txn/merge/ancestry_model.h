// SPDX-License-Identifier: Apache-2.0
// A brute-force model of merge bases. A commit is an index into a list, and has the indexes of
// earlier commits as its `parents`.
#pragma once

#include <cstddef>
#include <set>
#include <vector>

namespace braid::merge_model {

template <class Commits>
std::set<std::size_t> ancestors_of(const Commits& commits, std::set<std::size_t> found) {
  for (std::size_t i = commits.size(); i-- > 0;) {
    if (found.contains(i)) found.insert(commits[i].parents.begin(), commits[i].parents.end());
  }
  return found;
}

/// The ancestors of both `second` and one of `first` that are not ancestors of another such one,
/// newest first.
template <class Commits>
std::vector<std::size_t> bases_of(const Commits& commits, const std::set<std::size_t>& first,
                                  std::size_t second) {
  std::set<std::size_t> common = ancestors_of(commits, first);
  const std::set<std::size_t> others = ancestors_of(commits, {second});
  std::erase_if(common, [&](std::size_t commit) { return !others.contains(commit); });
  std::vector<std::size_t> bases;
  while (!common.empty()) {
    bases.push_back(*common.rbegin());
    for (const std::size_t commit : ancestors_of(commits, {bases.back()})) common.erase(commit);
  }
  return bases;
}

}  // namespace braid::merge_model
