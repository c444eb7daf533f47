// SPDX-License-Identifier: Apache-2.0
// What counts as a difference between the state and the log, and what does not.
#include "txn/maintenance/verify/verify_state.h"

#include "base/util/coding.h"
#include "storage/state/keys.h"
#include "storage/state/memory_state.h"
#include "support/graph_fixture.h"

namespace braid::engine {
namespace {

using graph_test::item;
using graph_test::keyed;
using graph_test::rows_of;
using Writes = std::vector<state::StateWrite>;
using Keys = std::vector<std::string>;

std::string key_of_commit(std::uint64_t number) {
  return state::commit_key(CommitId{Ulid::make(number, {})});
}

class VerifiedStateTest : public testing::Test {
 protected:
  void apply(const Writes& writes) {
    EXPECT_GOOD(state_.apply(writes, {state_.applied().position.next(), {}}));
  }
  /// The keys at which the image differs from what these writes make.
  Keys differences(verify::StateImage image, const Writes& writes) {
    Keys keys;
    verify::VerifiedState verified(
        std::move(image), root_, [&](const Error& found) { keys.push_back(*found.detail("key")); });
    verified.expect(writes);
    verified.compare();
    return keys;
  }
  Keys differences(const Writes& writes) {
    return differences(*verify::read_state_image(state_), writes);
  }

  const std::string a_ = key_of_commit(1);
  const std::string b_ = key_of_commit(2);
  state::MemoryState state_{GraphId{}};
  manifest::Root root_;
};

TEST_F(VerifiedStateTest, KeyWrittenSeveralTimesThenTheLastValueCounts) {
  apply({{a_, "2"}});

  EXPECT_EQ(differences({{a_, "1"}, {a_, "2"}}), Keys{});
  EXPECT_EQ(differences({{a_, "2"}, {a_, std::nullopt}, {a_, "2"}}), Keys{});
  EXPECT_EQ(differences({{a_, "2"}, {a_, "1"}}), Keys{base::hex(a_)});
}

TEST_F(VerifiedStateTest, KeyRemovedByTheLogThenItMustBeGone) {
  apply({{a_, "1"}});

  EXPECT_EQ(differences({{a_, "1"}, {b_, "1"}, {b_, std::nullopt}}), Keys{});
  EXPECT_EQ(differences({{a_, "1"}, {a_, std::nullopt}}), Keys{base::hex(a_)});
}

TEST_F(VerifiedStateTest, ValuesOfTwoKeysSwappedThenBothFound) {
  apply({{a_, "1"}, {b_, "2"}});

  EXPECT_EQ(differences({{a_, "2"}, {b_, "1"}}), (Keys{base::hex(a_), base::hex(b_)}));
}

TEST_F(VerifiedStateTest, MoreIsAppliedMeanwhileThenOnlyTheImageCounts) {
  const std::string stray = key_of_commit(3);
  apply({{a_, "1"}, {stray, "1"}});
  const verify::StateImage image = *verify::read_state_image(state_);

  apply({{a_, "2"}, {b_, "2"}});

  EXPECT_EQ(differences(image, {{a_, "1"}}), Keys{base::hex(stray)});
}

// G8
TEST_F(VerifiedStateTest, UniqueValueBelowTheFloorThenOnlyItsLastEntryMustBeThere) {
  graph_test::SimMachine machine;
  const auto core =
      *GraphCore::in_memory(machine.env, "node Item { slug: String @key count: I64 @unique }",
                            graph_test::manual_options());
  for (const int count : {1, 2, 1}) {
    const std::string key = std::to_string(core->log().tail().last.value);
    ASSERT_GOOD(handle_of(*core).load(rows_of(item("a", count)), keyed(key, LoadMode::kMerge)));
  }
  ASSERT_GOOD(core->drain_state());
  const std::string family(1, static_cast<char>(state::KeyFamily::unique));
  const auto uniques = [&] {
    Writes entries;
    EXPECT_GOOD((*core->root())->state->scan(family, family, [&](auto key, auto value) {
      entries.push_back({std::string(key), std::string(value)});
      return true;
    }));
    return entries;
  };
  const Writes made = uniques();
  ASSERT_EQ(made.size(), 3U);  // one for each time that a value is taken
  ASSERT_GOOD(handle_of(*core).optimize({}));
  CleanupOptions retention;
  retention.keep_commits = 1;
  ASSERT_GOOD(handle_of(*core).cleanup(retention));
  root_ = **core->root();
  const Writes kept = uniques();
  ASSERT_EQ(kept.size(), 2U);
  apply(kept);
  EXPECT_EQ(differences(made), Keys{});

  ASSERT_GOOD(state_.erase({kept[0].key}));

  const Keys found = differences(made);
  ASSERT_FALSE(found.empty());
  EXPECT_EQ(found.front(), base::hex(kept[0].key));
}

}  // namespace
}  // namespace braid::engine
