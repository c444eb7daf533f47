// SPDX-License-Identifier: Apache-2.0
// Folds and floors on their way through the sequencer: no content, no version, but records.
#include "storage/state/registry.h"
#include "storage/table/fold_builder.h"
#include "support/commit_fixture.h"

namespace braid::commit {
namespace {

using table::kMain;
using table::kPerson;

class LayersChangeTest : public testing::Test {
 protected:
  /// What folding the persons would publish.
  LayersRequest fold_of_persons(const table::FoldOptions& options = {}) {
    table::MemoryFolds files(bench_.fragments);
    const auto root = bench_.roots.get();
    auto built = table::build_fold(bench_.image(), kPerson, options, files);
    EXPECT_TRUE(built.ok() && built->has_value());
    LayersRequest request;
    request.based_on.push_back(basis_on(*root));
    request.change.folds.push_back(std::make_shared<const table::Fold>(std::move(**built)));
    return request;
  }
  static LayersRequest::Basis basis_on(const manifest::Root& root) {
    return LayersRequest::basis_of(*root.layers, kPerson, kMain);
  }
  LayersRequest floor_at(Position position) {
    LayersRequest request;
    request.based_on.push_back(basis_on(*bench_.roots.get()));
    request.change.floors.push_back({kPerson, kMain, position});
    return request;
  }
  const table::Layers::Table& layers() const {
    return *bench_.roots.get()->layers->tables().at({kPerson, kMain});
  }

  Bench bench_;
};

TEST_F(LayersChangeTest, FoldHasAPositionAndNoVersionAndChangesNothing) {
  ASSERT_TRUE(bench_.load({aged("a", 1), aged("b", 2)}).ok());
  const manifest::Branch before = bench_.main_branch();
  const Position last = bench_.roots.get()->position;

  ASSERT_TRUE(bench_.sequencer->publish_layers(fold_of_persons()).ok());

  EXPECT_EQ(bench_.main_branch(), before);
  EXPECT_EQ(bench_.roots.get()->position, last.next());
  EXPECT_EQ(bench_.records().back().type, state::number_of(state::RecordType::fold));
  EXPECT_EQ(bench_.persons(), "a=1 b=2");
  EXPECT_EQ(layers().folds.size(), 1U);
  ASSERT_TRUE(bench_.load({aged("a", 3)}).ok());
  EXPECT_EQ(bench_.persons(), "a=3 b=2");
  EXPECT_EQ(bench_.main_branch().version, before.version.next());
}

// C4
TEST_F(LayersChangeTest, AreReplayedToTheSameRootAndState) {
  ASSERT_TRUE(bench_.load({aged("a", 1), aged("b", 2)}).ok());
  ASSERT_TRUE(bench_.sequencer->publish_layers(fold_of_persons()).ok());
  ASSERT_TRUE(bench_.load({aged("b", 3), aged("c", 4)}).ok());
  ASSERT_TRUE(bench_.sequencer->publish_layers(fold_of_persons()).ok());
  ASSERT_TRUE(bench_.sequencer->publish_layers(floor_at(layers().folds.back()->up_to)).ok());
  ASSERT_TRUE(bench_.load({aged("a", 5)}).ok());
  ASSERT_TRUE(bench_.applier->drain().ok());

  const auto followed = bench_.replay();

  ASSERT_TRUE(followed.ok()) << to_string(followed.error());
  state::MemoryState state(test_graph());
  ASSERT_TRUE(
      state.apply(followed->writes, {bench_.log().tail().last, bench_.log().tail().hash}).ok());
  EXPECT_EQ(entries_of(state), entries_of(bench_.state()));
  const auto& replayed = *followed->root->layers->tables().at({kPerson, kMain});
  EXPECT_EQ(replayed.folds.size(), 1U);
  EXPECT_EQ(replayed.floor, layers().floor);
  EXPECT_EQ(table::encode_folds(replayed.folds), table::encode_folds(layers().folds));
}

// T16 C4
TEST_F(LayersChangeTest, GapHidesOnlyItsVersionsAndOutlastsAnEarlierFold) {
  ASSERT_TRUE(bench_.load({aged("a", 1)}).ok());
  const Position kept = bench_.roots.get()->position;
  LayersRequest earlier = fold_of_persons();
  ASSERT_TRUE(bench_.load({aged("a", 2)}).ok());
  const Position between = bench_.roots.get()->position;
  ASSERT_TRUE(bench_.load({aged("a", 3)}).ok());
  const Position last = bench_.roots.get()->position;
  ASSERT_TRUE(bench_.sequencer->publish_layers(fold_of_persons()).ok());
  LayersRequest gap = floor_at(last);
  gap.change.floors.front().after = kept;

  ASSERT_TRUE(bench_.sequencer->publish_layers(gap).ok());
  earlier.based_on = {basis_on(*bench_.roots.get())};
  ASSERT_TRUE(bench_.sequencer->publish_layers(earlier).ok());

  const auto followed = bench_.replay();
  ASSERT_TRUE(followed.ok()) << to_string(followed.error());
  for (const auto& files : {bench_.roots.get()->layers, followed->root->layers}) {
    EXPECT_EQ(files->at(kPerson, kMain, kept)->folded_up_to, kept);
    EXPECT_EQ(code_of(files->at(kPerson, kMain, between)), "history_reclaimed");
    EXPECT_EQ(files->at(kPerson, kMain, last)->folded_up_to, last);
  }
  gap = floor_at(last);
  gap.change.floors.front().after = between;
  EXPECT_FALSE(bench_.sequencer->publish_layers(gap).ok());
}

// G6
TEST_F(LayersChangeTest, OnLayersThatOthersChangedIsRefused) {
  ASSERT_TRUE(bench_.load({aged("a", 1)}).ok());
  const LayersRequest first = fold_of_persons();
  const LayersRequest second = fold_of_persons();
  ASSERT_TRUE(bench_.sequencer->publish_layers(first).ok());
  const Position last = bench_.roots.get()->position;

  EXPECT_EQ(code_of(bench_.sequencer->publish_layers(second)), "read_set_changed");
  EXPECT_EQ(bench_.roots.get()->position, last);
  EXPECT_EQ(layers().folds.size(), 1U);
}

TEST_F(LayersChangeTest, CommitMeanwhileDisturbsNoFold) {
  ASSERT_TRUE(bench_.load({aged("a", 1)}).ok());
  const LayersRequest fold = fold_of_persons();
  ASSERT_TRUE(bench_.load({aged("a", 2), aged("b", 2)}).ok());
  ASSERT_TRUE(bench_.sequencer->publish_layers(fold).ok());
  EXPECT_EQ(bench_.persons(), "a=2 b=2");
}

TEST_F(LayersChangeTest, FloorThatIsNoFoldIsRefusedAndNothingIsWritten) {
  ASSERT_TRUE(bench_.load({aged("a", 1)}).ok());
  ASSERT_TRUE(bench_.sequencer->publish_layers(fold_of_persons()).ok());
  const Position last = bench_.roots.get()->position;
  EXPECT_FALSE(bench_.sequencer->publish_layers(floor_at(last)).ok());
  EXPECT_EQ(bench_.roots.get()->position, last);
  EXPECT_EQ(bench_.log().tail().last, last);
  ASSERT_TRUE(bench_.load({aged("a", 2)}).ok());
  EXPECT_EQ(bench_.persons(), "a=2");
}

// C2: what the state may have forgotten counts as touched.
TEST_F(LayersChangeTest, ChangePreparedBelowAFloorIsPreparedAgain) {
  ASSERT_TRUE(bench_.load({aged("a", 1)}).ok());
  PreparedChange stale = bench_.prepare({aged("b", 9)});
  ASSERT_TRUE(bench_.load({aged("a", 2)}).ok());
  ASSERT_TRUE(bench_.sequencer->publish_layers(fold_of_persons()).ok());
  ASSERT_TRUE(bench_.sequencer->publish_layers(floor_at(layers().folds.back()->up_to)).ok());

  const auto outcome = bench_.commit(std::move(stale));

  ASSERT_TRUE(outcome.ok()) << to_string(outcome.error());
  EXPECT_EQ(outcome->attempts, 2U);
  EXPECT_EQ(bench_.persons(), "a=2 b=9");
}

// C7
TEST_F(LayersChangeTest, AppendThatFailsPublishesNoFold) {
  ASSERT_TRUE(bench_.load({aged("a", 1)}).ok());
  const LayersRequest fold = fold_of_persons();
  bench_.failpoints.arm(env::Failpoint::commit_before_append,
                        [] { return Status(Error(ErrorCode::no_space, "full")); });
  EXPECT_EQ(code_of(bench_.sequencer->publish_layers(fold)), "no_space");
  EXPECT_TRUE(bench_.roots.get()->layers->empty());
  bench_.failpoints.disarm(env::Failpoint::commit_before_append);
  ASSERT_TRUE(bench_.sequencer->publish_layers(fold).ok());
  EXPECT_EQ(layers().folds.size(), 1U);
  EXPECT_EQ(bench_.persons(), "a=1");
}

// C6 C7 C10: whatever becomes of appends, what was answered is so, also in the log.
TEST(LayersChangeFaults, AnswersAreTrueWhateverBecomesOfAppends) {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    log::SimLogFaults faults;
    faults.seed = seed;
    faults.unknown_in = 3;
    faults.recover_fails_in = 4;
    Bench bench(faults);
    std::map<std::string, int> expected;
    std::size_t folds = 0;
    for (int step = 0; step < 12; ++step) {
      const std::string id(1, static_cast<char>('a' + step % 4));
      const std::string key = "k" + std::to_string(step);
      for (int attempt = 0; attempt < 50; ++attempt) {
        if (bench.load({aged(id, step)}, key).ok()) break;
      }
      expected[id] = step;
      table::MemoryFolds files(bench.fragments);
      const auto root = bench.roots.get();
      const auto built = table::build_fold(bench.image(), kPerson, {}, files);
      ASSERT_TRUE(built.ok() && built->has_value()) << seed;
      LayersRequest request;
      request.based_on.push_back(LayersRequest::basis_of(*root->layers, kPerson, kMain));
      request.change.folds.push_back(std::make_shared<const table::Fold>(**built));
      const Status published = bench.sequencer->publish_layers(request);
      if (published) {
        ++folds;
        ASSERT_EQ(bench.roots.get()->layers->tables().at({kPerson, kMain})->folds.back()->up_to,
                  (*built)->up_to)
            << seed;
      }
    }
    EXPECT_GT(folds, 0U) << seed;
    std::string rows;
    for (const auto& [id, age] : expected) {
      rows += (rows.empty() ? "" : " ") + id + "=" + std::to_string(age);
    }
    EXPECT_EQ(bench.persons(), rows) << seed;
    bench.log().heal();
    const auto followed = bench.replay();
    ASSERT_TRUE(followed.ok()) << seed << ": " << to_string(followed.error());
    EXPECT_EQ(followed->root->branch("main")->content_hash, bench.main_branch().content_hash);
  }
}

// ---- records ------------------------------------------------------------------------------------

TEST(LayersRecord, GapsHaveTheDocumentedBytes) {
  const std::vector<table::Floor> gap{{TableId{2}, BranchIncarnation{1}, Position{9}, Position{4}}};
  const std::string bytes = table::encode_floors(gap);
  EXPECT_EQ(base::hex(bytes),
            "0001"
            "0200000000000000"
            "0100000000000000"
            "0900000000000000"
            "0400000000000000");
  EXPECT_EQ(*table::decode_floors(bytes), gap);
  const auto fold =
      std::make_shared<const table::Fold>(table::Fold{kPerson, kMain, Position{9}, {}});
  const std::string stored = table::stored_fold(fold, true, Position{4});
  EXPECT_EQ(base::hex(stored.substr(0, 9)), "020400000000000000");
  EXPECT_EQ(table::decode_stored_fold(stored)->after, Position{4});
  EXPECT_FALSE(table::decode_stored_fold(table::stored_fold(fold, true, Position{9})).ok());
}

TEST(LayersRecord, WithoutAChangeOrWithOtherSectionsIsCorrupt) {
  env::SeededRandom random{1};
  const auto decoded = [&](std::uint16_t type, std::vector<log::Section> sections) {
    log::Record record;
    record.position = Position{9};
    record.type = type;
    record.sections = std::move(sections);
    return code_of(decode_layers_change(record));
  };
  const auto section = [&](state::SectionTag tag, std::string body) {
    return log::make_section(state::number_of(tag), std::move(body), random);
  };
  using state::RecordType;
  using state::SectionTag;
  const std::string fold = table::encode_folds(
      {std::make_shared<const table::Fold>(table::Fold{kPerson, kMain, Position{3}, {}})});
  const std::string floor = table::encode_floors({{kPerson, kMain, Position{3}}});
  const auto number = [](RecordType type) { return state::number_of(type); };
  EXPECT_EQ(decoded(number(RecordType::fold), {section(SectionTag::folds, fold)}), "ok");
  EXPECT_EQ(decoded(number(RecordType::floor_raised), {section(SectionTag::floors, floor)}), "ok");
  EXPECT_EQ(decoded(number(RecordType::fold), {section(SectionTag::floors, floor)}), "corrupt");
  EXPECT_EQ(decoded(number(RecordType::fold), {}), "corrupt");
  EXPECT_EQ(
      decoded(number(RecordType::fold), {section(SectionTag::folds, table::encode_folds({}))}),
      "corrupt");
  EXPECT_EQ(decoded(number(RecordType::commit), {section(SectionTag::folds, fold)}), "corrupt");
}

}  // namespace
}  // namespace braid::commit
