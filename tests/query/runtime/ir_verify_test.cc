// SPDX-License-Identifier: Apache-2.0
// The verifier that the compiler's tests rely on finds each kind of fault.
#include <functional>
#include <string>

#include <gtest/gtest.h>

#include "query/lang/gq/compile.h"
#include "query/lang/gq/ir/typing.h"
#include "support/ir/verify.h"
#include "support/schema_fixture.h"

namespace braid::ir {
namespace {

const schema::Schema& test_schema() {
  return schema::schema_of(
      "node A { k: String @key n: I64? s: String? o: Blob? }\nnode B {}\n"
      "edge AA: A -> A\nedge AB: A -> B\n");
}

ReadQuery read_query() {
  const auto compiled = gq::compile(
      "query q($x: I64) { match { $a: A  $b: B  $a aB $b  $a.n = $x  optional { $a $e: aA $c } }"
      " return { $c.n as n } limit 5 }",
      "", test_schema());
  return std::get<ReadQuery>(compiled->query);
}

/// What verify() says after a change: "" if nothing.
std::string after(const std::function<void(ReadQuery&)>& change) {
  ReadQuery query = read_query();
  change(query);
  const Status status = verify(query, test_schema());
  return status ? "" : status.error().message();
}

TEST(IrVerify, IndexesOutOfRangeAreFound) {  // N3
  EXPECT_EQ(after([](ReadQuery&) {}), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.nodes[0] = 9; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.steps[0].to = 9; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.steps[0].table = TableId{999}; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.variables[0].table = TableId{999}; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.columns[0].value.index = 9; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.columns[0].value.property = 9; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.filters[0].operands[1].index = 9; }), "");
}

TEST(IrVerify, VariablesAreBoundOnceAndBeforeUse) {  // N3
  EXPECT_NE(after([](ReadQuery& q) { q.match.nodes.push_back(0); }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.nodes.pop_back(); }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.variables.push_back(q.variables[0]); }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.optional[0].steps[0].edge = 0; }), "");
  // A step may not begin at what only an `optional` binds; what an `absent` binds stays inside.
  EXPECT_NE(after([](ReadQuery& q) { q.match.steps.push_back(q.match.optional[0].steps[0]); }), "");
  EXPECT_NE(after([](ReadQuery& q) { std::swap(q.match.absent, q.match.optional); }), "");
  // A filter may ask for it.
  EXPECT_EQ(after([](ReadQuery& q) {
              q.match.filters.push_back(*make(Operator::is_null, {variable(q.variables, 2)}));
            }),
            "");
}

TEST(IrVerify, StepsFollowTheirEdges) {  // N3
  EXPECT_NE(after([](ReadQuery& q) { std::swap(q.match.steps[0].from, q.match.steps[0].to); }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.steps[0].undirected = true; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.steps[0].hops_max = 2; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.optional[0].steps[0].hops_max = 2; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.steps[0].hops_min = 0; }), "");
  EXPECT_EQ(after([](ReadQuery& q) { q.match.optional[0].steps[0].undirected = true; }), "");
}

TEST(IrVerify, TypesAreComputedAgain) {  // N1, N3
  EXPECT_NE(after([](ReadQuery& q) { q.columns[0].value.type = {}; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.filters[0].op = Operator::add; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.filters[0] = q.columns[0].value; }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.match.filters[0].operands[1] = literal("x"); }), "");
  EXPECT_NE(after([](ReadQuery& q) {
              q.columns[0].value = literal(Value());
              q.columns[0].value.literal = Value::Object{};
            }),
            "");
  EXPECT_NE(after([](ReadQuery& q) { q.columns[0].value = literal("\xFF"); }), "");
  EXPECT_NE(after([](ReadQuery& q) {
              q.columns[0].value.op = Operator::literal;
              q.columns[0].value.literal = Value::List{1.0, "x"};
            }),
            "");
}

TEST(IrVerify, ResultsUseWhatIsLeft) {  // N3
  EXPECT_NE(after([](ReadQuery& q) { q.columns.push_back(q.columns[0]); }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.columns.clear(); }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.grouped = true; }), "");  // a column that is no key
  EXPECT_NE(after([](ReadQuery& q) { q.keys.push_back(q.columns[0].value); }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.limit = literal(std::int64_t{-1}); }), "");
  EXPECT_NE(after([](ReadQuery& q) { q.limit = literal(1.5); }), "");
  EXPECT_EQ(after([](ReadQuery& q) { q.limit = literal(Value()); }), "");
  const auto order_by_property = [](ReadQuery& q) { q.order.push_back({q.columns[0].value}); };
  EXPECT_EQ(after(order_by_property), "");
  EXPECT_NE(after([&](ReadQuery& q) {
              order_by_property(q);
              q.distinct = true;
            }),
            "");
  EXPECT_EQ(after([](ReadQuery& q) {
              q.order.push_back({result(Operator::output, 0, q.columns[0].value.type)});
              q.distinct = true;
            }),
            "");
  EXPECT_NE(after([](ReadQuery& q) { q.order.push_back({variable(q.variables, 0)}); }), "");
}

TEST(IrVerify, TooDeepIsFound) {  // N2
  ReadQuery query = read_query();
  for (std::size_t i = 0; i <= kDepthMax; ++i) {
    Pattern outer;
    outer.absent.push_back(std::move(query.match));
    query.match = std::move(outer);
  }
  const Status status = verify(query, test_schema());
  ASSERT_FALSE(status);
  EXPECT_EQ(status.error().code(), ErrorCode::resource_limit);
}

/// Whether verify() passes the statement after a change.
bool is_good(const std::string& statement, const std::function<void(Statement&)>& change) {
  const auto compiled = gq::compile("query m() { " + statement + " }", "", test_schema());
  auto mutation = std::get<Mutation>(compiled->query);
  EXPECT_TRUE(verify(mutation, test_schema())) << statement;
  change(mutation.statements.front());
  return verify(mutation, test_schema()).ok();
}

TEST(IrVerify, Mutations) {  // N3
  const std::string node = R"(insert A { k: "x", n: 5 })";
  const std::string update = "update A set { n: n + 1 } where n > 1";
  EXPECT_FALSE(is_good(R"(insert AB { from: "x", to: "y" })", [](Statement& s) { s.to.reset(); }));
  EXPECT_FALSE(is_good(node, [](Statement& s) { s.from = s.to = literal("x"); }));
  EXPECT_FALSE(is_good(node, [](Statement& s) { s.where = literal(true); }));
  EXPECT_FALSE(is_good(node, [](Statement& s) { s.assignments.push_back(s.assignments[0]); }));
  EXPECT_FALSE(is_good(node, [](Statement& s) { s.kind = Statement::Kind::update; }));  // a key
  EXPECT_FALSE(is_good(update, [](Statement& s) { s.assignments[0].value = literal("x"); }));
  EXPECT_FALSE(is_good(update, [](Statement& s) { s.assignments.clear(); }));
  EXPECT_FALSE(is_good(update, [](Statement& s) { s.where = literal(1.5); }));
  EXPECT_FALSE(is_good(update, [](Statement& s) { s.kind = Statement::Kind::remove; }));
}

}  // namespace
}  // namespace braid::ir
