// SPDX-License-Identifier: Apache-2.0
// The rows, keys and edges that a statement reads do not depend on how its question is phrased.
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
      EXPECT_EQ(run(graph, question.statement), question.answer);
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
