// SPDX-License-Identifier: Apache-2.0
// What a statement writes depends neither on the order of its items nor on how the rows are stored.
#include "query/statements/fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kTasks = R"(
  node Task { n: I32 @key  rank: I64?  old: I64?  seen: [I64]? }
  node Team { n: I32 @key  rank: I64? }
  edge Next: Task -> Task)";

/// Tasks 1 to 5 with the ranks 10 to 50 in a chain. They are stored in the order of `numbers`.
Graph chain_of_tasks(const std::vector<int>& numbers, const char* schema = kTasks) {
  Graph graph = *Graph::in_memory(schema);
  for (const int n : numbers) {
    EXPECT_EQ(run(graph, "CREATE (:Task {n: $n, rank: 10 * $n})", {{"n", n}}), "");
    if (n != 5) continue;
    EXPECT_TRUE(graph.optimize({}).ok());
  }
  EXPECT_EQ(run(graph, "MATCH (a:Task), (b:Task {n: a.n + 1}) CREATE (a)-[:Next]->(b)"), "");
  return graph;
}

/// The ranks of the tasks after the statement.
std::string ranks_after(Graph graph, const std::string& statement) {
  const std::string outcome = run(graph, statement);
  return outcome + run(graph, "MATCH (t:Task) RETURN t.rank ORDER BY t.n");
}

void expect_ranks(const std::string& statement, const std::string& ranks) {
  EXPECT_EQ(ranks_after(chain_of_tasks({1, 2, 3, 4, 5}), statement), ranks) << statement;
  EXPECT_EQ(ranks_after(chain_of_tasks({4, 5, 3, 2, 1}), statement), ranks) << statement;
}

TEST(WriteOrder, ItemsOfOneSetReadTheOldValues) {
  for (const char* schema : {kTasks, "schemaless"}) {
    Graph graph = chain_of_tasks({1, 2}, schema);
    EXPECT_EQ(run(graph, "MATCH (t {n: 1}) SET t.rank = 12, t.old = t.rank RETURN t.rank, t.old"),
              "[12,10]");
    EXPECT_EQ(run(graph,
                  "MATCH (t {n: 1}) SET t.rank = t.old, t += {old: t.rank} "
                  "RETURN t.rank, t.old"),
              "[10,12]");
    EXPECT_EQ(run(graph,
                  "MERGE (t:Task {n: 1}) ON MATCH SET t.rank = t.old, t.old = t.rank "
                  "RETURN t.rank, t.old"),
              "[12,10]");
    EXPECT_EQ(run(graph,
                  "MATCH (a)-->(b) SET a.rank = b.rank, b.rank = a.rank "
                  "RETURN a.rank, b.rank"),
              "[20,12]");
  }
}

TEST(WriteOrder, RowsOfOneSetReadTheOldValues) {
  const std::string later = "COUNT { MATCH (o:Task) WHERE o.rank >= t.rank }";
  expect_ranks("MATCH (t:Task) SET t.rank = " + later, "[5][4][3][2][1]");
  expect_ranks("MERGE (t:Task) ON MATCH SET t.rank = " + later, "[5][4][3][2][1]");
  expect_ranks("MATCH (a)-->(b) SET b.rank = a.rank", "[10][10][20][30][40]");
  expect_ranks("MATCH (a)-->(b) SET a += {rank: a.rank + b.rank}", "[30][50][70][90][50]");
}

TEST(WriteOrder, WholeNodesAreExchanged) {
  Graph graph = *Graph::in_memory("schemaless");
  EXPECT_EQ(run(graph,
                "CREATE (a {x: 1}), (b {y: 2}) SET a = b, b = a "
                "RETURN properties(a), properties(b)"),
            R"([{"y":2},{"x":1}])");
}

TEST(WriteOrder, APropertyThatIsComputedFromItselfAccumulates) {
  const char* const thrice = "UNWIND [3, 9, 6] AS x MATCH (t:Task {n: 1}) ";
  const auto expect_first = [&](const char* clause, const std::string& rank) {
    EXPECT_EQ(ranks_after(chain_of_tasks({1}), std::string(thrice) + clause), rank) << clause;
  };
  expect_first("SET t.rank = t.rank + x", "[28]");
  expect_first("SET t += {rank: t.rank * 10 + x}", "[10396]");
  expect_first("SET t['ra' + 'nk'] = t['ra' + 'nk'] + 1", "[13]");
  expect_first(
      "SET t.rank = CASE WHEN x > coalesce(t.old, 0) THEN -x ELSE t.rank END, "
      "t.old = CASE WHEN x > coalesce(t.old, 0) THEN x ELSE t.old END",
      "[-9]");
  expect_first("SET ([t][0]).rank = ([t][0]).rank + 1", "[13]");
  expect_first("MATCH (same:Task) SET t.rank = t.rank - x, same.rank = same.rank + x", "[10]");
  expect_ranks("MATCH (a)-->(b) SET a.rank = a.rank - 1, b.rank = b.rank + 1",
               "[9][20][30][40][51]");
}

TEST(WriteOrder, ValuesAccumulateAcrossBatchesInLittleMemory) {
  Graph graph = chain_of_tasks({1});
  auto options = in_cypher<MutateOptions>();
  options.memory_bytes_max = 4U << 20U;
  EXPECT_EQ(run(graph,
                "MATCH (t:Task) UNWIND range(1, 1100) AS x "
                "SET t.seen = coalesce(t.seen, []) + x RETURN DISTINCT size(t.seen)",
                {}, options),
            "[1100]");
}

TEST(WriteOrder, MatchesThatCompeteAreTakenInTheOrderOfTheirIds) {
  expect_ranks("MATCH (t:Task {n: 1}), (o:Task) SET t.rank = o.n", "[5][20][30][40][50]");
  expect_ranks(
      "UNWIND [5, 3] AS most MATCH (t:Task {n: 1}), (o:Task) WHERE o.n <= most "
      "SET t.rank = o.n",
      "[3][20][30][40][50]");
  expect_ranks("MATCH (o:Task) MERGE (t:Task {n: 9}) ON CREATE SET t.rank = o.n",
               "[10][20][30][40][50][1]");
  const std::string digits = " SET t.rank = reduce(r = 0, n IN all | 10 * r + n)";
  expect_ranks("MATCH (t:Task {n: 1}) OPTIONAL MATCH (o:Task) WITH t, collect(o.n) AS all" + digits,
               "[12345][20][30][40][50]");
  expect_ranks(
      "MATCH (t:Task {n: 1}) WITH t, COLLECT { MATCH (o:Task) RETURN o.n } AS all" + digits,
      "[12345][20][30][40][50]");
}

TEST(WriteOrder, EachRunOfALoopSeesTheRunsBeforeIt) {
  for (const char* loop : {"FOREACH (once IN [1] | SET b.rank = a.rank + 1)",
                           "CALL (a, b) { SET b.rank = a.rank + 1 }",
                           "MERGE (a)-[:Next]->(b) ON MATCH SET b.rank = a.rank + 1"}) {
    expect_ranks(std::string("MATCH (a)-->(b) ") + loop, "[10][11][12][13][14]");
  }
  expect_ranks(
      "MATCH (t:Task) WITH collect(t) AS all "
      "FOREACH (i IN range(1, 4) | SET (all[i]).rank = (all[i - 1]).rank + 1)",
      "[10][11][12][13][14]");
}

TEST(WriteOrder, OrdinaryWritesAreNotSorted) {
  Graph graph = chain_of_tasks({1});
  for (const std::string statement :
       {"MATCH (t:Task) SET t.rank = t.rank + t.n", "MATCH (t:Task) DETACH DELETE t",
        "UNWIND $rows AS r MATCH (t:Task {n: r.n}) SET t += r",
        // NOLINTNEXTLINE(bugprone-suspicious-missing-comma): one statement
        "UNWIND $rows AS r MATCH (a:Task {n: r.a}), (b:Task {n: r.b}) MERGE (a)-[:Next]->(b) "
        "ON MATCH SET b.rank = r.rank",
        "MATCH (a)-->(b) WITH a, count(*) AS k SET a.rank = k",
        "MATCH (t:Task) CREATE (c:Team {n: t.n}) SET c.rank = t.rank"}) {
    const std::string plan = run(graph, "EXPLAIN " + statement);
    EXPECT_NE(plan.find("rows"), std::string::npos) << plan;
    EXPECT_EQ(plan.find("sort"), std::string::npos) << plan;
  }
}

TEST(WriteOrder, CreateAndDeleteDoNotSeeTheirEarlierBatches) {
  Graph graph = *Graph::in_memory(kTasks);
  EXPECT_EQ(run(graph,
                "UNWIND range(1, 1100) AS n CREATE (t:Task {n: n, rank: COUNT { (:Task) }}) "
                "RETURN max(t.rank)"),
            "[0]");
  EXPECT_EQ(run(graph,
                "MATCH (t:Task) DELETE CASE COUNT { (:Task) } WHEN 1100 THEN t END "
                "RETURN DISTINCT COUNT { (:Task) }"),
            "[0]");
}

TEST(WriteOrder, AGqUpdateReadsTheOldValues) {
  Graph graph = chain_of_tasks({1});
  ASSERT_GOOD(graph.mutate("query q() { update Task set { rank: 1, old: rank } where n = 1 }"));
  EXPECT_EQ(run(graph, "MATCH (t:Task) RETURN t.rank, t.old"), "[1,10]");
}

TEST(UndirectedMerge, CreatesTheEdgeAsTheSchemaAllows) {
  Graph graph = *Graph::in_memory(
      "node Cook { n: I32 @key } node Inn { n: I32 @key } edge WorksAt: Cook -> Inn");
  const char* const merge =
      "MERGE p = (:Inn {n: 1})-[r:WorksAt]-(:Cook {n: 2}) RETURN startNode(r).n, nodes(p)[0].n";
  EXPECT_EQ(run(graph, merge), "[2,1]");
  EXPECT_EQ(run(graph, merge), "[2,1]");
  EXPECT_EQ(run(graph, "MATCH (i:Inn), (c:Cook) MERGE (i)-[:WorksAt]->(c)"), "type_error");
}

/// Customer 1 and Invoice 1 have the same id, and so have the two edges.
Graph graph_with_shared_ids() {
  Graph graph = *Graph::in_memory(R"(
    interface Numbered { n: I64 @key }
    node Customer implements Numbered { note: String? }
    node Invoice implements Numbered { note: String?  total: I64? }
    edge Owes: Customer -> Invoice { @key(@src, @dst) }
    edge Paid: Customer -> Invoice { @key(@src, @dst) })");
  EXPECT_EQ(run(graph,
                "CREATE (c:Customer {n: 1})-[:Owes]->(i:Invoice {n: 1, total: 5}), "
                "(c)-[:Paid]->(i), (:Invoice {n: 2})"),
            "");
  return graph;
}

TEST(WritesById, FailIfOneIdSelectsTwoTypes) {
  Graph graph = graph_with_shared_ids();
  for (const char* statement :
       {"MATCH (n) WHERE id(n) = $id DETACH DELETE n",
        "MATCH (n:Numbered) WHERE id(n) IN ['2', $id] SET n.note = 'x'",
        "UNWIND [$id] AS wanted MATCH (n) WHERE wanted = id(n) SET n.note = 'x'",
        "MATCH (n) WITH n, id(n) AS i, count(*) AS k WHERE toInteger(i) = 1 SET n.note = 'x'",
        "MATCH (n) WHERE NOT id(n) <> $id WITH n LIMIT 1 SET n.note = 'x'",
        "OPTIONAL MATCH (n) WHERE any(i IN [$id] WHERE id(n) = i) SET n.note = 'x'",
        // NOLINTNEXTLINE(bugprone-suspicious-missing-comma): one statement
        "MATCH (n) WITH collect(n) AS all FOREACH (m IN [n IN all WHERE id(n) = $id] | DETACH "
        "DELETE m)",
        "MATCH (n) SET n.note = CASE id(n) WHEN $id THEN 'x' END",
        "MATCH (a)--(b) WHERE EXISTS { (a)--(c) WHERE id(c) = $id } SET a.note = 'x'",
        "MATCH ()-[o:Owes]->() WITH id(o) AS i MATCH ()-[r]->() WHERE id(r) = i DELETE r"}) {
    const auto result = graph.execute(statement, {{"id", "1"}}, in_cypher<MutateOptions>());
    ASSERT_EQ(code_of(result), ErrorCode::type_error) << statement;
    EXPECT_EQ(*result.error().detail("reason"), "AmbiguousId") << statement;
  }
  EXPECT_EQ(run(graph, "MATCH (n) WHERE id(n) = '1' RETURN count(n), count(n.note)"), "[2,0]");
}

TEST(WritesById, RunIfAnythingTellsTheTypesApart) {
  const std::pair<std::string, const char*> cases[] = {
      {"MATCH (n) WHERE id(n) = '2'", "[1]"},
      {"MATCH (n) WHERE id(n) = '1' AND n.total > 0", "[1]"},
      {"MATCH (n) WHERE id(n) = '1' WITH n WHERE n:Invoice", "[1]"},
      {"MATCH (n)-[:Owes]->() WHERE id(n) = '1'", "[1]"},
      {"MATCH (n) WHERE NOT id(n) IN ['2']", "[2]"},
      {"UNWIND [['1', 'Invoice'], ['1', 'Customer']] AS r MATCH (n) "
       "WHERE id(n) = r[0] AND r[1] IN labels(n)",
       "[2]"}};
  Graph graph = graph_with_shared_ids();
  for (const auto& [selection, count] : cases)
    EXPECT_EQ(run(graph, selection + " SET n.note = 'x' RETURN count(n)"), count) << selection;
}

}  // namespace
}  // namespace braid::graph_test
