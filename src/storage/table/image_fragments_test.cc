// SPDX-License-Identifier: Apache-2.0
// Images whose rows are in fragments too.
#include <map>
#include <optional>

#include "base/env/seeded_random.h"
#include "support/pinned_world.h"

namespace braid::table {
namespace {

// T11
TEST(PinnedImage, NewestOfDeltaRowsAndFragmentsCounts) {
  PinnedWorld world;
  world.set_age("a", 1);                           // 1
  world.set_age("b", 1);                           // 2
  world.pin_ages({{"b", 3}, {"c", 3}});            // 3
  world.set_age("c", 4);                           // 4
  world.pin_ages({{"a", 5}, {"c", 5}, {"d", 5}});  // 5
  world.remove("d");                               // 6
  world.remove("a");                               // 7
  world.pin_ages({{"a", 8}});                      // 8

  EXPECT_EQ(rows_of(world.pinned_image()), "a=8@8 b=3@3 c=5@5");
  EXPECT_EQ(rows_of(world.pinned_image({{kMain, Position{4}}})), "a=1@1 b=3@3 c=4@4");
  EXPECT_EQ(rows_of(world.pinned_image({{kMain, Position{5}}})), "a=5@5 b=3@3 c=5@5 d=5@5");
  EXPECT_EQ(rows_of(world.pinned_image({{kMain, Position{7}}})), "b=3@3 c=5@5");
  EXPECT_EQ(rows_of(world.pinned_image({{kMain, Position{2}}})), "a=1@1 b=1@2");
}

TEST(Layers, OverlapIsHowManyFragmentsMayHaveOneId) {
  const auto overlap = [](const std::vector<std::pair<std::string, std::string>>& ranges) {
    std::vector<PinnedFragment> fragments;
    for (const auto& [first, last] : ranges) {
      Pin pin;
      pin.summary.first_id = first;
      pin.summary.last_id = last;
      fragments.push_back({Position{1}, std::make_shared<const Pin>(pin)});
    }
    return overlap_of(fragments);
  };
  EXPECT_EQ(overlap({}), 0U);
  EXPECT_EQ(overlap({{"a", "a"}}), 1U);
  EXPECT_EQ(overlap({{"a", "c"}, {"d", "f"}, {"g", "g"}}), 1U);
  EXPECT_EQ(overlap({{"d", "f"}, {"a", "d"}}), 2U);  // both may have d
  EXPECT_EQ(overlap({{"a", "z"}, {"b", "c"}, {"d", "e"}, {"e", "e"}}), 3U);
}

// T11: a fold takes delta rows into a fragment that is pinned later than other delta rows.
TEST(PinnedImage, RowsWithStampsOfTheirOwnAreAsOldAsThese) {
  PinnedWorld world;
  world.set_age("a", 1);  // 1
  world.set_age("b", 2);  // 2
  world.set_age("a", 3);  // 3: while the fold of the two before was written
  std::vector<FragmentRow> rows = {PinnedWorld::aged("a", 1), PinnedWorld::aged("b", 2)};
  rows[0].stamp = Position{1};
  rows[1].stamp = Position{2};
  world.pin(rows, kMain, {.batch_rows = 1, .with_stamps = true});  // 4

  EXPECT_EQ(rows_of(world.pinned_image()), "a=3@3 b=2@2");
  EXPECT_EQ((*world.pinned_image().find(kPerson, "a"))->stamp, Position{3});
  EXPECT_EQ((*world.pinned_image().find(kPerson, "b"))->stamp, Position{2});
}

// T4 T11
TEST(PinnedImage, BranchSeesTheFragmentsOfBeforeItsForkAndItsOwn) {
  PinnedWorld world;
  world.pin_ages({{"a", 1}, {"b", 1}});          // 1, before the fork
  world.pin_ages({{"a", 2}});                    // 2, after it
  world.pin_ages({{"b", 3}, {"c", 3}}, kChild);  // 3
  world.remove("a", kChild);                     // 4

  EXPECT_EQ(rows_of(world.pinned_image({{kChild, Position{3}}, {kMain, Position{1}}})),
            "a=1@1 b=3@3 c=3@3");
  EXPECT_EQ(rows_of(world.pinned_image({{kChild, Position{4}}, {kMain, Position{1}}})),
            "b=3@3 c=3@3");
  EXPECT_EQ(rows_of(world.pinned_image({{kMain, Position{4}}})), "a=2@2 b=1@1");
}

// T10: what no fragment may have opens none.
TEST(PinnedImage, LookUpOpensOnlyFragmentsThatMayHaveTheId) {
  PinnedWorld world;
  world.pin_ages({{"b", 1}, {"d", 1}});
  world.pin_ages({{"m", 1}});
  const Image image = world.pinned_image();
  EXPECT_FALSE((*image.find(kPerson, "a")).has_value());
  EXPECT_FALSE((*image.find(kPerson, "e")).has_value());
  EXPECT_EQ(world.fragments.opened, 0);
  EXPECT_FALSE((*image.find(kPerson, "c")).has_value());
  EXPECT_TRUE((*image.find(kPerson, "m")).has_value());
  EXPECT_EQ(world.fragments.opened, 2);
}

TEST(PinnedImage, LostFragmentIsAnErrorAndNeverAMissingRow) {
  PinnedWorld world;
  world.pin_ages({{"b", 1}});
  world.fragments.lose_all();
  const Image image = world.pinned_image();

  EXPECT_EQ(image.find(kPerson, "b").error().code(), ErrorCode::corrupt);
  EXPECT_EQ(image.row(kPerson, "b").error().code(), ErrorCode::corrupt);
  EXPECT_FALSE(image.scan(kPerson, [](const StoredRow&) -> Status { return Unit{}; }).ok());
  EXPECT_TRUE(image.find(kPerson, "a").ok());
}

// T4 T11
TEST(PinnedImage, AgreesWithAModelOverForksDeltasAndFragments) {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    env::Xoshiro256 chance(seed);
    PinnedWorld world;
    Model model;
    std::optional<Position> fork;
    const auto id = [&] { return std::string(1, static_cast<char>('a' + chance.below(7))); };
    const auto age = [&] { return static_cast<std::int32_t>(chance.below(100)); };
    for (int step = 0; step < 40; ++step) {
      const BranchIncarnation branch = fork && chance.one_in(2) ? kChild : kMain;
      if (!fork && step > 0 && chance.one_in(10)) {
        fork = world.last();
        model.branch_off(kChild, kMain);
        continue;
      }
      const std::uint64_t what = chance.below(3);
      if (what == 0) {
        const std::string row = id();
        const std::int32_t years = age();
        model.now(branch)[row] = {world.set_age(row, years, branch), years};
      } else if (what == 1) {
        const std::string row = id();
        world.remove(row, branch);
        model.now(branch).erase(row);
      } else {
        std::map<std::string, std::int32_t> ages;
        for (std::uint64_t n = 1 + chance.below(4); n > 0; --n) ages[id()] = age();
        const Position position = world.pin_ages(ages, branch);
        for (const auto& [row, years] : ages) model.now(branch)[row] = {position, years};
      }
      model.remember(world.last());
    }
    for (std::uint64_t p = 1; p <= world.last().value; ++p) {
      const Position at{p};
      const Image main = world.pinned_image({{kMain, at}});
      ASSERT_EQ(rows_of(main), text_of(model.at(at, kMain))) << seed << " at " << p;
      for (char c = 'a'; c < 'h'; ++c) {
        const auto found = *main.find(kPerson, std::string(1, c));
        const auto& rows = model.at(at, kMain);
        const auto expected = rows.find(std::string(1, c));
        ASSERT_EQ(found.has_value(), expected != rows.end()) << seed << " at " << p;
        if (found) {
          ASSERT_EQ(found->stamp, expected->second.stamp);
        }
      }
      if (fork && *fork < at) {
        const Image child = world.pinned_image({{kChild, at}, {kMain, *fork}});
        ASSERT_EQ(rows_of(child), text_of(model.at(at, kChild))) << seed << " at " << p;
      }
    }
  }
}

// ---- pins ---------------------------------------------------------------------------------------

std::vector<Pin> two_pins() {
  Pin first{kPerson, "op-0.arrow", 4096, {}, {3, "a", "c"}};
  first.digest[0] = 7;
  Pin second{kKnows, "op-1.arrow", 1, {}, {1, "", ""}};
  return {first, second};
}

// T10
TEST(Pins, ReadBackAsTheyWereWritten) {
  EXPECT_EQ(*decode_pins(encode_pins(two_pins())), two_pins());
  EXPECT_EQ(*decode_pins(encode_pins({})), std::vector<Pin>());
}

TEST(Pins, LabelBitsStandBeforeTheRowsAndHaveTheirLowestBit) {
  Pin pin{TableId{1}, "o", 2, {}, {3, "a", "b", 0x8001}};
  const std::string bytes = encode_pins({pin});
  EXPECT_EQ(base::hex(bytes.substr(bytes.size() - 14)), "0001800000000000000301610162");
  EXPECT_EQ(*decode_pins(bytes), std::vector{pin});
  pin.summary.label_bits = 0x8000;
  EXPECT_FALSE(decode_pins(encode_pins({pin})).ok());
}

TEST(Pins, AnythingElseIsCorrupt) {
  const std::string bytes = encode_pins(two_pins());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(decode_pins(bytes.substr(0, size)).ok()) << size;
  }
  EXPECT_FALSE(decode_pins(bytes + '\0').ok());
  for (const auto& spoil : std::vector<void (*)(Pin&)>{
           [](Pin& pin) { pin.object.clear(); }, [](Pin& pin) { pin.size_bytes = 0; },
           [](Pin& pin) { pin.summary.rows = 0; }, [](Pin& pin) { pin.summary.first_id = "d"; }}) {
    std::vector<Pin> pins = two_pins();
    spoil(pins[0]);
    EXPECT_FALSE(decode_pins(encode_pins(pins)).ok());
  }
}

}  // namespace
}  // namespace braid::table
