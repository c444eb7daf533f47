// SPDX-License-Identifier: Apache-2.0
#include "storage/table/mutation_builder.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "storage/state/keys.h"
#include "support/table_fixture.h"

namespace braid::table {
namespace {

class MutationTest : public testing::Test {
 protected:
  TableId table(std::string_view name) const {
    const schema::Schema& schema = *test_schema();
    const schema::NodeType* node = schema.node_type(name);
    return node != nullptr ? node->id : schema.edge_type(name)->id;
  }
  void start() { image_.emplace(world_.image()), builder_.emplace(*image_, Options{7}); }
  using Options = MutationBuilder::Options;

  World world_;
  std::optional<Image> image_;
  std::optional<MutationBuilder> builder_;
};

TEST_F(MutationTest, UpsertSetsWhatItNamesAndKeepsTheRest) {
  world_.load({person("ann", {{kAgeAt, 30}, {kCodeAt, std::string("x")}})});
  start();
  ASSERT_TRUE(builder_->insert(person("ann", {{kAgeAt, 31}})).ok());
  const auto built = std::move(*builder_).finish();

  ASSERT_TRUE(built.ok());
  EXPECT_EQ(built->counts, RowCounts{.nodes_updated = 1});
  const RowChange& change = built->changes.tables.front().rows.front();
  EXPECT_EQ(change.kind, ChangeKind::update);
  EXPECT_EQ(change.previous, Position{1});
  EXPECT_EQ(change.row.values[kAgeAt], Value(31));
  EXPECT_EQ(change.row.values[kCodeAt], Value("x"));
}

TEST_F(MutationTest, RowsThatEndAsTheyWereAreNoChange) {
  world_.load({person("ann", {{kAgeAt, 30}})});
  start();
  ASSERT_TRUE(builder_->update(kPerson, "ann", {{kAgeAt, 31}}).ok());
  ASSERT_TRUE(builder_->update(kPerson, "ann", {{kAgeAt, 30}}).ok());
  ASSERT_TRUE(builder_->insert(person("bob")).ok());
  ASSERT_TRUE(builder_->remove(kPerson, "bob").ok());
  ASSERT_TRUE(builder_->remove(kPerson, "never").ok());
  const auto built = std::move(*builder_).finish();

  ASSERT_TRUE(built.ok());
  EXPECT_EQ(built->changes, ChangeSet{});
  EXPECT_EQ(built->counts, RowCounts{});
}

TEST_F(MutationTest, ACascadeAndTheFinalCheckEndAtTheDeadline) {
  std::vector<RowWrite> rows{person("hub")};
  for (int i = 0; i < 100; ++i) {
    rows.push_back(person(std::to_string(i)));
    rows.push_back(edge("Knows", std::to_string(i), "hub"));
  }
  world_.load(rows);
  const auto late = []() -> Status { return Error(ErrorCode::deadline_exceeded, "late"); };

  start();
  builder_->watch(late);
  EXPECT_EQ(builder_->remove(kPerson, "hub").error().code(), ErrorCode::deadline_exceeded);

  start();
  ASSERT_TRUE(builder_->remove(kPerson, "hub").ok());
  builder_->watch(late);
  EXPECT_EQ(std::move(*builder_).finish().error().code(), ErrorCode::deadline_exceeded);
}

TEST_F(MutationTest, TheCheckOfConstraintsEndsAtTheDeadline) {
  start();
  for (int i = 0; i < 640; ++i)
    ASSERT_TRUE(builder_->insert(person(std::to_string(i), {{kBadgeAt, std::int64_t{i}}})).ok());
  int polls = 0;  // one for 64 rows: the first 10 come before the unique values are checked
  builder_->watch([&]() -> Status {
    if (++polls <= 12) return Unit{};
    return Error(ErrorCode::deadline_exceeded, "late");
  });
  const auto built = std::move(*builder_).finish();
  ASSERT_FALSE(built.ok());
  EXPECT_EQ(built.error().code(), ErrorCode::deadline_exceeded);
}

TEST_F(MutationTest, TheBuildOfALoadAndItsChecksEndAtTheDeadline) {
  std::vector<RowWrite> rows(640);
  for (std::size_t i = 0; i < rows.size(); ++i)
    rows[i] = person(std::to_string(i), {{kBadgeAt, static_cast<std::int64_t>(i)}});
  for (int polls_left : {2, 12}) {
    const auto built = build_changes(PlainRows(rows), {}, world_.image(), [&]() -> Status {
      if (--polls_left >= 0) return Unit{};
      return Error(ErrorCode::deadline_exceeded, "late");
    });
    ASSERT_FALSE(built.ok());
    EXPECT_EQ(built.error().code(), ErrorCode::deadline_exceeded);
  }
}

// T18
TEST_F(MutationTest, NodeGoesWithItsEdgesBothWays) {
  world_.load({person("ann"), person("bob"), person("cy"), edge("Knows", "ann", "bob"),
               edge("Knows", "cy", "ann"), edge("Knows", "cy", "bob"),
               edge("Knows", "ann", "ann")});
  start();
  ASSERT_TRUE(builder_->insert(edge("Knows", "bob", "ann")).ok());
  ASSERT_TRUE(builder_->remove(kPerson, "ann").ok());
  ASSERT_TRUE(builder_->remove(kPerson, "ann").ok());
  const auto built = std::move(*builder_).finish();

  ASSERT_TRUE(built.ok());
  EXPECT_EQ(built->counts, (RowCounts{.nodes_deleted = 1, .edges_deleted = 3}));
  world_.commit(built->changes);
  std::vector<std::string> edges;
  ASSERT_TRUE(world_.image()
                  .scan(kKnows,
                        [&](const StoredRow& row) -> Status {
                          edges.push_back(row.row.src + row.row.dst);
                          return Unit{};
                        })
                  .ok());
  EXPECT_EQ(edges, std::vector<std::string>{"cybob"});
}

TEST_F(MutationTest, KeyMembersCannotChange) {
  world_.load({person("ann")});
  start();
  EXPECT_TRUE(builder_->update(kPerson, "ann", {{kEmailAt, std::string("ann")}}).ok());
  EXPECT_EQ(refusal(builder_->update(kPerson, "ann", {{kEmailAt, std::string("bob")}})),
            "constraint_violation key email");
}

TEST_F(MutationTest, RowThatIsNotThereOrATypeThatDoesNotFitIsRefused) {
  world_.load({person("ann")});
  start();
  EXPECT_EQ(refusal(builder_->update(kPerson, "bob", {{kAgeAt, 1}})), "not_found");
  EXPECT_EQ(refusal(builder_->update(kPerson, "ann", {{kAgeAt, std::string("old")}})),
            "type_error age");
}

TEST_F(MutationTest, UnkeyedRowWithAnIdThatIsThereIsRefused) {
  const RowWrite doc = with_id(node("Doc", {{0, std::string("t")}}), "d1");
  world_.load({doc});
  start();
  EXPECT_EQ(refusal(builder_->insert(doc)), "key_conflict");
  // But not once it is gone.
  ASSERT_TRUE(builder_->remove(kDoc, "d1").ok());
  EXPECT_TRUE(builder_->insert(doc).ok());
}

// T18
TEST_F(MutationTest, EdgeMadeAgainElsewhereStaysWhenItsOldEndGoes) {
  world_.load({with_id(node("Doc", {{0, std::string("t")}}), "d1"),
               with_id(node("Doc", {{0, std::string("t")}}), "d2"),
               with_id(node("Doc", {{0, std::string("t")}}), "d3")});
  start();
  ASSERT_TRUE(builder_->insert(with_id(edge("Cites", "d1", "d2"), "e")).ok());
  ASSERT_TRUE(builder_->remove(table("Cites"), "e").ok());
  ASSERT_TRUE(builder_->insert(with_id(edge("Cites", "d2", "d3"), "e")).ok());
  ASSERT_TRUE(builder_->remove(kDoc, "d1").ok());
  const auto built = std::move(*builder_).finish();

  ASSERT_TRUE(built.ok());
  EXPECT_EQ(built->counts, (RowCounts{.edges_inserted = 1, .nodes_deleted = 1}));
}

// T7
TEST_F(MutationTest, SourceThatLosesItsLastEdgeToACascadeIsAViolation) {
  world_.load(
      {person("ann"), node("Team", {{0, std::string("red")}}), edge("Leads", "red", "ann")});
  start();
  ASSERT_TRUE(builder_->remove(kPerson, "ann").ok());
  EXPECT_EQ(refusal(std::move(*builder_).finish()), "constraint_violation cardinality");
  // With its team it may go.
  start();
  ASSERT_TRUE(builder_->remove(kPerson, "ann").ok());
  ASSERT_TRUE(builder_->remove(table("Team"), "red").ok());
  EXPECT_TRUE(std::move(*builder_).finish().ok());
}

TEST_F(MutationTest, FootprintHasTheEdgesOfARemovedNodeAndNoTable) {
  world_.load({person("ann"), person("bob"), edge("Knows", "ann", "bob")});
  start();
  ASSERT_TRUE(builder_->remove(kPerson, "ann").ok());
  const auto built = std::move(*builder_).finish();

  ASSERT_TRUE(built.ok());
  EXPECT_TRUE(built->footprint.tables.empty());
  const auto& keys = built->footprint.keys;
  for (const auto direction : {state::Direction::kOut, state::Direction::kIn}) {
    const std::string edges = state::adjacency_endpoint_prefix(direction, kKnows, kMain, "ann");
    EXPECT_TRUE(std::find(keys.begin(), keys.end(), edges) != keys.end());
  }
  EXPECT_TRUE(std::find(keys.begin(), keys.end(),
                        state::row_version_prefix(kPerson, kMain, "ann")) != keys.end());
}

TEST_F(MutationTest, WhatTheCallerReadIsInTheFootprint) {
  start();
  builder_->read_key(kPerson, "ann");
  builder_->read_table(kDoc);
  const auto built = std::move(*builder_).finish();

  ASSERT_TRUE(built.ok());
  EXPECT_EQ(built->footprint.keys,
            std::vector<std::string>{state::row_version_prefix(kPerson, kMain, "ann")});
  EXPECT_EQ(built->footprint.tables, std::vector<TableId>{kDoc});
}

}  // namespace
}  // namespace braid::table
