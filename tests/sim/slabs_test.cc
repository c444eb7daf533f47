// SPDX-License-Identifier: Apache-2.0
// The allocator of the soak build, on which its verdicts rest.
#include "sim/slabs.h"

#include <algorithm>
#include <memory>
#include <span>
#include <vector>

#include <gtest/gtest.h>

#include "env/manual.h"

namespace braid::sim {
namespace {

using TwoSlabs = Slabs<2>;

/// Objects of 1 KiB, 32 to a slab, until there is no room.
std::vector<void*> fill(TwoSlabs& slabs) {
  std::vector<void*> objects;
  while (void* const object = slabs.allocate(1024)) objects.push_back(object);
  return objects;
}

TEST(Slabs, EmptyAndLargeObjectsAreLeftToOthers) {
  const auto slabs = std::make_unique<TwoSlabs>();
  EXPECT_EQ(slabs->allocate(0), nullptr);
  EXPECT_EQ(slabs->allocate(1025), nullptr);
  EXPECT_EQ(slabs->allocate(SIZE_MAX), nullptr);
}

TEST(Slabs, OwnTheirObjectsAndNothingAround) {
  const auto slabs = std::make_unique<TwoSlabs>();
  const std::vector<void*> objects = fill(*slabs);
  for (void* const object : objects) EXPECT_TRUE(slabs->owns(object));
  EXPECT_FALSE(slabs->owns(nullptr));
  EXPECT_FALSE(slabs->owns(slabs.get()));
  EXPECT_FALSE(slabs->owns(static_cast<char*>(objects.back()) + 1024));
}

TEST(Slabs, OneIsUsedAgainOnlyWhenItsLastObjectIsGone) {
  const auto slabs = std::make_unique<TwoSlabs>();
  const std::vector<void*> objects = fill(*slabs);
  ASSERT_EQ(objects.size(), 64U);
  for (std::size_t i = 32; i < 64; ++i) {
    EXPECT_EQ(slabs->allocate(1), nullptr) << i;
    slabs->deallocate(objects[i]);
  }
  EXPECT_EQ(fill(*slabs), std::vector(objects.begin() + 32, objects.end()));
}

TEST(Slabs, OpenOneThatFallsEmptyIsNotGivenOutTwice) {
  const auto slabs = std::make_unique<TwoSlabs>();
  slabs->deallocate(slabs->allocate(1024));
  EXPECT_EQ(fill(*slabs).size(), 63U);
}

TEST(Slabs, ObjectsOfAnySizeAndLifeAreAlignedAndKeepTheirBytes) {
  const auto slabs = std::make_unique<Slabs<51>>();  // one for each that lives, and the open one
  env::Xoshiro256 chance(1);
  std::vector<std::span<std::uint8_t>> living(50);
  for (int step = 0; step < 20'000; ++step) {
    const auto number = static_cast<std::uint8_t>(chance.below(living.size()));
    std::span<std::uint8_t>& object = living[number];
    ASSERT_EQ(std::count(object.begin(), object.end(), number), std::ssize(object));
    if (!object.empty()) slabs->deallocate(object.data());
    const std::size_t bytes = 1 + chance.below(1024);
    void* const place = slabs->allocate(bytes);
    ASSERT_NE(place, nullptr);
    ASSERT_EQ(reinterpret_cast<std::uintptr_t>(place) % alignof(std::max_align_t), 0U);
    object = {static_cast<std::uint8_t*>(place), bytes};
    std::fill(object.begin(), object.end(), number);
  }
}

}  // namespace
}  // namespace braid::sim
