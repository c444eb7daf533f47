// SPDX-License-Identifier: Apache-2.0
#include "manifest/branch_map.h"

#include <algorithm>
#include <map>
#include <thread>

#include <gtest/gtest.h>

#include "env/manual.h"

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

TEST(BranchMap, NameThatIsUsedAgainLeavesNothingOfTheOldBranch) {
  BranchMap branches;
  branches.put(branch_of("b", 7));
  branches.put(branch_of("b", 9));
  EXPECT_EQ(branches.size(), 1U);
  EXPECT_EQ(branches.find(BranchIncarnation{7}), nullptr);
  EXPECT_EQ(branches.find("b")->incarnation, BranchIncarnation{9});
}

/// A map, and what it should hold.
struct Modelled {
  BranchMap branches;
  std::map<std::string, Branch> model;

  void change(env::Xoshiro256& chance, std::uint64_t names_count, std::uint64_t step) {
    const std::string name = std::to_string(chance.below(names_count));
    if (chance.one_in(2'000)) {
      branches.erase(name);
      model.erase(name);
      return;
    }
    const auto known = model.find(name);
    const bool is_new = known == model.end() || chance.one_in(2'000);
    model[name] = branch_of(name.c_str(), is_new ? step : known->second.incarnation.value, step);
    branches.put(model[name]);
  }
  bool agrees() const {
    return branches.size() == model.size() &&
           std::all_of(model.begin(), model.end(), [&](const auto& entry) {
             const Branch* const found = branches.find(entry.second.incarnation);
             return found != nullptr && *found == entry.second &&
                    found == branches.find(entry.first);
           });
  }
};

// With fewer and with more branches than BranchMoves has room for.
TEST(BranchMap, CopiesThatAllGoOnAreAsMapsOfTheirOwn) {
  for (const std::uint64_t names_count : {1U, 32U, 200U}) {
    env::Xoshiro256 chance(names_count);
    std::vector<Modelled> copies(3);
    for (std::uint64_t step = 1; step < 12'000; ++step) {
      Modelled& one = copies[step / 500 % 2 == 0 ? 0 : chance.below(copies.size())];
      one.change(chance, names_count, step);
      if (chance.one_in(100)) copies[chance.below(copies.size())] = Modelled(one);
      if (step % 13 != 0) continue;
      for (const Modelled& copy : copies) ASSERT_TRUE(copy.agrees()) << names_count << " " << step;
    }
  }
}

TEST(BranchMap, CopiesGoOnInDifferentThreads) {
  Modelled first;
  env::Xoshiro256 chance(1);
  for (std::uint64_t step = 1; step < 40; ++step) first.change(chance, 4, step);
  const auto go_on = [&first](std::uint64_t seed) {
    Modelled own = first;
    env::Xoshiro256 own_chance(seed);
    for (std::uint64_t step = 40; step < 400; ++step) {
      own.change(own_chance, 4, step);
      ASSERT_TRUE(own.agrees() && first.agrees());
    }
  };
  std::thread other(go_on, 2);
  go_on(3);
  other.join();
}

}  // namespace
}  // namespace braid::manifest
