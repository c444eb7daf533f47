// SPDX-License-Identifier: Apache-2.0
#include "storage/manifest/branch_map.h"

#include <gtest/gtest.h>

#include "storage/manifest/hidden_branch.h"

namespace braid::manifest {
namespace {

Branch branch_of(const char* name, std::uint64_t incarnation, std::uint64_t version = 0) {
  Branch branch;
  branch.name = name;
  branch.incarnation = BranchIncarnation{incarnation};
  branch.version = Version{version};
  return branch;
}

std::string names_of(const BranchMap& branches) {
  std::string out;
  for (const Branch* const branch : branches.list()) out += branch->name + " ";
  return out;
}

TEST(BranchMap, FindsByNameAndByIncarnationAndListsByName) {
  BranchMap branches;
  branches.put(branch_of("main", 1));
  branches.put(branch_of("b", 7));
  branches.put(branch_of("a", 9));
  EXPECT_EQ(names_of(branches), "a b main ");
  EXPECT_EQ(branches.find("b")->incarnation, BranchIncarnation{7});
  EXPECT_EQ(branches.find(BranchIncarnation{9})->name, "a");
  EXPECT_EQ(branches.find("c"), nullptr);
  EXPECT_EQ(branches.find(BranchIncarnation{2}), nullptr);
}

TEST(BranchMap, CopyKeepsABranchThatMovesOrGoes) {
  BranchMap branches;
  branches.put(branch_of("main", 1));
  branches.put(branch_of("b", 7));
  const BranchMap before = branches;
  branches.put(branch_of("b", 7, 5));
  branches.erase("main");
  EXPECT_EQ(branches.find("b")->version, Version{5});
  EXPECT_EQ(names_of(branches), "b ");
  EXPECT_EQ(before.find(BranchIncarnation{7})->version, Version{0});
  EXPECT_EQ(names_of(before), "b main ");
  EXPECT_FALSE(before == branches);
}

TEST(BranchMap, ErasesABranchByItsOwnName) {  // red under AddressSanitizer, if it is read too late
  BranchMap branches;
  branches.put(branch_of("main", 1));
  branches.put(branch_of("b", 7));
  branches.erase(branches.find("b")->name);
  EXPECT_EQ(names_of(branches), "main ");
}

TEST(BranchMap, NameThatIsUsedAgainLeavesNothingOfTheOldBranch) {
  BranchMap branches;
  branches.put(branch_of("b", 7));
  branches.put(branch_of("b", 9));
  EXPECT_EQ(branches.size(), 1U);
  EXPECT_EQ(branches.find(BranchIncarnation{7}), nullptr);
  EXPECT_EQ(branches.find("b")->incarnation, BranchIncarnation{9});
}

TEST(BranchMap, MergeReferencesAreFoundButListedApart) {
  BranchMap map;
  Branch one;
  one.incarnation = kMainIncarnation;
  one.name = kMainBranch;
  map.put(one);
  one.name = merge_reference_name(BranchIncarnation{2});
  for (const std::uint64_t created : {4U, 6U}) {
    one.incarnation = BranchIncarnation{created};
    map.put(one);
  }
  EXPECT_EQ(map.find(BranchIncarnation{4}), nullptr);
  EXPECT_EQ(map.find(one.name)->incarnation, BranchIncarnation{6});
  EXPECT_EQ(map.list().size(), 2U);
  EXPECT_EQ(map.branches_and_tags().size(), 1U);
  map.erase(one.name);
  EXPECT_EQ(map.list().size(), 1U);
}

}  // namespace
}  // namespace braid::manifest
