// SPDX-License-Identifier: Apache-2.0
#include "storage/manifest/branch_map.h"

#include <algorithm>
#include <utility>

#include "storage/manifest/hidden_branch.h"

namespace braid::manifest {

std::uint64_t BranchMap::HashOfIncarnation::operator()(BranchIncarnation incarnation) const {
  // The finalizer of SplitMix64 (G. Steele, D. Lea, C. Flood, 2014).
  std::uint64_t mixed = incarnation.value + 0x9E3779B97F4A7C15;
  mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
  mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
  return mixed ^ (mixed >> 31);
}

const Branch* BranchMap::find(std::string_view name) const {
  const BranchIncarnation* const incarnation = names_.find(name);
  return incarnation == nullptr ? nullptr : find(*incarnation);
}

const Branch* BranchMap::find(BranchIncarnation incarnation) const {
  const Branch* const found = branches_.find(incarnation);
  return found != nullptr ? found : merge_references_.find(incarnation);
}

BranchMap::ByIncarnation& BranchMap::map_of(std::string_view name) {
  return is_merge_reference(name) ? merge_references_ : branches_;
}

std::vector<const Branch*> BranchMap::unordered() const {
  std::vector<const Branch*> out;
  out.reserve(size());
  for (const ByIncarnation* const map : {&branches_, &merge_references_})
    map->for_each([&](BranchIncarnation, const Branch& branch) { out.push_back(&branch); });
  return out;
}

std::vector<const Branch*> BranchMap::list() const {
  std::vector<const Branch*> out = unordered();
  std::ranges::sort(out, {}, &Branch::name);
  return out;
}

std::vector<const Branch*> BranchMap::branches_and_tags() const {
  std::vector<const Branch*> out;
  branches_.for_each([&](BranchIncarnation, const Branch& branch) { out.push_back(&branch); });
  std::ranges::sort(out, {}, &Branch::name);
  return out;
}

void BranchMap::put(Branch branch) {
  const BranchIncarnation incarnation = branch.incarnation;
  ByIncarnation& map = map_of(branch.name);
  const Branch* const same = find(incarnation);
  if (same == nullptr || same->name != branch.name) {
    const BranchIncarnation* const present = names_.find(branch.name);
    if (present != nullptr) map.erase(*present);
    if (present == nullptr && !is_hidden(branch.name)) ++visible_count_;
    if (incarnation == kMainIncarnation) role_ = branch.role;
    names_.put(branch.name, incarnation);
  }
  map.put(incarnation, std::move(branch));
}

void BranchMap::erase(std::string_view name) {
  const std::string kept(name);  // it may be that of a branch in here
  const BranchIncarnation* const incarnation = names_.find(kept);
  if (incarnation == nullptr) return;
  map_of(kept).erase(*incarnation);
  names_.erase(kept);
  if (!is_hidden(kept)) --visible_count_;
}

bool operator==(const BranchMap& a, const BranchMap& b) {
  const auto all = a.list();
  const auto others = b.list();
  return std::equal(all.begin(), all.end(), others.begin(), others.end(),
                    [](const Branch* x, const Branch* y) { return *x == *y; });
}

}  // namespace braid::manifest
