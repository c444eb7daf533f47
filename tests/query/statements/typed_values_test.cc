// SPDX-License-Identifier: Apache-2.0
// What the schema means for comparisons, stored times, and the types of columns.
#include "query/lang/cypher/compile.h"
#include "query/statements/fixture.h"
#include "support/schema_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kSales = R"(
  node Sale {
    k: I64 @key  at: DateTime? @index  day: Date? @index  days: [Date]?  name: String?
    state: enum(open, paid)?  price: F64?  extra: Json?
  }
  edge FollowsUp: Sale -> Sale)";

Value zoned(const char* text) { return Value::tagged(Value::Tag::kZonedDateTime, text); }
Value naive(const char* text) { return Value::tagged(Value::Tag::kLocalDateTime, text); }

/// Sale 1 is at midnight of March 5, and sale 2 at ten on March 6.
Graph two_sales() {
  Graph graph = *Graph::in_memory(kSales);
  EXPECT_EQ(run(graph, R"(
    CREATE (:Sale {k: 1, at: datetime('2024-03-05T00:00Z'), day: date('2024-03-05')})-[:FollowsUp]->
           (:Sale {k: 2, at: datetime('2024-03-06T10:00Z'), day: date('2024-03-06'),
                   days: [date('2024-03-06')]}))"),
            "");
  return graph;
}

std::vector<Warning> warnings_of(const Graph& graph, const std::string& text,
                                 const Parameters& parameters = {}) {
  EXPECT_TRUE(graph.read()->prepare(text, Language::kCypher).ok()) << text;
  return query_warnings(*graph.read(), text, parameters, Language::kCypher);
}

TEST(TypedComparisons, DatesAndInstantsCompareInUtc) {
  const Parameters given{{"noon", naive("2024-03-05T12:00")}, {"text", "2024-03-06"}};
  const std::pair<std::string, const char*> cases[] = {
      {"s.at > date('2024-03-05')", "[2]"},
      {"s.at = date('2024-03-05')", "[1]"},
      {"s.at IN [date('2024-03-05'), date('2024-03-06')]", "[1]"},
      {"s.day < $noon", "[1]"},
      {"s.day <= $noon", "[1]"},
      {"s.day > $noon", "[2]"},
      {"s.day >= $noon", "[2]"},
      {"$noon > s.day", "[1]"},
      {"$noon <= s.day", "[2]"},
      {"s.day < datetime('2024-03-06T00:30+01:00')", "[1]"},
      {"s.day = datetime('2024-03-06T01:00+01:00')", "[2]"},
      {"s.day = s.at", "[1]"},
      {"s.at > s.day", "[2]"},
      {"datetime('2024-03-06T00:00Z') IN s.days", "[2]"},
      {"s.at + duration('P1D') = date('2024-03-06')", "[1]"},
      {"coalesce(s.day, date('2000')) > $noon", "[2]"},
      {"CASE s.at WHEN date('2024-03-05') THEN true END", "[1]"},
      {"EXISTS { (o:Sale {at: s.day}) }", "[1]"},
      {"EXISTS { MATCH (o:Sale) WITH max(o.at) AS last WHERE last > s.day + duration('P1D') }",
       "[1]"},
      {"s.day = $text", "[2]"},
      {"s.at < $text", "[1]"}};
  Graph graph = two_sales();
  for (int round = 0; round < 2; ++round) {
    for (const auto& [test, keys] : cases) {
      const std::string text = "MATCH (s:Sale) WHERE " + test + " RETURN s.k ORDER BY s.k";
      EXPECT_EQ(run(graph, text, given), keys) << test;
      EXPECT_TRUE(warnings_of(graph, text, given).empty()) << test;
    }
    ASSERT_GOOD(graph.optimize({}));
  }
  EXPECT_EQ(run(graph, "MATCH (s:Sale) WHERE s.day = '2024-03-05' RETURN s.k"), "[1]");
}

TEST(TypedComparisons, TheTypeOfAnEdgeHasTheSpellingsOfAPattern) {
  Graph graph = two_sales();
  EXPECT_EQ(run(graph,
                "MATCH ()-[r]->() WITH r, type(r) AS t RETURN t, t = 'FOLLOWS_UP', type(r) <> $t, "
                "t IN ['follows_up'], $t IN [type(r)], CASE t WHEN 'FOLLOWS_UP' THEN 1 END",
                {{"t", "FOLLOWS_UP"}}),
            R"(["FollowsUp",true,false,true,true,1])");
}

TEST(TypedComparisons, OneThatNeverMatchesIsRefused) {
  const Value row(Value::Object{{"k"}, {"1"}});
  const Parameters given{{"text", "1"},
                         {"noon", naive("2024-03-05T12:00")},
                         {"rows", Value::List{row}},
                         {"mixed", Value::List{7, "1"}}};
  Graph graph = two_sales();
  for (const std::string test : {"s.k = '1'",
                                 "s.name < 5",
                                 "s.k = $text",
                                 "s.k IN [7, '1']",
                                 "s.k IN [7, $text]",
                                 "s.k IN $mixed",
                                 "s.name = s.k",
                                 "s.k + 1 = toString(2)",
                                 "s.day = 20240305",
                                 "s.day = $text",
                                 "s.day = $noon",
                                 "s.days = s.day",
                                 "5 IN s.days",
                                 "id(s) = 1",
                                 "s.state = 'payed'",
                                 "s.k STARTS WITH '1'",
                                 "s.days CONTAINS '2024'",
                                 "'sale' IN labels(s)",
                                 "EXISTS { (:Sale {k: $text}) }",
                                 "any(r IN $rows WHERE s.k = r.k)",
                                 "EXISTS { ()-[r]->() WHERE type(r) = 'Follows' }",
                                 "EXISTS { ()-[r]->() WHERE type(r) STARTS WITH 'FOLLOWS_' }"}) {
    const std::string text = "MATCH (s:Sale)\nWHERE " + test + " RETURN count(*)";
    EXPECT_EQ(run(graph, text, given), "type_error") << test;
  }
  EXPECT_EQ(run(graph, "MATCH (s:Sale) WHERE s.k <> $text DETACH DELETE s", given), "type_error");
}

TEST(TypedComparisons, OneThatCanMatchRuns) {
  const Parameters given{{"pairs", Value::List{Value(Value::List{1, "a"})}}, {"none", Value()}};
  Graph graph = two_sales();
  for (const std::string test :
       {"s.k = 1.0", "s.price > s.k", "s.k IN []", "s.k = null", "s.k = $none", "s.extra = 1",
        "s.state > 'a'", "s.state IN ['open', null]", "s.days = []", "s.at.year = 2024", "1 = 'a'",
        "any(p IN $pairs WHERE s.k = p[0] AND s.name = p[1])", "'Sale' IN labels(s)"}) {
    EXPECT_EQ(run(graph, "MATCH (s:Sale) WHERE " + test + " RETURN count(*) >= 0", given), "[true]")
        << test;
  }
}

TEST(TypedComparisons, ASchemalessGraphKeepsTheRulesOfOpenCypher) {
  Graph graph = *Graph::in_memory("schemaless");
  run(graph, "CREATE ({at: datetime('2024-03-05T00:00Z')})-[:FollowsUp]->()");
  const char* const text =
      "MATCH (s)-[r]->() "
      "RETURN s.at = date('2024-03-05'), s.at > date('2000'), type(r) = 'FOLLOWS_UP'";
  EXPECT_EQ(run(graph, text), "[false,null,false]");
  EXPECT_TRUE(warnings_of(graph, text).empty());
}

TEST(StoredTimes, AreCutToMillisecondsInUtcAndFoundAgain) {
  const std::pair<Value, std::string> cases[] = {
      {zoned("2024-03-05T11:00:00.123999+01:00"), "2024-03-05T10:00:00.123Z"},
      {naive("2024-03-05T10:00:00.123456"), "2024-03-05T10:00:00.123Z"},
      {zoned("1969-12-31T23:59:59.999999Z"), "1969-12-31T23:59:59.999Z"}};
  for (const auto& [time, stored] : cases) {
    Graph graph = *Graph::in_memory(kSales);
    const Parameters given{{"t", time}};
    ASSERT_EQ(run(graph, "MERGE (:Sale {k: 1, at: $t}) MERGE (:Sale {k: 1, at: $t})", given), "");
    ASSERT_GOOD(graph.mutate("query q($t: DateTime) { insert Sale { k: 2, at: $t } }", given));
    EXPECT_EQ(
        run(graph, "MATCH (s:Sale) WHERE s.at = $t AND s.at >= $t RETURN s.at, count(*)", given),
        "[\"" + stored + "\",2]");
  }
}

TEST(StoredTimes, AGqParameterTakesFineTextAndAMidnight) {
  Graph graph = *Graph::in_memory(kSales);
  const char* const insert =
      "query q($t: DateTime, $d: Date) { insert Sale { k: 1, at: $t, day: $d } }";
  const Value fine("2024-03-05T11:00:00.123999+01:00");
  ASSERT_GOOD(graph.mutate(insert, {{"t", fine}, {"d", naive("2024-03-05T00:00")}}));
  EXPECT_EQ(run(graph, "MATCH (s) RETURN s.at, s.day"),
            R"(["2024-03-05T10:00:00.123Z","2024-03-05"])");
  EXPECT_EQ(code_of(graph.mutate(insert, {{"t", fine}, {"d", naive("2024-03-05T00:01")}})),
            ErrorCode::bad_request);
}

TEST(LargeFloats, AggregatesDoNotOverflowOnTheWay) {
  Graph graph = *Graph::in_memory(kSales);
  const auto add = [&graph](int key, double price) {
    ASSERT_EQ(run(graph, "CREATE (:Sale {k: $k, price: $p})", {{"k", key}, {"p", price}}), "");
  };
  const auto expect_both = [&graph](const std::string& function, double expected) {
    const std::string gq = "query q() { match { $s: Sale } return { " + function + "($s.price) } }";
    EXPECT_EQ(graph.read()->query(gq)->rows.at(0).at(0), Value(expected)) << function;
    EXPECT_EQ(run(graph, "MATCH (s:Sale) RETURN " + function + "(s.price) = $x", {{"x", expected}}),
              "[true]");
  };
  add(1, 1e308);
  add(2, 1e308);
  expect_both("avg", 1e308);
  add(3, -1e308);
  expect_both("sum", 1e308);
  EXPECT_EQ(run(graph, "UNWIND [1e308, -1e308] AS x RETURN stDevP(x) = 1e308"), "[true]");
  EXPECT_EQ(run(graph, "UNWIND [1e-200, -1e-200] AS x RETURN stDevP(x) = 1e-200"), "[true]");
}

TEST(ColumnTypes, FollowFromTheSchema) {
  const std::pair<std::string, const char*> cases[] = {
      {"s.k", "I64"},
      {"s.days", "[Date]"},
      {"s.days[0]", "Date"},
      {"s['at']", "DateTime"},
      {"s.k / 2", "I64"},
      {"s.k * s.price", "F64"},
      {"s.name + s.k", "String"},
      {"s.day + duration('P1D')", "Date"},
      {"coalesce(s.k, 0)", "I64"},
      {"CASE WHEN s.k > 1 THEN s.price END", "F64"},
      {"max(s.at)", "DateTime"},
      {"avg(s.k)", "F64"},
      {"count(*)", "I64"},
      {"collect(s.name)", "[String]"},
      {"[d IN s.days | d.year]", "[I64]"},
      {"s.k AS x UNION RETURN null", "I64"},
      {"s.k AS x UNION RETURN 'a'", "unknown"},
      {"coalesce(s.k, $other)", "unknown"},
      {"s.extra", "unknown"},
      {"s", "unknown"}};
  const schema::Schema types = schema::schema_of(kSales);
  for (const auto& [value, expected] : cases) {
    const auto statement = cypher::compile("MATCH (s:Sale) RETURN " + value + " AS x", types);
    ASSERT_GOOD(statement);
    const auto& type = statement->outputs.at(0).type;
    EXPECT_EQ(type ? columnar::to_string(*type) : "unknown", expected) << value;
  }
}

}  // namespace
}  // namespace braid::graph_test
