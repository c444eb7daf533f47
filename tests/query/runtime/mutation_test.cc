// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/env/env.h"
#include "query/lang/gq/compile.h"
#include "query/lang/gq/lower.h"
#include "query/runtime/table_writes.h"
#include "storage/index/index_store.h"
#include "support/fragment_fixture.h"
#include "support/table_fixture.h"

namespace braid::query_test {
namespace {

using table::kAgeAt;
using table::kKnows;
using table::kPerson;

class MutationRun : public testing::Test {
 protected:
  /// Statements over the schema of the table tests, on the rows so far.
  Result<table::BuiltChanges> build(const std::string& statements,
                                    const optimizer::Switches& switches = {}) {
    return build(statements, world.image(), switches);
  }
  Result<table::BuiltChanges> build(const std::string& statements, const table::Image& image,
                                    const optimizer::Switches& switches = {}) {
    const auto query = gq::compile("query m($none: String?, $large: I64) { " + statements + " }",
                                   "", *table::test_schema());
    if (!query) return Error(ErrorCode::internal, to_string(query.error()));
    const auto& mutation = std::get<ir::Mutation>(query->query);
    const std::vector<Value> values = {Value(), Value(std::int64_t{1} << 32)};
    table::MutationBuilder builder(image, {7});
    const std::vector<std::string> fresh(mutation.statements.size(), "fresh");
    request.options.switches = switches;
    const auto writes = std::make_shared<algebra::TableWrites>(gq::lower(mutation, image.schema()));
    BRAID_ASSIGN(counters, runtime::apply_writes(writes, {values, fresh, views, indexes}, request,
                                                 image, builder));
    return std::move(builder).finish();
  }
  void run(const std::string& statements) {
    const auto built = build(statements);
    ASSERT_TRUE(built.ok()) << to_string(built.error());
    if (!built->changes.empty()) world.commit(built->changes);
  }
  /// "ann=30 bob=": each person with their age.
  std::string ages() const {
    std::string out;
    const Status scanned = world.image().scan(kPerson, [&](const table::StoredRow& row) -> Status {
      const auto* age = row.row.values[kAgeAt].as<std::int32_t>();
      out += (out.empty() ? "" : " ") + row.row.id + "=" + (age ? std::to_string(*age) : "");
      return Unit{};
    });
    EXPECT_TRUE(scanned.ok());
    return out;
  }

  table::World world;
  exec::Views views;
  index::IndexStore indexes;
  runtime::Request request{env::real_env().clock};
  runtime::Counters counters;
};

constexpr const char* kThree = R"(
  insert Person { email: "ann", age: 30 }
  insert Person { email: "bob", age: 31 }
  insert Person { email: "eve" })";

TEST_F(MutationRun, EveryRowIsChosenBeforeTheFirstIsChanged) {  // X5
  run(kThree);
  // Rows that grow into the condition while it runs would be changed again.
  run(R"(update Person set { age: age + 1 } where age <= 31)");
  EXPECT_EQ(ages(), "ann=31 bob=32 eve=");
}

TEST_F(MutationRun, StatementsFindWhatEarlierOnesLeft) {  // X5
  run(std::string(kThree) +
      R"(
      update Person set { age: 40 } where age is null
      update Person set { age: 41 } where email = "eve"
      update Person set { age: 50 } where age = 30)");
  EXPECT_EQ(ages(), "ann=50 bob=31 eve=41");
  run(R"(
      delete Person where age = 41
      delete Person where email = "eve"
      delete Person where age > 40)");
  EXPECT_EQ(ages(), "bob=31");
}

TEST_F(MutationRun, GivesTheSameAgainOnTheSameImage) {  // X6
  run(kThree);
  const std::string text = R"(
      insert Doc { title: "t" }
      update Person set { age: 7 } where email starts_with "a")";
  const auto first = build(text);
  const auto second = build(text);
  ASSERT_TRUE(first.ok() && second.ok());
  EXPECT_EQ(first->changes, second->changes);
}

TEST_F(MutationRun, AKeyNamesOneRowAndTheTableIsNotRead) {
  run(kThree);
  const auto by_key = build(R"(update Person set { age: 1 } where email = "ann")");
  const auto by_age = build(R"(update Person set { age: 1 } where age = 31)");
  ASSERT_TRUE(by_key.ok() && by_age.ok());
  EXPECT_TRUE(by_key->footprint.tables.empty());
  EXPECT_TRUE(by_key->footprint.predicates.empty());
  EXPECT_TRUE(by_age->footprint.tables.empty());
  ASSERT_EQ(by_age->footprint.predicates.size(), 1U);
  const table::Predicate& predicate = by_age->footprint.predicates.front();
  EXPECT_EQ(predicate.table, kPerson);
  const auto aged = [](std::int32_t age) {
    table::RowImage row{"new", "", "", std::vector<Value>(kAgeAt + 1)};
    row.values.resize(table::test_schema()->node_type("Person")->properties.size());
    row.values[kAgeAt] = age;
    return row;
  };
  EXPECT_TRUE(predicate.may_mean(std::vector{aged(30), aged(31)}));
  EXPECT_FALSE(predicate.may_mean(std::vector{aged(30), aged(32)}));
}

TEST_F(MutationRun, AnIndexFindsRowsAsEarlierStatementsLeftThem) {
  run(kThree);
  run(R"(update Person set { badge: age })");
  run(R"(
      update Person set { badge: 7 } where badge = 30
      update Person set { age: 1 } where badge = 7
      update Person set { age: 2 } where badge = 30)");
  EXPECT_EQ(ages(), "ann=1 bob=31 eve=");
  EXPECT_EQ(counters.rows_scanned, 0U);
}

TEST_F(MutationRun, WhatIsAssignedToAllRowsCountsAsHeld) {
  constexpr std::size_t kTitleBytes = 10'000;
  std::vector<table::RowWrite> docs;
  for (char id = 'a'; id <= 'j'; ++id) {
    const Value title(std::string(kTitleBytes, 'A'));
    docs.push_back(table::with_id(table::node("Doc", {{0, title}}), std::string(1, id)));
  }
  world.load(docs);
  request.options.batch_rows = 1;
  request.limits.memory_bytes = 5 * kTitleBytes;
  const char* const text = R"(update Doc set { title: lower(title) })";
  const auto refused = build(text);
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code(), ErrorCode::resource_limit);
  request.limits.memory_bytes = 15 * kTitleBytes;
  EXPECT_TRUE(build(text).ok());
}

constexpr const char* kThreeEdges = R"(
  insert Knows { from: "ann", to: "bob" }
  insert Knows { from: "ann", to: "eve", since: date("2020-02-29") }
  insert Knows { from: "bob", to: "eve" })";

TEST_F(MutationRun, EdgesAreFoundByWhatIsSaidOfTheirIds) {
  run(kThree);
  run(kThreeEdges);
  const struct {
    const char* condition;
    std::uint64_t removed;
  } cases[] = {
      {R"(@id = "[\"ann\",\"bob\"]")", 1},
      {R"(@id = "nobody")", 0},
      {R"(@id = $none)", 0},
      {R"(from = "ann" and to = "bob")", 1},
      {R"("eve" = to)", 2},
      {R"(since is null and from = "ann")", 1},
      {R"(from = $none)", 0},
  };
  for (const auto& [condition, removed] : cases) {
    const std::string text = std::string("delete Knows where ") + condition;
    const auto looked_up = build(text);
    const auto scanned = build(text, {.use_keys = false});
    ASSERT_TRUE(looked_up.ok() && scanned.ok()) << condition;
    EXPECT_EQ(looked_up->counts.edges_deleted, removed) << condition;
    EXPECT_EQ(looked_up->changes, scanned->changes) << condition;
    EXPECT_TRUE(looked_up->footprint.tables.empty()) << condition;
    ASSERT_EQ(scanned->footprint.predicates.size(), 1U) << condition;
    EXPECT_EQ(scanned->footprint.predicates.front().table, kKnows) << condition;
  }
}

TEST_F(MutationRun, EdgesOfANodeAreThoseThatEarlierStatementsLeft) {  // X5
  run(kThree);
  run(kThreeEdges);
  const auto built = build(std::string(R"(
      insert Knows { from: "eve", to: "ann" }
      insert Knows { from: "eve", to: "bob" }
      update Knows set { since: date("2021-01-31") } where from = "eve"
      update Knows set { since: null } where from = "eve" and to = "bob"
      update Knows set { since: date("2021-01-31") } where from = "bob"
      update Knows set { since: null } where to = "eve")"));
  ASSERT_TRUE(built.ok()) << to_string(built.error());
  std::string out;
  for (const table::RowChange& change : built->changes.tables.at(0).rows) {
    out += change.row.src + ">" + change.row.dst + (change.row.values[0].is_null() ? " " : "! ");
  }
  EXPECT_EQ(out, "ann>eve eve>ann! eve>bob ");
}

TEST_F(MutationRun, WhetherAConditionFailsDoesNotDependOnHowRowsAreFound) {  // W2
  run(kThree);
  run(R"(update Person set { age: 0 } where email = "bob")");
  const std::string text = R"(update Person set { age: 7 } where 60 / age > 1 and email = "ann")";
  const auto looked_up = build(text);
  const auto scanned = build(text, {.use_keys = false});
  ASSERT_TRUE(looked_up.ok() && scanned.ok());
  EXPECT_EQ(looked_up->changes, scanned->changes);
  EXPECT_EQ(looked_up->counts.nodes_updated, 1U);
}

// A pass over all edges, or a look-up for each node and direction: whichever is less.
TEST_F(MutationRun, NodesThatGoHaveTheirEdgesLookedForInTheShorterWay) {
  constexpr int kPersons = 2'000;
  const auto name = [](int i) { return fmt::format("p{:04}", i % kPersons); };
  std::vector<table::RowWrite> persons;
  std::vector<table::FragmentRow> ring;
  for (int i = 0; i < kPersons; ++i) {
    persons.push_back(table::person(name(i), {{kAgeAt, i < 10 ? 1 : 2}}));
    const std::string id = fmt::format(R"(["{}","{}"])", name(i), name(i + 1));
    ring.push_back({{id, name(i), name(i + 1), {Value()}}, {}, {}, false});
  }
  world.load(persons);
  table::MemoryFragments fragments;
  const table::Pin pin =
      fragments.put(ring, *table::test_schema()->edge_type("Knows"), true, {.batch_rows = 500});
  const auto layers = table::Layers::none()->with(world.skip(), table::kMain, {pin});
  const table::Image image = world.image_with({layers, &fragments});

  const auto few = build(R"(delete Person where age = 1)", image);
  ASSERT_TRUE(few.ok()) << to_string(few.error());
  EXPECT_EQ(few->counts, (table::RowCounts{.nodes_deleted = 10, .edges_deleted = 11}));
  // Both ways of each; and how many are left of the one whose edge went with another's end.
  EXPECT_EQ(fragments.adjacencies_asked, 2 * 10 + 1);

  fragments.adjacencies_asked = 0;
  const auto all = build(R"(delete Person)", image);
  ASSERT_TRUE(all.ok()) << to_string(all.error());
  EXPECT_EQ(all->counts, (table::RowCounts{.nodes_deleted = kPersons, .edges_deleted = kPersons}));
  EXPECT_EQ(fragments.adjacencies_asked, 0);
}

TEST_F(MutationRun, ValueThatThePropertyCannotHoldIsRefusedWithItsPlace) {
  const auto built = build(R"(insert Person { email: "ann", age: $large })");
  ASSERT_FALSE(built.ok());
  EXPECT_EQ(built.error().code(), ErrorCode::type_error);
  EXPECT_EQ(table::detail(built.error(), "field"), "age");
}

}  // namespace
}  // namespace braid::query_test
