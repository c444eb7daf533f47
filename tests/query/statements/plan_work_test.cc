// SPDX-License-Identifier: Apache-2.0
// The rows, keys and edges that a statement reads do not depend on how its question is phrased.
#include <deque>

#include "base/env/env.h"
#include "query/statements/fixture.h"

namespace braid::graph_test {
namespace {

constexpr std::uint64_t kItems = 1000;
/// Far less than one pass over the graph, and a few such passes.
constexpr std::uint64_t kLocalWork = kItems / 2;
constexpr std::uint64_t kLinearWork = 10 * kItems;

struct Question {
  const char* statement;
  const char* answer;
  std::uint64_t work_max = kLocalWork;
  Parameters parameters = {};
};

/// Asks a typed and a schemaless ring, in which each item has links to the next three.
void expect_answers(const std::vector<Question>& questions) {
  for (const char* schema : {"node Item { k: I64 @key  code: I64 @index  mail: I64 }"
                             "edge Link: Item -> Item { step: I64 }  edge Next: Item -> Item",
                             "schemaless"}) {
    const auto core = engine::GraphCore::in_memory(env::real_env(), schema, {});
    ASSERT_TRUE(core.ok()) << text_of(core);
    Graph graph = engine::handle_of(**core);
    ASSERT_EQ(
        run(graph,
            "UNWIND range(0, 999) AS k CREATE (a:Item {k: k, code: -k, mail: k % 990}) "
            "WITH collect(a) AS ring UNWIND ring AS a UNWIND [1, 2, 3] AS step "
            "WITH a, step, ring[(a.k + step) % 1000] AS b CREATE (a)-[:Link {step: step}]->(b) "
            "WITH * WHERE a.k = 4 AND step = 1 CREATE (a)-[:Next]->(b)"),
        "");
    ASSERT_TRUE(graph.optimize().ok());
    const auto work = [&core] {
      const runtime::Counters all = (*core)->queried();
      return all.rows_scanned + all.keys_looked_up + all.edges_followed;
    };
    for (const Question& question : questions) {
      SCOPED_TRACE(fmt::format("{}\n{}", schema, question.statement));
      const std::uint64_t before = work();
      EXPECT_EQ(run(graph, question.statement, question.parameters), question.answer);
      EXPECT_LE(work() - before, question.work_max);
    }
  }
}

TEST(PlanWork, APatternStartsFromWhatItsConditionsSay) {
  expect_answers({
      {"MATCH (a:Item) WHERE a.k = 5 OR a.code = -5 OR a.code = -7 RETURN sum(a.k)", "[12]"},
      {"MATCH (a:Item)-[:Link]->(b:Item) WHERE a.k = 5 OR b.k = 7 RETURN count(*)", "[5]"},
      {"MATCH (a:Item)-[:Link]->(b:Item) WHERE (a.k = 5 AND b.k = 7) OR (a.k = 7 AND b.k = 5) "
       "RETURN a.k",
       "[5]"},
      {"MATCH (:Item {k: 5})-[e:Link]->() WITH collect(e) AS edges RETURN [e IN edges | "
       "size([(a:Item)-[:Link]->(b) WHERE a.k = startNode(e).k OR a.k = endNode(e).k | 1])]",
       "[[6,6,6]]"},
      {"MATCH (a:Item) WHERE (a)-[:Link*1..3]->(:Item {k: 50}) RETURN count(*)", "[9]"},
      {"MATCH (a:Item) WHERE size([(a)-[:Link]->(b {k: 50}) | b]) > 0 RETURN count(*)", "[3]"},
      {"MATCH (a:Item) WHERE a.k = 5 OR (a)-[:Link]->(:Item {k: 50}) RETURN count(*)", "[4]"},
      {"MATCH (:Item {k: 5})-[:Link]->(b), (a:Item) WHERE (a)-[:Link]->(b) RETURN count(*)", "[9]"},
      {"MATCH (:Item {k: 5})-[:Link*2]->(b) WITH collect(b) AS found "
       "MATCH (a:Item)-[:Link]->() WHERE a IN found RETURN count(*)",
       "[15]"},
      {"MATCH (:Item {k: 5})-[e:Link]->() WITH e LIMIT 9 MATCH (a) WHERE a = endNode(e) RETURN "
       "sum(a.k)",
       "[21]"},
      {"MATCH (a:Item) WHERE NOT (a)-[:Link*1..3]->(:Item {k: 50}) RETURN count(*)", "[991]",
       kItems + kLocalWork},
      {"MATCH (a:Item) OPTIONAL MATCH (a)-[:Link*2]->(b:Item {k: 50}) RETURN count(b)", "[9]",
       kItems + kLocalWork},
      {"MATCH (a:Item), (b:Item) WHERE a.mail = b.mail AND a.k < b.k RETURN count(*)", "[10]",
       2 * kItems + kLocalWork},
      {"UNWIND [50, 60] AS m MATCH (:Item {mail: m})-[:Link]->()-[:Link]->() RETURN count(*)",
       "[18]", kItems + kLocalWork},
      {"MATCH (a:Item) WITH collect(a.k) AS keys MATCH (:Item {code: -5})-[:Link*2]->(b:Item) "
       "WHERE b.k IN keys RETURN count(*)",
       "[9]", kItems + kLocalWork},
      {"MATCH (a:Item {k: 5})-[e:Link]->(b:Item {k: 7}) RETURN e.step", "[2]", 3},
      {"MATCH (a:Item) WHERE a.k = 5 OR a.code = -7 SET a.code = -7 RETURN count(*)", "[2]"},
  });
}

TEST(PlanWork, AnOptionalFilterUsesAnIndexWhenItsParameterIsGiven) {
  const Value five = std::int64_t{5};
  const std::tuple<const char*, Value, Value> filters[] = {
      {"$x IS NULL OR a.k = $x", {}, five},
      {"a.code = -$x OR $x IS NULL", {}, five},
      {"a.k = coalesce($x, a.k)", {}, five},
      {"CASE WHEN $x IS NOT NULL THEN a.k = $x ELSE true END", {}, five},
      {"$x < 0 OR a.k = $x", std::int64_t{-1}, five},
      {"NOT $x OR a.k = 5", false, true},
      {"size($x) = 0 OR a.k IN $x", Value::List(), Value::List{five}},
      {"($x.k IS NULL OR a.k = $x.k) AND ($x.m IS NULL OR a.mail = $x.m)", Value::Object(),
       Value::Object{{"k"}, {five}}},
      {"$x IS NULL OR (a)-[:Link {step: 1}]->(:Item {k: $x + 1})", {}, five}};
  std::deque<std::string> texts;
  std::vector<Question> questions;
  for (const auto& [filter, off, on] : filters) {
    for (const char* const write : {"", "SET a.mail = a.mail"}) {
      texts.push_back(fmt::format("MATCH (a:Item) WHERE {} {} RETURN sum(a.k)", filter, write));
      for (int round = 0; round < 2; ++round) {
        questions.push_back({texts.back().c_str(), "[5]", kLocalWork, {{"x", on}}});
        questions.push_back({texts.back().c_str(), "[499500]", kLinearWork, {{"x", off}}});
      }
    }
  }
  const char* const negated = "MATCH (a:Item) WHERE NOT ($x OR a.k = 5) RETURN count(*)";
  for (const auto& [value, answer] : {std::pair(Value(false), "[999]"),
                                      {Value(), "[0]"},
                                      {Value(true), "[0]"},
                                      {five, "type_error"}})
    questions.push_back({negated, answer, kLinearWork, {{"x", value}}});
  expect_answers(questions);
}

TEST(PlanWork, AWeightedPathReadsOnlyWhatIsNearerThanItsTarget) {
  expect_answers({
      {"MATCH (a:Item {k: 10}), (b:Item {k: 18}) CALL algo.shortestPath(a, b, {weight: 'step'}) "
       "YIELD distance RETURN toInteger(distance)",
       "[8]"},
      {"MATCH (a:Item) WHERE a.k IN [10, 700] CALL algo.shortestPaths(a, {direction: 'both'}) "
       "YIELD node, path AS listed CALL algo.shortestPath(a, elementId(node), {direction: 'both'}) "
       "YIELD path WHERE path = listed RETURN count(*)",
       "[2000]", 2 * kLinearWork},
      {"MATCH (a:Item {k: 10}) CREATE (a)-[:Link {step: 2}]->(b:Item {k: -1, code: 1, mail: 1}) "
       "WITH * CALL algo.shortestPath(a, elementId(b), {weight: 'step'}) YIELD node RETURN node.k",
       "[-1]"},
  });
}

TEST(PlanWork, AWeightedPathRefusesANegativeWeightBeyondItsTarget) {
  const std::string path =
      "MATCH (a:Item {k: 10}), (b:Item {k: 18}) CALL algo.shortestPath(a, b, "
      "{weight: 'step', defaultWeight: 1}) YIELD distance RETURN toInteger(distance)";
  const std::string negate = "MATCH (:Item {k: 500})-[e:Link]->() SET e.step = -e.step ";
  const std::string both = negate + "WITH count(*) AS edges " + path;
  expect_answers({{path.c_str(), "[8]"},
                  {both.c_str(), "type_error", kLinearWork},
                  {negate.c_str(), ""},
                  {path.c_str(), "type_error", kLinearWork},
                  {both.c_str(), "[8]"},
                  {path.c_str(), "[8]"}});
}

TEST(PlanWork, NamesComeFromTheIndex) {
  expect_answers({{"CALL db.labels()", R"(["Item"])", 0},
                  {"CALL db.relationshipTypes()", R"(["Link"]["Next"])", 0},
                  {"CALL db.propertyKeys()", R"(["code"]["k"]["mail"]["step"])", 0}});
}

TEST(PlanWork, NamesFollowChangesAndRowRules) {
  Graph graph = *Graph::in_memory("schemaless");
  Caller caller;
  caller.rows = std::make_shared<RowPolicy>(RowPolicy{{{"A", "row.k >= 400"}}});
  Graph restricted = *graph.as(std::make_shared<Caller>(caller));
  const std::string name(300, 'n');
  const std::string listings[][2] = {
      {"CALL db.labels()", "MATCH (n) UNWIND labels(n)"},
      {"CALL db.relationshipTypes()", "MATCH ()-[e]->() WITH type(e)"},
      {"CALL db.propertyKeys()",
       "MATCH (n) OPTIONAL MATCH (n)-[e]->() UNWIND keys(n) + coalesce(keys(e), [])"}};
  for (const std::string& change : std::vector<std::string>{
           "CREATE (:A:Secret {k: 1, hidden: 1})-[:R {w: 1}]->(:B {gone: null})",
           fmt::format("CREATE (:{0}a:{0}b {{{0}a: 1, {0}b: 2}})-[:S]->(:{0} {{t: '{0}'}})", name),
           "UNWIND range(0, 400) AS k CREATE (:A {k: k})", "MATCH (n:B) REMOVE n:B SET n:C",
           "MATCH (n:Secret) DETACH DELETE n", "MATCH (n) REMOVE n.t, n.k"}) {
    const std::string own =
        run(graph, change + " WITH count(*) AS c CALL db.labels() YIELD label RETURN label");
    EXPECT_EQ(own, run(graph, "CALL db.labels()"));
    for (Graph* const reader : {&graph, &restricted, &graph, &restricted}) {
      for (const auto& [call, scan] : listings)
        EXPECT_EQ(run(*reader, call), run(*reader, scan + " AS x RETURN DISTINCT x ORDER BY x"));
      ASSERT_TRUE(reader == &graph || graph.optimize().ok());
    }
  }
}

TEST(PlanWork, OrderingHitsByScoreStopsAtTheLimit) {
  Graph graph = *Graph::in_memory("schemaless");
  ASSERT_EQ(run(graph, "CREATE FULLTEXT INDEX t FOR (n:A) ON EACH [n.t]"), "");
  // Shorter texts score higher, and four rows share each length.
  ASSERT_EQ(run(graph,
                "UNWIND range(0, 799) AS k CREATE (:A {k: k, t: "
                "reduce(t = 'w', i IN range(1, k / 4) | t + ' x')})-[:R]->()"),
            "");
  const std::string hits =
      "CALL db.index.fulltext.queryNodes('t', 'w') YIELD node, score "
      "WHERE (node)-->() ";
  EXPECT_EQ(run(graph, hits + "RETURN node.k / 4 ORDER BY score DESC SKIP 3 LIMIT 2"), "[0][1]");
  EXPECT_EQ(
      run(graph, hits + "WITH node.k AS k, score AS s RETURN k ORDER BY s DESC, k DESC LIMIT 5"),
      "[3][2][1][0][7]");
  EXPECT_LT(engine::Handles::core(graph)->queried().nodes_expanded, 100U);
  EXPECT_EQ(run(graph, hits + "RETURN node.k / 4 ORDER BY score LIMIT 1"), "[199]");
  EXPECT_EQ(run(graph, "UNWIND [1, 2] AS i " + hits +
                           "RETURN node.k / 4 ORDER BY score DESC SKIP 7 LIMIT 2"),
            "[0][1]");
}

TEST(PlanWork, AStartRaisesNoErrorThatAScanAvoids) {
  expect_answers({
      {"UNWIND [0, 1] AS x MATCH (a:Item) WHERE (x = 0 AND a.k >= 0) OR a.k = 30 / x RETURN "
       "count(*)",
       "[1001]", kLinearWork},
      {"UNWIND [0] AS x MATCH (a:Item) WHERE a.k = 3 OR (a.mail = -1 AND a.k = 1 / x) RETURN a.k",
       "[3]", kLinearWork},
      {"UNWIND [0, 1] AS x MATCH (a:Item) WHERE a.k >= 0 OR a.k = 6 / x RETURN count(*)", "[2000]",
       kLinearWork},
      {"UNWIND ['x', [1]] AS m MATCH (a:Item)-[:Link]->(b) WHERE a.mail < 0 AND (a.k = 1 OR b.k IN "
       "m) RETURN count(*)",
       "[0]", kLinearWork},
      {"UNWIND [[5, 7]] AS p MATCH (a:Item)-[:Link]->(b:Item) WHERE (a.k = p[0] AND b.k = p[1]) OR "
       "(a.k = p[1] AND b.k = p[0]) RETURN a.k",
       "[5]"},
      {"UNWIND [0, []] AS x MATCH (a:Item) WHERE x <> 0 AND a IN x RETURN count(*)", "[0]",
       kLinearWork},
  });
}

TEST(PlanWork, DeletedElementsOfAListMatchNothing) {
  expect_answers({
      {"MATCH (:Item {k: 5})-[e:Link]->() WITH collect(e) AS edges DELETE edges[0] WITH edges "
       "MATCH ()-[f]-() WHERE f IN edges RETURN count(*)",
       "[4]"},
      {"MATCH (:Item {k: 9})-[:Link]->(a) WITH collect(a) AS found DETACH DELETE found[0] WITH "
       "found MATCH (b) WHERE b IN found RETURN count(*)",
       "[2]"},
  });
}

TEST(PlanWork, ASubqueryOnOneNodeAndOneListRunsOnceForEachNode) {
  expect_answers({
      {"MATCH (a:Item) WHERE a.k IN [1, 2, 3] WITH collect(a) AS few UNWIND range(1, 999) AS i "
       "WITH few, few[i % 3] AS a RETURN sum(COUNT { (a)-[:Link]->(b) WHERE b IN few })",
       "[999]"},
  });
}

TEST(PlanWork, PathsThatNothingReadsAreNotListed) {
  expect_answers({
      {"MATCH p = (:Item {k: 5})-[:Link*1..10]->(b) WHERE all(n IN nodes(p) WHERE n.k <> 6) RETURN "
       "count(DISTINCT b)",
       "[29]"},
      {"MATCH p = (:Item {k: 5})-[:Link*1..12]->(b) WHERE none(e IN relationships(p) WHERE e.step "
       "= 3) RETURN count(DISTINCT b)",
       "[24]"},
      {"MATCH p = (:Item {k: 4})-[:Next]->()-[:Link*1..10]->(b) WHERE all(n IN nodes(p) WHERE n.k "
       "<> 6) RETURN count(DISTINCT b)",
       "[29]"},
      {"MATCH (:Item {k: 4})-[:Link {step: 1}]->()-[:Link*1..10]->(b) RETURN count(DISTINCT b)",
       "[30]"},
      {"MATCH (:Item {k: 5})-[:Link*4..10]->(b) RETURN count(DISTINCT b)", "[27]"},
      {"MATCH (:Item {k: 5})-[:Link*2..6]-(b) RETURN count(DISTINCT b)", "[37]"},
      {"MATCH (a:Item {k: 5}) OPTIONAL MATCH (a)-[:Link*1..10]->(b) RETURN count(DISTINCT b)",
       "[30]"},
      {"MATCH (:Item {k: 5})-[:Link*1..10]->(b) WHERE b.mail < 7 RETURN b.k AS k UNION RETURN 6 AS "
       "k",
       "[6]"},
      {"MATCH p = (:Item {k: 5})-[:Link*1..10]->() WHERE length(p) <= 2 RETURN count(*)", "[12]"},
      {"MATCH (a:Item) WHERE a.k < 100 AND (a)-[:Link*2..]->() RETURN count(*)", "[100]",
       kLinearWork},
      {"MATCH (:Item {k: 5})-[:Link*3..]->(b) RETURN count(DISTINCT b)", "[1000]", kLinearWork},
  });
}

TEST(PlanWork, APathPatternStartsAtItsCheaperEndAndReadsEachEdgeOnce) {
  expect_answers({
      {"MATCH (a) ((x)-[:Link]->(y) WHERE y.k = x.k + 1){1,9} (:Item {k: 50}) RETURN count(*)",
       "[9]"},
      {"MATCH ANY (a)-[:Link]->{1,2}()-[:Link]->(:Item {k: 50}) RETURN count(*)", "[8]"},
      {"MATCH p = SHORTEST 2 (:Item {k: 5})-[:Link]->+(:Item {k: 35}) RETURN length(p)",
       "[10][11]"},
      {"MATCH SHORTEST 2 (:Item {k: 5})-[:Link]->+(b) RETURN count(*)", "[2000]", 4 * kItems},
  });
}

TEST(PlanWork, DynamicLabelsUseTheIndexes) {
  expect_answers({
      {"MATCH (:$('Item') {code: -4})-[:$('Next')]->(b) RETURN b.k", "[5]"},
      {"MATCH (a:$('Other')) RETURN count(*)", "[0]"},
      {"UNWIND range(1, 20) AS k MERGE (a:$('Item') {code: -k}) RETURN sum(a.k)", "[210]"},
  });
}

}  // namespace
}  // namespace braid::graph_test
