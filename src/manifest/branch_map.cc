// SPDX-License-Identifier: Apache-2.0
#include "manifest/branch_map.h"

#include <algorithm>
#include <utility>

namespace braid::manifest {

const Branch* BranchMap::find(std::string_view name) const {
  const BranchIncarnation* const incarnation = names_.find(name);
  return incarnation == nullptr ? nullptr : find(*incarnation);
}

const Branch* BranchMap::find(BranchIncarnation incarnation) const {
  return branches_.find(incarnation);
}

std::vector<const Branch*> BranchMap::list() const {
  std::vector<const Branch*> out;
  out.reserve(size());
  branches_.for_each([&](BranchIncarnation, const Branch& branch) { out.push_back(&branch); });
  std::ranges::sort(out, {}, &Branch::name);
  return out;
}

void BranchMap::put(Branch branch) {
  const BranchIncarnation incarnation = branch.incarnation;
  const Branch* const same = find(incarnation);
  if (same == nullptr || same->name != branch.name) {
    const BranchIncarnation* const present = names_.find(branch.name);
    if (present != nullptr) branches_.erase(*present);
    names_.put(branch.name, incarnation);
  }
  branches_.put(incarnation, std::move(branch));
}

void BranchMap::erase(std::string_view name) {
  const std::string kept(name);  // it may be that of a branch in here
  const BranchIncarnation* const incarnation = names_.find(kept);
  if (incarnation == nullptr) return;
  branches_.erase(*incarnation);
  names_.erase(kept);
}

bool operator==(const BranchMap& a, const BranchMap& b) {
  const auto all = a.list();
  const auto others = b.list();
  return std::equal(all.begin(), all.end(), others.begin(), others.end(),
                    [](const Branch* x, const Branch* y) { return *x == *y; });
}

}  // namespace braid::manifest
