// SPDX-License-Identifier: Apache-2.0
// Queries of thousands of parts, and of more matches than anybody can count.
#include <gtest/gtest.h>

#include "base/env/env.h"
#include "query/lang/gq/ir/typing.h"
#include "query/plan/optimizer/optimizer.h"
#include "query/runtime/run_query.h"
#include "query/runtime/slow_clock.h"
#include "query/runtime/small_graph.h"

namespace braid::query_test {
namespace {

using ir::Operator;

/// `count` items, each linked with every one, itself included.
SmallGraph linked_items(std::size_t count) {
  const schema::NodeType& item = *schema()->node_type("Item");
  const schema::EdgeType& link = *schema()->edge_type("Link");
  SmallGraph graph;
  for (const auto& type : schema()->node_types()) graph[type.id];
  for (const auto& type : schema()->edge_types()) graph[type.id];
  for (std::size_t i = 0; i < count; ++i) {
    Row row{"k" + std::to_string(i), {}, {}, std::vector<Value>(item.properties.size())};
    row.values[0] = row.id;
    graph[item.id].push_back(std::move(row));
    for (std::size_t j = 0; j < count; ++j) {
      graph[link.id].push_back({std::to_string(i) + "-" + std::to_string(j),
                                "k" + std::to_string(i), "k" + std::to_string(j),
                                std::vector<Value>(link.properties.size())});
    }
  }
  return graph;
}

/// Adds so many items that the first variable is linked to, or each to the one before.
void add_steps(ir::ReadQuery& query, ir::Pattern& pattern, std::size_t count, bool is_chain) {
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t node = query.variables.size();
    query.variables.push_back({"", ir::Variable::Kind::node, schema()->node_type("Item")->id});
    pattern.nodes.push_back(node);
    pattern.steps.push_back({.from = is_chain ? node - 1 : 0,
                             .to = node,
                             .table = schema()->edge_type("Link")->id,
                             .edge = {}});
  }
}

/// Items, and how many others each match has besides the first.
ir::ReadQuery query_of_items(std::size_t others, bool is_chain) {
  ir::ReadQuery query;
  query.variables.push_back({"", ir::Variable::Kind::node, schema()->node_type("Item")->id});
  query.match.nodes = {0};
  add_steps(query, query.match, others, is_chain);
  return query;
}

/// Returns that of the first item's ids.
void aggregate(ir::ReadQuery& query, ir::AggregateFunction function) {
  query.grouped = true;
  query.aggregates = {
      *ir::aggregate(function, false, ir::variable(query.variables, 0, Operator::row_id))};
  query.columns = {{"x", ir::result(Operator::aggregate, 0, query.aggregates[0].type)}};
}

using Rows = std::vector<std::vector<Value>>;

/// On so many items.
Result<Rows> answer(const ir::ReadQuery& query, std::size_t items) {
  Chance chance(1);
  const SmallWorld world(linked_items(items), chance);
  const table::Image image = world.image();
  exec::Views views;
  const runtime::Request request{env::real_env().clock};
  BRAID_ASSIGN(Answer answer, run_query(query, {}, request, image, views));
  return std::move(answer.rows);
}

TEST(LargeQuery, AsManyOperationsAreRunAsThereMayBe) {
  ir::ReadQuery query = query_of_items(optimizer::kGraphOperatorsMax - 1, true);
  aggregate(query, ir::AggregateFunction::minimum);
  const auto rows = answer(query, 1);
  ASSERT_TRUE(rows.ok()) << to_string(rows.error());
  EXPECT_EQ(*rows, (Rows{{"k0"}}));
}

TEST(LargeQuery, MoreOperationsAreRefused) {
  ir::ReadQuery query = query_of_items(optimizer::kGraphOperatorsMax, true);
  aggregate(query, ir::AggregateFunction::minimum);
  const auto rows = answer(query, 1);
  ASSERT_FALSE(rows.ok());
  EXPECT_EQ(rows.error().code(), ErrorCode::resource_limit);
  EXPECT_EQ(*rows.error().detail("resource"), "query_operations");
}

TEST(LargeQuery, TimeLimitHoldsWhileItIsPlanned) {
  ir::ReadQuery query = query_of_items(2'000, true);
  aggregate(query, ir::AggregateFunction::minimum);
  Chance chance(1);
  const SmallWorld world(linked_items(1), chance);
  const table::Image image = world.image();
  exec::Views views;
  const SlowClock clock;
  runtime::Request request{clock};
  request.limits.time_ms = 100;

  const auto plan = run_query(query, {}, request, image, views);

  ASSERT_FALSE(plan.ok());
  EXPECT_EQ(plan.error().code(), ErrorCode::deadline_exceeded);
  EXPECT_LE(clock.looks(), 102);
}

// Of each item 2^70 matches.
constexpr std::size_t kUncounted = 70;

TEST(LargeQuery, OnlyWhoCountsMatchesHasTooMany) {
  ir::ReadQuery query = query_of_items(kUncounted, false);
  aggregate(query, ir::AggregateFunction::maximum);
  EXPECT_EQ(*answer(query, 2), (Rows{{"k1"}}));

  aggregate(query, ir::AggregateFunction::count);
  const auto counted = answer(query, 2);
  ASSERT_FALSE(counted.ok());
  EXPECT_EQ(*counted.error().detail("reason"), "range");
}

TEST(LargeQuery, WhetherSomethingMatchesDoesNotDependOnHowOften) {
  ir::ReadQuery query = query_of_items(0, false);
  ir::Pattern block;
  add_steps(query, block, kUncounted, false);
  query.columns = {{"x", ir::variable(query.variables, 0, Operator::row_id)}};
  query.order = {{query.columns[0].value, false}};
  query.match.filters = {*ir::exists(block)};
  EXPECT_EQ(*answer(query, 2), (Rows{{"k0"}, {"k1"}}));

  query.match.filters.clear();
  query.match.absent = {block};
  EXPECT_EQ(*answer(query, 2), Rows());
}

}  // namespace
}  // namespace braid::query_test
