// SPDX-License-Identifier: Apache-2.0
// The living branches of a graph, by name and by incarnation. Each commit makes a new one and each
// reader holds one: copies share what they have in common, so that neither depends on how many
// branches there are.
// Threads: as the standard containers; copies may be used from different threads at once.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/hash.h"
#include "base/util/persistent_map.h"
#include "storage/manifest/branch.h"

namespace braid::manifest {

class BranchMap {
 public:
  std::size_t size() const { return names_.size(); }
  bool empty() const { return names_.empty(); }
  /// Whether a write may take part in a merge: there is a second branch, here or in the origin of
  /// a clone. Tags and merge references do not count.
  bool has_several() const { return visible_count_ > 1 || role_ == Role::kClone; }
  /// The role of main, which never changes.
  Role role() const { return role_; }

  /// nullptr if there is none. Valid as long as this map, or a copy of it, is not changed.
  const Branch* find(std::string_view name) const;
  const Branch* find(BranchIncarnation incarnation) const;
  /// All of them, in order of their names. Valid as what find() returns.
  std::vector<const Branch*> list() const;
  /// The same without the merge references, of which there is one for each merged branch.
  std::vector<const Branch*> branches_and_tags() const;
  std::vector<const Branch*> unordered() const;

  /// Adds the branch, or replaces the one of its name.
  void put(Branch branch);
  /// Nothing if there is none.
  void erase(std::string_view name);

  friend bool operator==(const BranchMap& a, const BranchMap& b);

 private:
  struct HashOfName {
    std::uint64_t operator()(std::string_view name) const { return base::xxh3_128(name).low; }
  };
  struct HashOfIncarnation {
    std::uint64_t operator()(BranchIncarnation incarnation) const;
  };

  using ByIncarnation = base::PersistentMap<BranchIncarnation, Branch, HashOfIncarnation>;

  ByIncarnation& map_of(std::string_view name);

  ByIncarnation branches_;
  ByIncarnation merge_references_;
  base::PersistentMap<std::string, BranchIncarnation, HashOfName> names_;
  std::size_t visible_count_ = 0;
  Role role_ = Role::kPlain;
};

}  // namespace braid::manifest
