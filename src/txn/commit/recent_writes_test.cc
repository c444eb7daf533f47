// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/recent_writes.h"

#include <map>
#include <tuple>

#include <gtest/gtest.h>

#include "base/env/seeded_random.h"
#include "storage/state/keys.h"

namespace braid::commit {
namespace {

constexpr TableId kTable{1};
constexpr BranchIncarnation kBranch{1};

std::string prefix_of(std::string_view id) {
  return state::row_version_prefix(kTable, kBranch, id);
}

state::StateWrite row_write(std::string_view id, Position position) {
  return {state::row_key(kTable, kBranch, id, position), "v"};
}

void note(RecentWrites& recent, Position position, const std::vector<state::StateWrite>& writes,
          const std::vector<TableId>& tables = {}) {
  recent.add(position, writes, tables);
}

bool touched(const RecentWrites& recent, const table::Footprint& footprint, Position since) {
  return !recent.touched(footprint, since).empty();
}

// C2
TEST(RecentWrites, KeyIsTouchedByWhatCameAfterOnly) {
  RecentWrites recent(Position{4});
  note(recent, Position{5}, {row_write("a", Position{5})});

  EXPECT_TRUE(touched(recent, {{prefix_of("a")}, {}}, Position{4}));
  EXPECT_FALSE(touched(recent, {{prefix_of("a")}, {}}, Position{5}));
  EXPECT_FALSE(touched(recent, {{prefix_of("b")}, {}}, Position{4}));
  EXPECT_TRUE(touched(recent, {{prefix_of("b"), prefix_of("a")}, {}}, Position{4}));
}

// C2
TEST(RecentWrites, TableIsTouchedByAnyOfItsRows) {
  RecentWrites recent(Position{4});
  note(recent, Position{5}, {row_write("a", Position{5})}, {kTable});

  EXPECT_TRUE(touched(recent, {{}, {kTable}}, Position{4}));
  EXPECT_FALSE(touched(recent, {{}, {kTable}}, Position{5}));
  EXPECT_FALSE(touched(recent, {{}, {TableId{2}}}, Position{4}));
}

// C2
TEST(RecentWrites, TellsWhenATableWasWritten) {
  RecentWrites recent(Position{4});
  const auto since = [&](std::uint64_t position) {
    return recent.writes_to(kTable, kBranch, Position{position});
  };
  for (const std::uint64_t position : {5U, 6U, 8U, 9U}) {
    recent.add(Position{position}, {}, std::vector{TableId{position == 6 ? 2U : 1U}}, kBranch);
  }
  EXPECT_EQ(since(4), (std::vector{Position{5}, Position{8}, Position{9}}));
  EXPECT_EQ(since(8), std::vector{Position{9}});
  EXPECT_EQ(since(3), std::nullopt);

  // A group that did not come to be leaves its positions to another.
  recent.add(Position{8}, {}, std::vector{kTable}, kBranch);
  EXPECT_EQ(since(5), std::vector{Position{8}});

  for (std::uint64_t position = 10; position < 2'000; ++position) {
    recent.add(Position{position}, {}, std::vector{kTable}, kBranch);
  }
  EXPECT_EQ(since(5), std::nullopt);
  EXPECT_EQ(since(1'998), std::vector{Position{1'999}});
}

// C2
TEST(RecentWrites, WhatIsOlderThanTheMemoryCountsAsTouched) {
  RecentWrites recent(Position{4});
  EXPECT_TRUE(touched(recent, {{prefix_of("a")}, {}}, Position{3}));
  EXPECT_FALSE(touched(recent, {{prefix_of("a")}, {}}, Position{4}));
}

TEST(RecentWrites, KeyWithoutVersionsCountsWhole) {
  RecentWrites recent(Position{0});
  const std::string key = state::idempotency_key({});
  note(recent, Position{7}, {{key, "v"}});

  EXPECT_TRUE(recent.may_be_written_after(Position{6}, key));
  EXPECT_FALSE(recent.may_be_written_after(Position{7}, key));
  EXPECT_FALSE(recent.may_be_written_after(Position{6}, key.substr(0, key.size() - 1)));
}

// C2: a group that did not come to be leaves its positions to another.
TEST(RecentWrites, RepeatedPositionKeepsTheLaterOne) {
  RecentWrites recent(Position{0});
  note(recent, Position{9}, {row_write("a", Position{9})}, {kTable});
  note(recent, Position{8}, {row_write("a", Position{8})}, {kTable});

  EXPECT_TRUE(touched(recent, {{prefix_of("a")}, {}}, Position{8}));
  EXPECT_TRUE(touched(recent, {{}, {kTable}}, Position{8}));
}

// C2: two keys of one slot.
TEST(RecentWrites, AsksWhoCanTellKeysApart) {
  RecentWrites recent(Position{0}, 1);
  note(recent, Position{5}, {row_write("a", Position{5})});
  std::vector<std::string> asked;
  const auto written = [&](std::string_view key) {
    asked.emplace_back(key);
    return key == prefix_of("a");
  };

  EXPECT_EQ(recent.touched({{prefix_of("b")}, {}}, Position{4}, written), "");
  EXPECT_NE(recent.touched({{prefix_of("b"), prefix_of("a")}, {}}, Position{4}, written), "");
  EXPECT_EQ(asked, (std::vector<std::string>{prefix_of("b"), prefix_of("b"), prefix_of("a")}));
  EXPECT_EQ(recent.touched({{prefix_of("a")}, {}}, Position{5}, written), "");
  EXPECT_EQ(asked.size(), 3U);
}

std::shared_ptr<const KeySet> keys_of(const std::vector<std::string>& rows) {
  std::vector<std::uint64_t> hashes;
  for (const std::string& row : rows) hashes.push_back(KeySet::hash_of(prefix_of(row)));
  return std::make_shared<const KeySet>(std::move(hashes));
}

void note_staged(RecentWrites& recent, Position position, std::shared_ptr<const KeySet> rows) {
  const std::vector tables = {kTable};
  recent.add(position, {}, tables, kBranch);
  recent.add_staged(position, std::move(rows), tables, kBranch);
}

// C2
TEST(RecentWrites, StagedRowsTouchWhatIsOlderWithoutAsking) {
  RecentWrites recent(Position{4});
  note_staged(recent, Position{6}, keys_of({"b", "a"}));
  note_staged(recent, Position{8}, keys_of({"c"}));
  const auto never = [](std::string_view) {
    ADD_FAILURE();
    return false;
  };

  EXPECT_NE(recent.touched({{prefix_of("a")}, {}}, Position{5}, never), "");
  EXPECT_EQ(recent.touched({{prefix_of("a")}, {}}, Position{6}, never), "");
  EXPECT_NE(recent.touched({{prefix_of("x"), prefix_of("c")}, {}}, Position{7}, never), "");
  EXPECT_EQ(recent.touched({{prefix_of("x")}, {}}, Position{5}, never), "");
}

// C2
TEST(RecentWrites, ForgottenStagedRowsTouchAllThatIsOlder) {
  RecentWrites recent(Position{4});
  note_staged(recent, Position{6}, keys_of({"a"}));
  note_staged(recent, Position{8},
              std::make_shared<const KeySet>(
                  std::vector<std::uint64_t>(RecentWrites::kStagedRowsMax, std::uint64_t{7})));

  EXPECT_TRUE(touched(recent, {{prefix_of("x")}, {}}, Position{5}));
  EXPECT_FALSE(touched(recent, {{prefix_of("x")}, {}}, Position{6}));

  note_staged(recent, Position{9}, keys_of({"b"}));
  EXPECT_TRUE(touched(recent, {{prefix_of("x")}, {}}, Position{7}));
  EXPECT_FALSE(touched(recent, {{prefix_of("x")}, {}}, Position{8}));
  EXPECT_TRUE(touched(recent, {{prefix_of("b")}, {}}, Position{8}));
}

// C2
TEST(RecentWrites, StagedRowsThatAreNotKnownTouchTheirTablesAndNoOthers) {
  const auto too_many = std::make_shared<const KeySet>(
      std::vector<std::uint64_t>(RecentWrites::kStagedRowsMax + 1, std::uint64_t{7}));
  for (const auto& rows : {too_many, std::shared_ptr<const KeySet>()}) {
    RecentWrites recent(Position{4});
    note_staged(recent, Position{6}, rows);
    const auto is_touched = [&](const std::string& key) {
      return touched(recent, {{key}, {}}, Position{5});
    };

    EXPECT_TRUE(is_touched(prefix_of("x")));
    EXPECT_TRUE(is_touched(state::unique_version_prefix(kTable, kBranch, 0, "x")));
    EXPECT_TRUE(
        is_touched(state::adjacency_endpoint_prefix(state::Direction::kIn, kTable, kBranch, "x")));
    EXPECT_FALSE(is_touched(state::row_version_prefix(TableId{2}, kBranch, "x")));
    EXPECT_FALSE(is_touched(state::row_version_prefix(kTable, BranchIncarnation{2}, "x")));
    EXPECT_FALSE(touched(recent, {{prefix_of("x")}, {}}, Position{6}));
  }
}

// C2: growing, the table keeps what it knew.
TEST(RecentWrites, ManyKeysAreToldApart) {
  RecentWrites recent(Position{0});
  const std::uint64_t count = 100'000;
  for (std::uint64_t p = 1; p <= count; ++p) {
    note(recent, Position{p}, {row_write(std::to_string(p), Position{p})});
  }
  std::uint64_t false_alarms = 0;
  for (std::uint64_t p = 1; p <= count; ++p) {
    const std::string prefix = prefix_of(std::to_string(p));
    ASSERT_TRUE(recent.may_be_written_after(Position{p - 1}, prefix)) << p;
    // As late as a client comes that prepared beside a hundred others.
    if (p > count - 100) continue;
    if (recent.may_be_written_after(Position{count - 100}, prefix)) ++false_alarms;
  }
  // A hundred slots of 2^17 are younger: about one key in 1,311 shares one.
  EXPECT_LT(false_alarms, 2 * count / 1'311);
}

// C2: against a memory of every key, with fewer slots than keys and with more.
TEST(RecentWrites, NeverMissesAWrite) {
  for (const std::size_t slots : {1U, 2U, 8U, 1024U}) {
    env::Xoshiro256 chance(slots);
    RecentWrites recent(Position{0}, slots);
    std::map<std::string, std::uint64_t> last_write;
    std::map<std::uint64_t, std::uint64_t> last_table;
    const auto id = [&] { return std::string(1, static_cast<char>('a' + chance.below(6))); };
    for (std::uint64_t p = 1; p <= 2000; ++p) {
      std::vector<state::StateWrite> writes;
      for (std::uint64_t n = chance.below(3); n > 0; --n) {
        const std::string row = id();
        writes.push_back(row_write(row, Position{p}));
        last_write[prefix_of(row)] = p;
      }
      std::vector<TableId> tables;
      if (chance.one_in(3)) {
        tables.push_back(TableId{chance.below(3)});
        last_table[tables.back().value] = p;
      }
      note(recent, Position{p}, writes, tables);

      const std::uint64_t since = p - chance.below(std::min<std::uint64_t>(p, 12) + 1);
      table::Footprint footprint;
      footprint.keys = {prefix_of(id())};
      bool written = last_write[footprint.keys[0]] > since;
      if (chance.one_in(2)) {
        footprint.tables = {TableId{chance.below(3)}};
        written = written || last_table[footprint.tables[0].value] > since;
      }
      if (written) {
        ASSERT_TRUE(touched(recent, footprint, Position{since})) << p;
      }
      if (slots == 1024) {  // these six keys have slots of their own
        ASSERT_EQ(touched(recent, footprint, Position{since}), written) << p;
      }
    }
  }
}

// C2
TEST(RecentWrites, AnEdgeTouchesTheEdgesOfBothItsNodesAndOfNoOther) {
  using state::Direction;
  const auto node = [](Direction direction, std::string_view id) {
    return state::adjacency_endpoint_prefix(direction, kTable, kBranch, id);
  };
  RecentWrites recent(Position{4});
  std::vector<state::StateWrite> writes;
  for (const auto& [direction, from, to] :
       {std::tuple(Direction::kOut, "a", "e1"), std::tuple(Direction::kIn, "b", "e1")}) {
    writes.push_back({state::adjacency_key(direction, kTable, kBranch, {from, to}, Position{5}),
                      std::string(1, '\x01')});
  }
  recent.add(Position{5}, writes, {});

  EXPECT_TRUE(touched(recent, {{node(Direction::kOut, "a")}, {}}, Position{4}));
  EXPECT_TRUE(touched(recent, {{node(Direction::kIn, "b")}, {}}, Position{4}));
  EXPECT_FALSE(touched(recent, {{node(Direction::kIn, "a")}, {}}, Position{4}));
  EXPECT_FALSE(touched(recent, {{node(Direction::kOut, "c")}, {}}, Position{4}));
  EXPECT_FALSE(touched(recent, {{node(Direction::kOut, "a")}, {}}, Position{5}));

  // A staged record says nothing of edges: all of its tables count.
  note_staged(recent, Position{7}, keys_of({"x"}));
  EXPECT_TRUE(touched(recent, {{node(Direction::kOut, "c")}, {}}, Position{6}));
}

// C2
TEST(RecentWrites, TablesOfOtherBranchesAreNotTouched) {
  RecentWrites recent(Position{4});
  const std::vector<TableId> tables = {kTable};
  recent.add(Position{5}, {}, tables, BranchIncarnation{2});
  EXPECT_EQ(recent.touched({{}, {kTable}}, Position{4}, nullptr, BranchIncarnation{1}), "");
  EXPECT_NE(recent.touched({{}, {kTable}}, Position{4}, nullptr, BranchIncarnation{2}), "");
}

// C2: branches come and go, and what is remembered of them is bounded.
TEST(RecentWrites, OfVeryManyTablesThoseWrittenLongAgoCountAsWritten) {
  RecentWrites recent(Position{4});
  const std::vector<TableId> tables = {kTable};
  constexpr std::uint64_t kLast = 20'000;
  for (std::uint64_t at = 5; at <= kLast; ++at) {
    recent.add(Position{at}, {}, tables, BranchIncarnation{at});
  }
  const auto writes = [&](std::uint64_t branch, std::uint64_t since) {
    return recent.writes_to(kTable, BranchIncarnation{branch}, Position{since});
  };
  EXPECT_EQ(writes(5, 4), std::nullopt);
  EXPECT_EQ(writes(5, kLast - 1), std::vector<Position>());
  EXPECT_EQ(writes(kLast, kLast - 1), std::vector<Position>{Position{kLast}});
  EXPECT_TRUE(recent.may_be_written_after(Position{4}, "unused"));
}

}  // namespace
}  // namespace braid::commit
