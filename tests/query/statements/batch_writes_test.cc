// SPDX-License-Identifier: Apache-2.0
// Statements that write many rows: MERGE as a join, and changes that are built on numbered rows.
#include <random>

#include "base/env/env.h"
#include "braid/cross_modal.h"
#include "query/statements/fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kBatchSchemas[] = {
    "node P { k: I64 @key  v: I64? }  node T { a: I64? @index  b: I64?  v: I64? }"
    "edge L: P -> P { w: I64?  v: I64? }  edge H: P -> T { w: I64?  v: I64? }",
    "schemaless"};

struct BatchGraph {
  explicit BatchGraph(const char* schema, const runtime::Options& query = {}) {
    engine::CoreOptions options;
    options.query = query;
    core = *engine::GraphCore::in_memory(env::real_env(), schema, options);
    graph = engine::handle_of(*core);
  }
  std::shared_ptr<engine::GraphCore> core;
  std::optional<Graph> graph;
};

/// Hash indexes and numbered rows are built after the first lookup.
constexpr runtime::Options kEager = {.batch_rows = 5, .rows_per_lookup = 1e9};

TEST(BatchWrites, AnUpdateInPlaceKeepsOtherValuesAndUniqueness) {
  const std::pair<const char*, const char*> steps[] = {
      {"MATCH (t:T) SET t.v = t.a + 1", ""},
      {"MATCH (t:T) SET t.a = 11 - t.a, t.b = null", ""},
      {"MATCH (t:T {a: 1}) SET t.a = 2", "constraint_violation"},
      {"MATCH (t:T {a: 1}) SET t.v = 0 CREATE (:T {a: 1})", "constraint_violation"},
      {"MATCH (t:T {a: 1}) SET t.v = 0 CREATE (:T {a: 2})", "constraint_violation"},
      {"MATCH (t:T) WHERE t.a < 3 SET t.v = 0, t.a = 2", "constraint_violation"},
      // The first row comes again in a later batch.
      {"UNWIND range(0, 12) AS i MATCH (t:T {a: i % 12}) SET t.v = t.v + 100", ""},
      {"MATCH (t:T) WHERE t.a < 2 RETURN t.a, t.b, t.v ORDER BY t.a", "[0,null,212][1,null,111]"}};
  for (const char* schema : kBatchSchemas) {
    for (const int mode : {0, 1, 2, 3}) {
      BatchGraph made(schema, mode < 2 ? kEager : runtime::Options());
      Graph& graph = *made.graph;
      ASSERT_EQ(run(graph, "CREATE CONSTRAINT FOR (t:T) REQUIRE t.a IS UNIQUE"), "");
      ASSERT_EQ(run(graph, "UNWIND range(0, 11) AS a CREATE (:T {a: a, b: a})"), "");
      for (const auto& [text, answer] : steps) {
        ASSERT_TRUE(mode % 2 == 0 || graph.optimize().ok());
        EXPECT_EQ(run(graph, text), answer) << schema << mode << text;
      }
      EXPECT_TRUE(graph.verify()->findings.empty());
    }
  }
}

TEST(BatchWrites, AMergeOfManyRowsDoesLinearWork) {
  constexpr std::int64_t kRows = 400;
  for (const char* schema : kBatchSchemas) {
    for (const char* merge : {
             "MERGE (:P {k: -x})",
             "MERGE (:T {a: x})",
             "MERGE (:T {b: x})",
             "MERGE (:T {a: 1, b: x})",
             "MERGE (t:T {b: x}) ON CREATE SET t += {b: x, v: 1} ON MATCH SET t.v = 1",
             "FOREACH (y IN [x] | MERGE (t:T {b: y}) SET t.v = 1)",
             "MERGE (p)-[:L {w: x}]->(q)",
             "MERGE (p)-[:L {w: x}]-(q)",
             "MERGE (p)-[:L]->(:P {k: -x})",
             "MERGE (p)-[:H]->(:T {b: x})",
             "MERGE (p)-[:H {w: x}]->(:T)",
             "MERGE (t:T {b: x}) MERGE (p)-[:H]->(t)",
             "MERGE (r:P {k: -x}) MERGE (p)-[:H]->(:T)<-[:H]-(r)",
         }) {
      SCOPED_TRACE(fmt::format("{}\n{}", schema, merge));
      BatchGraph made(schema);
      ASSERT_EQ(run(*made.graph, "CREATE (:P {k: 1}), (:P {k: 2})"), "");
      const std::string text = fmt::format(
          "MATCH (p:P {{k: 1}}), (q:P {{k: 2}}) UNWIND range(1, {}) AS x {} RETURN count(*)", kRows,
          merge);

      for (const bool creates : {true, false}) {
        const auto done = made.graph->execute(text, {}, in_cypher<MutateOptions>());
        ASSERT_GOOD(done);
        EXPECT_EQ(json_of(done->returned), fmt::format("[{}]", kRows));
        EXPECT_EQ(done->receipt.commit.has_value(), creates);
      }

      // A nested loop would read 600 rows for each input row.
      const runtime::Counters work = made.core->queried();
      EXPECT_LE(work.rows_scanned + work.keys_looked_up + work.edges_followed, 40U * kRows);
    }
  }
}

TEST(BatchWrites, TheUpdatesOfAMergeRunInBatches) {
  for (const char* schema : kBatchSchemas) {
    BatchGraph made(schema);

    EXPECT_EQ(run(*made.graph,
                  "UNWIND range(1, 300) AS x MERGE (p:P {k: x % 100}) ON CREATE SET p.v = 1 "
                  "ON MATCH SET p.v = p.v + 1 RETURN sum(p.v)"),
              "[900]");

    EXPECT_LE(made.core->queried().batches, 20U);
  }
}

TEST(BatchWrites, ManyIndexLookupsBecomeAHashTableThatFollowsTheChanges) {
  for (const char* schema : kBatchSchemas) {
    BatchGraph made(schema, kEager);
    ASSERT_EQ(run(*made.graph, "UNWIND range(0, 9) AS a CREATE (:T {a: a})"), "");

    // Each run moves the nodes of all earlier runs along.
    EXPECT_EQ(run(*made.graph,
                  "UNWIND range(0, 9) AS x CALL { WITH x MATCH (t:T {a: x}) SET t.a = x + 1 "
                  "RETURN count(*) AS moved } RETURN collect(moved)"),
              "[[1,2,3,4,5,6,7,8,9,10]]");

    EXPECT_LE(made.core->queried().keys_looked_up, 1U);
  }
}

TEST(BatchWrites, ASmallBatchDoesNotHashManyUnflushedRows) {
  BatchGraph made(kBatchSchemas[0], {.rows_per_lookup = 520});
  for (int commit = 0; commit < 2; ++commit)
    ASSERT_EQ(run(*made.graph, "UNWIND range(1, 2500) AS a CREATE (:T {a: a})"), "");

  EXPECT_EQ(run(*made.graph, "UNWIND range(1, 10) AS x MERGE (:T {a: -x})"), "");
  EXPECT_EQ(run(*made.graph, "UNWIND range(11, 20) AS x MATCH (t:T {a: -x}) DELETE t"), "");

  EXPECT_EQ(made.core->queried().rows_scanned, 0U);
}

std::string random_merge(std::mt19937& random) {
  const auto pick = [&random](std::initializer_list<const char*> choices) {
    return std::string(choices.begin()[random() % choices.size()]);
  };
  std::string rows;
  for (int i = 0; i < 8; ++i)
    rows += fmt::format("{}{{x: {}, y: {}}}", i == 0 ? "" : ", ", random() % 4, random() % 3);
  const std::string pattern = pick(
      {"(n:P {k: r.x + r.y})", "(n:T {a: r.x})", "(n:T {b: r.x})", "(n:T {a: r.x, b: r.y})",
       "(n:T {v: r.y})", "(n:T {b: coalesce(p.v, 0) % 3})", "(n:T)", "(p)-[n:L]->(q)",
       "(p)-[n:L]-(q)", "(p)<-[n:L {w: r.x % 2}]-(q)", "(p)-[n:L {v: r.y}]-(q)",
       "(p)-[:H]->(n:T {b: r.y})", "(p)-[n:H {w: r.y}]-(:T)", "path = (p)-[:H]->(n:T {a: r.y})",
       "(p)-[:H]->(n:T {b: 1})<-[:H {w: 1}]-(q)", "(n:P {k: 10 + r.x})-[:L]->(n)",
       "(n:P {k: 20 + r.x})-[:H]->(:T {b: r.x})", "(n:T {b: 2 / r.x})"});
  const auto update = [&](const char* when) {
    const std::string item = pick({"", "", "n.v = r.x", "n.v = (coalesce(n.v, 0) * 2 + r.x) % 5",
                                   "n += {v: r.y}", "n.v = q.v", "p.v = r.y", "n.v = null"});
    return item.empty() ? item : fmt::format(" ON {} SET {}", when, item);
  };
  std::string text =
      pick({"", "", "OPTIONAL MATCH (t:T {b: 1}) DETACH DELETE t WITH count(*) AS c ",
            "OPTIONAL MATCH (t:T {b: 2}) SET t.b = 0, t.a = 1 WITH count(*) AS c ",
            "OPTIONAL MATCH (:P {k: 1})-[e]-() DELETE e WITH count(*) AS c "});
  text += "UNWIND [" + rows + "] AS r MATCH (p:P {k: r.x}), (q:P {k: r.y}) MERGE " + pattern;
  text += update("CREATE");
  text += update("MATCH");
  return text + " RETURN r.x, r.y, count(*), sum(n.v)";
}

std::string content_without_ids(Graph& graph) {
  return run(
      graph,
      "MATCH (n) OPTIONAL MATCH (n)-[e]->(m) "
      "RETURN [n.k, n.a, n.b, n.v, type(e), e.w, e.v, m.k, m.a, m.b, m.v] AS row ORDER BY row");
}

void expect_same_as_nested_loop(const char* schema, std::uint32_t seed) {
  std::mt19937 random(seed);
  BatchGraph looped(schema, {.switches = {.hash_joins = false}});
  BatchGraph joined(schema, seed % 3 == 0 ? runtime::Options() : kEager);
  for (BatchGraph* const each : {&looped, &joined})
    ASSERT_EQ(run(*each->graph, "UNWIND range(0, 3) AS k CREATE (:P {k: k})"), "");
  const Caller restricted{
      .rows = std::make_shared<RowPolicy>(RowPolicy{{{"T", "row.v IS NULL OR row.v <> 2"}}})};
  for (int step = 0; step < 25; ++step) {
    const std::string text = random_merge(random);
    SCOPED_TRACE(fmt::format("{}\nseed {}: {}", schema, seed, text));
    const auto caller = std::make_shared<const Caller>(step % 4 == 3 ? restricted : Caller());
    Graph left = *joined.graph->as(caller);
    Graph right = *looped.graph->as(caller);
    const std::string result = run(left, text);
    ASSERT_NE(result, "parse_error");
    ASSERT_EQ(result, run(right, text));
    const std::string content = content_without_ids(*joined.graph);
    ASSERT_EQ(content.front(), '[');
    ASSERT_EQ(content, content_without_ids(*looped.graph));
    if (step % 8 == 7) {
      ASSERT_TRUE(joined.graph->optimize().ok());
    }
  }
  EXPECT_EQ(findings_of(joined.graph->verify()), "");
}

TEST(BatchWrites, AJoinedMergeGivesTheResultOfANestedLoop) {
  // --gtest_shuffle --gtest_repeat=N tries other seeds.
  const auto first = static_cast<std::uint32_t>(
      GTEST_FLAG_GET(shuffle) ? 4 * testing::UnitTest::GetInstance()->random_seed() : 0);
  for (const char* schema : kBatchSchemas) {
    for (std::uint32_t seed = first; seed < first + 4; ++seed)
      expect_same_as_nested_loop(schema, seed);
  }
}

TEST(BatchWrites, AHashedMergeConflictsWithRowsThatItWouldHaveFound) {
  const std::pair<const char*, bool> rivals[] = {{"CREATE (:T {a: 4})", true},
                                                 {"MATCH (t:T {a: 9}) SET t.a = 4", true},
                                                 {"MATCH (t:T {a: 3}) SET t.a = 8", true},
                                                 {"MATCH (t:T {a: 3}) DELETE t", true},
                                                 {"MATCH (t:T {a: 9}) SET t.a = 8", false},
                                                 {"CREATE (:T {a: 8})", false}};
  for (const char* schema : kBatchSchemas) {
    for (const auto& [rival, conflicts] : rivals) {
      SCOPED_TRACE(fmt::format("{}\n{}", schema, rival));
      Graph graph = *BatchGraph(schema, kEager).graph;
      ASSERT_EQ(run(graph, "CREATE (:T {a: 3}), (:T {a: 9})"), "");
      auto transaction = CrossModalTransaction::begin(graph, in_cypher<MutateOptions>());
      ASSERT_TRUE(transaction->get_key("k").ok());  // so that it does not run again
      ASSERT_TRUE(transaction->execute("UNWIND [1, 2, 3, 4] AS x MERGE (:T {a: x})").ok());
      ASSERT_EQ(run(graph, rival), "");

      EXPECT_EQ(code_of(transaction->commit()),
                conflicts ? std::optional(ErrorCode::read_set_changed) : std::nullopt);
    }
  }
}

TEST(BatchWrites, ABatchFindsTheKeysOfFlushedUnflushedAndDeletedRows) {
  Graph graph = *BatchGraph(kBatchSchemas[0], kEager).graph;
  ASSERT_EQ(run(graph, "CREATE (:P {k: 1}), (:P {k: 2})"), "");
  ASSERT_TRUE(graph.optimize().ok());
  ASSERT_EQ(run(graph, "MATCH (p:P {k: 2}) DELETE p CREATE (:P {k: 3})"), "");

  EXPECT_EQ(run(graph, "UNWIND [7, 1] AS k CREATE (:P {k: k})"), "key_conflict");
  EXPECT_EQ(run(graph, "UNWIND [7, 3] AS k CREATE (:P {k: k})"), "key_conflict");
  EXPECT_EQ(run(graph, "UNWIND [7, 7] AS k CREATE (:P {k: k})"), "key_conflict");
  EXPECT_EQ(run(graph, "UNWIND [7, 2] AS k CREATE (:P {k: k})"), "");
  EXPECT_EQ(run(graph, "MATCH (p:P) WITH p, p.k AS k DELETE p CREATE (:P {k: k, v: k})"), "");
  EXPECT_EQ(run(graph, "MATCH (p:P) RETURN p.v ORDER BY p.v"), "[1][2][3][7]");
  EXPECT_EQ(findings_of(graph.verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
