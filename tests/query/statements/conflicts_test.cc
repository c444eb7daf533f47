// SPDX-License-Identifier: Apache-2.0
// Cypher writes beside other commits, and their retries.
#include <thread>

#include "braid/cross_modal.h"
#include "query/statements/fixture.h"

namespace braid::graph_test {
namespace {

struct Race {
  const char* statement;
  /// Commits after the statement has read, and before its transaction commits.
  const char* rival;
  const char* outcome;
};

constexpr const char* kRefused = "read_set_changed";
constexpr const char* kCreditAnn = "MATCH (a:Account {owner: 'ann'}) SET a.balance = a.balance + 1";
constexpr const char* kCreditPayee =
    "MATCH (:Account {k: 1})-[:Pays {amount: 5}]->(a) SET a.balance = a.balance + 1";
constexpr const char* kCountPayments =
    "MATCH (a:Account {k: 1})-[:Pays]->() WITH a, count(*) AS n SET a.balance = n";
constexpr const char* kStoreComponent =
    "CALL algo.wcc() YIELD component WITH max(component) AS last MATCH (a:Account {k: 2}) "
    "SET a.balance = last";
constexpr const char* kNewPayment =
    "MATCH (a:Account {k: 1}), (b:Account {k: 3}) CREATE (a)-[:Pays {amount: 5}]->(b)";

TEST(CypherConflicts, OnlyACommitThatChangesWhatWasReadConflicts) {
  const std::vector<Race> races = {
      {kCreditAnn, "MATCH (a:Account {k: 1}) SET a.balance = 0", kRefused},
      {kCreditAnn, "MATCH (a:Account {k: 1}) SET a.owner = 'eve'", kRefused},
      {kCreditAnn, "MATCH (a:Account {k: 2}) SET a.owner = 'ann'", kRefused},
      {kCreditAnn, "CREATE (:Account {k: 4, owner: 'ann'})", kRefused},
      {kCreditAnn, "CREATE (:Account {k: 4, owner: 'eve'})", "[11]"},
      {kCreditAnn, "MATCH (a:Account {k: 2}) SET a.balance = 0", "[11]"},
      {kCreditPayee, kNewPayment, kRefused},
      {kCreditPayee, "MATCH ()-[p:Pays]->() SET p.amount = 6", kRefused},
      {kCreditPayee, "MATCH (a:Account {k: 3}) CREATE (a)-[:Pays]->(a)", "[21]"},
      {kStoreComponent, kNewPayment, kRefused},
      {kStoreComponent, "CREATE (:Account {k: 4})", kRefused},
      {kCountPayments, "MATCH ()-[p:Pays]->() DELETE p", kRefused},
      {kCountPayments, "MATCH (a:Account {k: 2}) DETACH DELETE a", kRefused},
      {"MATCH (a:Account {k: 1}), (b:Account {k: 2}) SET a.balance = b.balance",
       "MATCH (a:Account {k: 1}), (b:Account {k: 2}) SET b.balance = a.balance", kRefused},
      {"MATCH (a:Account) WHERE a.balance > 25 SET a.owner = 'rich'",
       "CREATE (:Account {k: 4, balance: 40})", kRefused},
      {"MATCH (a:Account {k: 2}), (b:Account {k: 3}) DELETE b", kNewPayment, kRefused},
      {kNewPayment, "MATCH (a:Account {k: 3}) DELETE a", kRefused},
      {"MERGE (a:Account {k: 4}) ON CREATE SET a.balance = 0 ON MATCH SET a.balance = a.balance + "
       "1",
       "CREATE (:Account {k: 4, balance: 40})", kRefused},
  };
  for (const char* schema : {kAccounts, "schemaless"}) {
    for (const Race& race : races) {
      SCOPED_TRACE(fmt::format("{}\n{}\n{}", schema, race.statement, race.rival));
      Result<Graph> graph = Graph::in_memory(schema);
      ASSERT_EQ(run(*graph,
                    "CREATE (:Account {k: 1, owner: 'ann', balance: 10})-[:Pays {amount: 5}]->"
                    "(:Account {k: 2, balance: 20}), (:Account {k: 3, balance: 30})"),
                "");

      auto transaction = CrossModalTransaction::begin(*graph, in_cypher<MutateOptions>());
      ASSERT_GOOD(transaction);
      ASSERT_TRUE(transaction->get_key("k").ok());  // so that it does not run again
      const auto rows = transaction->execute(fmt::format("{} RETURN a.balance", race.statement));
      ASSERT_GOOD(rows);
      ASSERT_EQ(run(*graph, race.rival), "");

      const auto receipt = transaction->commit();

      EXPECT_EQ(receipt ? json_of(*rows) : name_of(receipt.error().code()), race.outcome);
      EXPECT_EQ(findings_of(graph->verify()), "");
    }
  }
}

TEST(CypherConflicts, ConcurrentMergesOfOneKeyMakeOneNodeAndLoseNoUpdate) {
  for (const char* schema : {kAccounts, "schemaless"}) {
    Graph graph = *Graph::in_memory(schema);
    std::vector<std::thread> writers;
    for (int i = 0; i < 8; ++i) {
      writers.emplace_back([&graph] {
        for (std::int64_t k = 1; k <= 20; ++k) {
          EXPECT_EQ(run(graph,
                        "MERGE (bank:Account {k: 0}) MERGE (a:Account {k: $k}) "
                        "MERGE (bank)-[:Pays]->(a) SET a.balance = coalesce(a.balance, 0) + 1",
                        {{"k", k}}),
                    "");
        }
      });
    }
    for (std::thread& writer : writers) writer.join();

    EXPECT_EQ(run(graph, "MATCH (a) RETURN count(*), sum(a.balance)"), "[21,160]");
    EXPECT_EQ(run(graph, "MATCH ()-->() RETURN count(*)"), "[20]");
  }
}

TEST(CypherRetry, TheSameRequestIsReplayedAndAnotherIsRefused) {
  Graph graph = *Graph::in_memory("schemaless");
  auto options = in_cypher<MutateOptions>();
  options.key = "once";
  const char* const create = "CREATE (a {v: $v}) RETURN a.v";
  ASSERT_EQ(run(graph, create, {{"v", 1}}, options), "[1]");

  const auto again = graph.execute(create, {{"v", 1}}, options);

  ASSERT_GOOD(again);
  EXPECT_TRUE(again->receipt.replayed);
  EXPECT_EQ(again->receipt.nodes_inserted, 1U);
  EXPECT_EQ(run(graph, create, {{"v", 1.0}}, options), "idempotency_conflict");
  EXPECT_EQ(run(graph, "MATCH (a) RETURN count(*)"), "[1]");
}

TEST(CypherWrites, AValueThatIsConvertedForStorageIsFoundAgain) {
  Graph graph = *Graph::in_memory("node Event { at: DateTime @index  size: F32  total: F64 }");
  const std::string given = "WITH datetime('2020-01-01T10:00+01:00') AS t, 0.123456789123 AS s ";
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(run(graph, given + "MERGE (:Event {at: t, size: s, total: 9007199254740993})"), "");
  }
  EXPECT_EQ(run(graph,
                given + "MATCH (e) RETURN e.at = t, e.at < t, t <= e.at, e.size IN [s], e.at.hour"),
            "[true,false,true,true,9]");
  EXPECT_EQ(run(graph, "MATCH (e) WHERE e.at > '2019-01-01' RETURN count(*)"), "[1]");
}

TEST(CypherWrites, MergeOnSeveralPropertiesUsesTheSelectiveOne) {
  Graph graph = *Graph::in_memory("schemaless");
  const auto rows_found = [&graph](int first) {
    const std::string plan = run(graph,
                                 "PROFILE UNWIND range($first, $first + 299) AS i "
                                 "MERGE (:User {a: 1, id: i, z: 1})",
                                 {{"first", first}});
    return std::stoi(plan.substr(plan.find("  ", plan.find("by index"))));
  };
  EXPECT_EQ(rows_found(1), 0);
  EXPECT_EQ(rows_found(201), 100);
}

TEST(CypherWrites, APropertyDoesNotHideTheTypeOfItsEdge) {
  Graph graph = *Graph::in_memory("schemaless");
  const auto result = graph.execute("CREATE ()-[e:T {`@type`: 'own'}]->() RETURN e", {},
                                    in_cypher<MutateOptions>());
  ASSERT_GOOD(result);
  const Value& edge = result->returned.rows[0][0];
  EXPECT_EQ(edge.as<Value::Object>()->names.back(), "@@type");
  EXPECT_EQ(as_edge(edge)->type, "T");
  EXPECT_EQ(as_edge(edge)->properties.at("@type"), Value("own"));
}

TEST(CypherWrites, AFailingStatementCommitsNothing) {
  Graph graph = *Graph::in_memory(kAccounts);
  EXPECT_EQ(run(graph, "UNWIND [1, 0] AS k CREATE (a:Account {k: k}) RETURN 1 / k"), "type_error");
  EXPECT_EQ(run(graph, "UNWIND [1, 1] AS k CREATE (:Account {k: k})"), "key_conflict");
  EXPECT_EQ(run(graph, "CREATE (:Account {k: 1}), (:Account)"), "constraint_violation");
  EXPECT_EQ(graph.read()->version(), Version{0});
}

}  // namespace
}  // namespace braid::graph_test
