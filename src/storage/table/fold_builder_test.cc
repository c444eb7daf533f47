// SPDX-License-Identifier: Apache-2.0
// Folds: content never changes, whatever is folded, compacted, forked or forgotten.
#include "storage/table/fold_builder.h"

#include <optional>

#include "base/env/seeded_random.h"
#include "support/pinned_world.h"
#include "support/tiers.h"

namespace braid::table {
namespace {

std::vector<LineageStep> main_at(const PinnedWorld& world) { return {{kMain, world.last()}}; }

const Fold& newest_fold(const PinnedWorld& world, BranchIncarnation branch = kMain) {
  return *world.layers().tables().at({kPerson, branch})->folds.back();
}

// T15
TEST(Fold, PutsDeltaRowsIntoAFragmentWithTheirOwnStamps) {
  PinnedWorld world;
  world.set_age("b", 1);  // 1
  world.set_age("a", 2);  // 2
  world.set_age("b", 3);  // 3
  ASSERT_TRUE(world.fold(main_at(world)));
  world.forget_folded(kMain);

  EXPECT_EQ(rows_of(world.pinned_image()), "a=2@2 b=3@3");
  EXPECT_EQ((*world.pinned_image().find(kPerson, "b"))->stamp, Position{3});
  ASSERT_EQ(newest_fold(world).fragments.size(), 1U);
  EXPECT_EQ(newest_fold(world).fragments[0].deletes, nullptr);
}

// T15: the fragments of loads stay where they are; what is gone of them says a deletion vector.
TEST(Fold, LeavesFragmentsAndMarksWhatIsGone) {
  PinnedWorld world;
  world.pin_ages({{"a", 1}, {"b", 1}, {"c", 1}, {"d", 1}, {"e", 1}, {"f", 1}, {"g", 1}});  // 1
  world.remove("c");                                                                       // 2
  world.set_age("e", 3);                                                                   // 3
  ASSERT_TRUE(world.fold(main_at(world)));
  world.forget_folded(kMain);

  const Fold& fold = newest_fold(world);
  ASSERT_EQ(fold.fragments.size(), 2U);
  EXPECT_EQ(fold.fragments[0].pin->object, "fragment-0");
  ASSERT_NE(fold.fragments[0].deletes, nullptr);
  EXPECT_EQ(fold.fragments[0].deletes->rows, 2U);
  EXPECT_EQ(fold.fragments[1].pin->summary.rows, 1U);
  EXPECT_EQ(rows_of(world.pinned_image()), "a=1@1 b=1@1 d=1@1 e=3@3 f=1@1 g=1@1");
  EXPECT_FALSE((*world.pinned_image().find(kPerson, "c")).has_value());
}

TEST(Fold, OfAFoldAddsToItsDeletionVectors) {
  PinnedWorld world;
  world.pin_ages({{"a", 1}, {"b", 1}, {"c", 1}, {"d", 1}, {"e", 1}, {"f", 1}, {"g", 1}});
  world.remove("a");
  ASSERT_TRUE(world.fold(main_at(world)));
  world.remove("b");
  ASSERT_TRUE(world.fold(main_at(world)));
  world.forget_folded(kMain);

  ASSERT_EQ(newest_fold(world).fragments.size(), 1U);
  EXPECT_EQ(newest_fold(world).fragments[0].deletes->rows, 2U);
  EXPECT_EQ(rows_of(world.pinned_image()), "c=1@1 d=1@1 e=1@1 f=1@1 g=1@1");
}

// The rows of a load replace those of an older fragment without a delta row that says so.
TEST(Fold, SeesWhatLoadsReplaced) {
  PinnedWorld world;
  world.pin_ages({{"a", 1}, {"b", 1}, {"c", 1}, {"d", 1}});
  ASSERT_TRUE(world.fold(main_at(world)));
  world.pin_replacing({{"b", 3}, {"x", 3}}, world.pinned_image());
  ASSERT_TRUE(world.fold(main_at(world)));
  world.forget_folded(kMain);

  EXPECT_EQ(rows_of(world.pinned_image()), "a=1@1 b=3@3 c=1@1 d=1@1 x=3@3");
  EXPECT_EQ(newest_fold(world).fragments[0].deletes->rows, 1U);
}

TEST(Fold, DropsAFragmentOfWhichNoRowIsLeft) {
  PinnedWorld world;
  world.pin_ages({{"a", 1}, {"b", 1}});
  world.remove("a");
  world.remove("b");
  ASSERT_TRUE(world.fold(main_at(world)));
  world.forget_folded(kMain);

  EXPECT_TRUE(newest_fold(world).fragments.empty());
  EXPECT_EQ(rows_of(world.pinned_image()), "");
  EXPECT_TRUE(*world.pinned_image().never_written(kPerson));
}

TEST(Fold, OfNothingNewIsNone) {
  PinnedWorld world;
  EXPECT_FALSE(world.fold(main_at(world)));
  world.pin_ages({{"a", 1}});
  EXPECT_TRUE(world.fold(main_at(world)));
  EXPECT_FALSE(world.fold(main_at(world)));
  EXPECT_FALSE(world.fold(main_at(world), {.compact_all = true}));
}

TEST(Fold, WritesSparseFragmentsAgain) {
  PinnedWorld world;
  world.pin_ages({{"a", 1}, {"b", 1}, {"c", 1}});
  world.remove("a");
  world.remove("c");
  ASSERT_TRUE(world.fold(main_at(world)));  // only now known to be sparse
  ASSERT_TRUE(world.fold(main_at(world)));

  ASSERT_EQ(newest_fold(world).fragments.size(), 1U);
  EXPECT_EQ(newest_fold(world).fragments[0].deletes, nullptr);
  EXPECT_EQ(newest_fold(world).fragments[0].pin->summary.rows, 1U);
  EXPECT_EQ(rows_of(world.pinned_image()), "b=1@1");
}

TEST(Fold, PutsSmallFragmentsTogetherWhenTheyAreMany) {
  const FoldOptions options{.small_fragments_max = 3};
  PinnedWorld world;
  for (const char* id : {"a", "c", "b"}) world.pin_ages({{id, 1}});
  ASSERT_TRUE(world.fold(main_at(world), options));
  EXPECT_EQ(newest_fold(world).fragments.size(), 3U);
  world.pin_ages({{"d", 1}});
  ASSERT_TRUE(world.fold(main_at(world), options));
  EXPECT_EQ(newest_fold(world).fragments.size(), 1U);
  EXPECT_EQ(rows_of(world.pinned_image()), "a=1@1 b=1@3 c=1@2 d=1@5");
}

TEST(Fold, EndsAFragmentAtItsLimit) {
  PinnedWorld world;
  for (const char* id : {"a", "b", "c", "d", "e"}) world.set_age(id, 1);
  ASSERT_TRUE(world.fold(main_at(world), {.fragment_rows_max = 2}));
  ASSERT_EQ(newest_fold(world).fragments.size(), 3U);
  EXPECT_EQ(newest_fold(world).fragments[2].pin->summary.rows, 1U);
  EXPECT_EQ(rows_of(world.pinned_image()), "a=1@1 b=1@2 c=1@3 d=1@4 e=1@5");
}

// T15: a fold of a branch has what it was forked from.
TEST(Fold, OfAForkNeedsNothingOfItsParentBeyondFragments) {
  PinnedWorld world;
  world.pin_ages({{"a", 1}, {"b", 1}, {"c", 1}, {"d", 1}});  // 1
  world.set_age("e", 2);                                     // 2
  const Position fork = world.last();
  world.remove("a", kChild);      // 3
  world.set_age("b", 4);          // 4, on main
  world.set_age("d", 5, kChild);  // 5
  const std::vector<LineageStep> child = {{kChild, world.last()}, {kMain, fork}};
  ASSERT_TRUE(world.fold(child));
  world.forget_folded(kChild);

  EXPECT_EQ(rows_of(world.pinned_image({{kChild, world.last()}, {kMain, fork}})),
            "b=1@1 c=1@1 d=5@5 e=2@2");
  EXPECT_EQ(rows_of(world.pinned_image()), "a=1@1 b=4@4 c=1@1 d=1@1 e=2@2");
}

// T16
TEST(Fold, LeavesOlderReadersTheOlderFoldUntilTheirFloorIsRaised) {
  PinnedWorld world;
  world.set_age("a", 1);                    // 1
  ASSERT_TRUE(world.fold(main_at(world)));  // 2
  world.set_age("a", 3);                    // 3
  world.set_age("b", 4);                    // 4
  ASSERT_TRUE(world.fold(main_at(world)));  // 5

  EXPECT_EQ(rows_of(world.pinned_image({{kMain, Position{1}}})), "a=1@1");
  EXPECT_EQ(rows_of(world.pinned_image({{kMain, Position{3}}})), "a=3@3");
  EXPECT_EQ(rows_of(world.pinned_image()), "a=3@3 b=4@4");
  world.forget_folded(kMain);
  const Image late = world.pinned_image({{kMain, Position{3}}});
  EXPECT_EQ(late.find(kPerson, "a").error().code(), ErrorCode::history_reclaimed);
  EXPECT_EQ(late.scan(kPerson, [](const StoredRow&) -> Status { return Unit{}; }).error().code(),
            ErrorCode::history_reclaimed);
  EXPECT_EQ(rows_of(world.pinned_image()), "a=3@3 b=4@4");
}

/// A world in which chance commits, loads, folds and forgets, beside a model that only commits.
class FoldingRun {
 public:
  explicit FoldingRun(std::uint64_t seed) : chance_(seed) {
    for (int step = 0; step < 40; ++step) take_step(step);
  }

  /// Whether readers of the branch at the position may still read.
  bool is_readable(BranchIncarnation branch, Position at) {
    if (branch == kChild && (!fork_ || at <= *fork_ || *fork_ < floor_[kMain])) return false;
    return at >= floor_[branch];
  }
  std::vector<LineageStep> steps(BranchIncarnation branch, Position at) const {
    if (branch == kMain) return {{kMain, at}};
    return {{kChild, at}, {kMain, *fork_}};
  }

  PinnedWorld world;
  Model model;

 private:
  std::string id() { return std::string(1, static_cast<char>('a' + chance_.below(7))); }
  std::int32_t age() { return static_cast<std::int32_t>(chance_.below(100)); }

  void take_step(int step) {
    const BranchIncarnation branch = fork_ && chance_.one_in(2) ? kChild : kMain;
    if (!fork_ && step > 0 && chance_.one_in(10)) {
      fork_ = world.last();
      model.branch_off(kChild, kMain);
      return;
    }
    const std::uint64_t what = chance_.below(6);
    if (what == 0) {
      const std::string row = id();
      const std::int32_t years = age();
      model.now(branch)[row] = {world.set_age(row, years, branch), years};
    } else if (what == 1) {
      const std::string row = id();
      world.remove(row, branch);
      model.now(branch).erase(row);
    } else if (what <= 3) {
      load(branch);
    } else {
      fold(branch);
    }
    model.remember(world.last());
  }
  void load(BranchIncarnation branch) {
    std::map<std::string, std::optional<std::int32_t>> ages;
    for (std::uint64_t n = 1 + chance_.below(4); n > 0; --n) ages[id()] = age();
    // As an overwrite: some of those that are there go.
    for (const auto& [row, value] : model.now(branch)) {
      if (chance_.one_in(4)) ages.try_emplace(row, std::nullopt);
    }
    const Image image = world.pinned_image(steps(branch, world.last()));
    const Position position = world.pin_replacing(ages, image);
    for (const auto& [row, years] : ages) {
      if (years) {
        model.now(branch)[row] = {position, *years};
      } else {
        model.now(branch).erase(row);
      }
    }
  }
  void fold(BranchIncarnation branch) {
    const Position up_to = world.last();
    const FoldOptions options{.fragment_rows_max = 1 + chance_.below(5),
                              .live_percent_min = static_cast<std::uint32_t>(chance_.below(101)),
                              .small_fragments_max = chance_.below(4),
                              .small_rows = chance_.below(6),
                              .compact_all = chance_.one_in(4)};
    const bool folded = world.fold(steps(branch, up_to), options);
    // Nobody may need what goes: a fork of main is read for ever.
    if (folded && chance_.one_in(2) && (!fork_ || branch == kChild)) {
      world.forget_folded(branch);
      floor_[branch] = up_to;
    }
  }

  env::Xoshiro256 chance_;
  std::optional<Position> fork_;
  std::map<BranchIncarnation, Position> floor_;
};

// T4 T11 T15 T16
TEST(Fold, AgreesWithAModelOverForksLoadsFoldsAndFloors) {
  for (std::uint64_t seed = 1; seed <= test_support::sized(60U, 300U); ++seed) {
    FoldingRun run(seed);
    for (std::uint64_t p = 1; p <= run.world.last().value; ++p) {
      const Position at{p};
      for (const BranchIncarnation branch : {kMain, kChild}) {
        if (!run.is_readable(branch, at)) continue;
        const Image image = run.world.pinned_image(run.steps(branch, at));
        const Model::Rows& rows = run.model.at(at, branch);
        ASSERT_EQ(rows_of(image), text_of(rows)) << seed << " at " << p;
        for (char c = 'a'; c < 'h'; ++c) {
          const auto found = *image.find(kPerson, std::string(1, c));
          const auto expected = rows.find(std::string(1, c));
          ASSERT_EQ(found.has_value(), expected != rows.end()) << seed << " at " << p;
          if (found) {
            ASSERT_EQ(found->stamp, expected->second.stamp) << seed << " at " << p;
          }
        }
      }
    }
  }
}

// ---- as records name them -----------------------------------------------------------------------

std::vector<std::shared_ptr<const Fold>> two_folds() {
  Pin pin{kPerson, "op-0.arrow", 4096, {}, {3, "a", "c"}};
  pin.digest[0] = 7;
  DeletesPin deletes{"op-1.dv", 20, {}, 2};
  deletes.digest[31] = 9;
  Fold first{kPerson, kMain, Position{9}, {}};
  first.fragments.push_back(
      {Position{4}, std::make_shared<const Pin>(pin), std::make_shared<const DeletesPin>(deletes)});
  first.fragments.push_back({Position{9}, std::make_shared<const Pin>(pin)});
  return {std::make_shared<const Fold>(first),
          std::make_shared<const Fold>(Fold{kKnows, kChild, Position{1}, {}})};
}

TEST(Folds, ReadBackAsTheyWereWritten) {
  const auto read = *decode_folds(encode_folds(two_folds()));
  ASSERT_EQ(read.size(), 2U);
  EXPECT_EQ(read[0]->table, kPerson);
  EXPECT_EQ(read[0]->up_to, Position{9});
  ASSERT_EQ(read[0]->fragments.size(), 2U);
  EXPECT_EQ(read[0]->fragments[0].position, Position{4});
  EXPECT_EQ(*read[0]->fragments[0].pin, *two_folds()[0]->fragments[0].pin);
  EXPECT_EQ(*read[0]->fragments[0].deletes, *two_folds()[0]->fragments[0].deletes);
  EXPECT_EQ(read[0]->fragments[1].deletes, nullptr);
  EXPECT_EQ(read[1]->branch, kChild);
  EXPECT_TRUE(read[1]->fragments.empty());
}

TEST(Folds, AnythingElseIsCorrupt) {
  const std::string bytes = encode_folds(two_folds());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(decode_folds(bytes.substr(0, size)).ok()) << size;
  }
  EXPECT_FALSE(decode_folds(bytes + '\0').ok());
  const auto refuses = [](const auto& spoil) {
    Fold fold = *two_folds()[0];
    DeletesPin deletes = *fold.fragments[0].deletes;
    Pin pin = *fold.fragments[0].pin;
    spoil(fold, pin, deletes);
    fold.fragments[0].pin = std::make_shared<const Pin>(pin);
    fold.fragments[0].deletes = std::make_shared<const DeletesPin>(deletes);
    return !decode_folds(encode_folds({std::make_shared<const Fold>(fold)})).ok();
  };
  EXPECT_TRUE(refuses([](Fold& fold, Pin&, DeletesPin&) { fold.fragments[0].position = {10}; }));
  EXPECT_TRUE(refuses([](Fold&, Pin& pin, DeletesPin&) { pin.table = kDoc; }));
  EXPECT_TRUE(refuses([](Fold&, Pin&, DeletesPin& deletes) { deletes.object.clear(); }));
  EXPECT_TRUE(refuses([](Fold&, Pin&, DeletesPin& deletes) { deletes.rows = 0; }));
  EXPECT_TRUE(refuses([](Fold&, Pin&, DeletesPin& deletes) { deletes.rows = 3; }));
  EXPECT_TRUE(refuses([](Fold&, Pin&, DeletesPin& deletes) { deletes.size_bytes = 0; }));
}

TEST(Floors, ReadBackAsTheyWereWrittenAndNothingElse) {
  const std::vector<Floor> floors = {{kPerson, kMain, Position{3}}, {kKnows, kChild, Position{9}}};
  const std::string bytes = encode_floors(floors);
  EXPECT_EQ(*decode_floors(bytes), floors);
  EXPECT_FALSE(decode_floors(bytes.substr(0, bytes.size() - 1)).ok());
  EXPECT_FALSE(decode_floors(bytes + 'x').ok());
}

}  // namespace
}  // namespace braid::table
