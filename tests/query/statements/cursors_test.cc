// SPDX-License-Identifier: Apache-2.0
// Prepared statements, cursors, cancellation and the limits of a query.
#include <thread>

#include "braid/caller.h"
#include "engine/core/handles.h"
#include "engine/statements/script.h"
#include "query/statements/fixture.h"

namespace braid::graph_test {
namespace {

/// 10^12 rows.
constexpr const char* kEndless =
    "WITH range(1, 10000) AS r UNWIND r AS a UNWIND r AS b UNWIND r AS c ";

TEST(PreparedStatements, RunWithNewParametersAndFollowTheSchema) {
  Graph graph = *Graph::in_memory(kAccounts);
  const auto create =
      graph.read()->prepare("CREATE (:Account {k: $k, balance: $k * 10})", Language::kCypher);
  const auto find = graph.read()->prepare(
      "query q($k: I64) { match { $a: Account { k: $k } } return { $a.balance } }");
  ASSERT_GOOD(create);
  ASSERT_GOOD(find);
  EXPECT_TRUE(create->writes());
  EXPECT_EQ(create->parameters(), std::vector<std::string>{"k"});
  EXPECT_EQ(find->columns(), std::vector<std::string>{"a.balance"});
  for (const int k : {1, 2}) ASSERT_GOOD(graph.execute(*create, {{"k", k}}));
  const Snapshot before = *graph.read();
  EXPECT_EQ(code_of(before.query(*create, {{"k", 3}})), ErrorCode::bad_request);

  SchemaOptions dropping;
  dropping.allow_drop = true;
  ASSERT_GOOD(graph.apply_schema("node Account { k: I64 @key }", dropping));

  EXPECT_EQ(code_of(graph.read()->query(*find, {{"k", 2}})), ErrorCode::type_error);
  EXPECT_EQ(json_of(*before.query(*find, {{"k", 2}})), "[20]");
}

TEST(Cursors, StreamAResultLargerThanTheMemoryLimitFromOneSnapshot) {
  Graph graph = *Graph::in_memory(kAccounts);
  ASSERT_EQ(run(graph, "UNWIND range(1, 200) AS k CREATE (:Account {k: k})"), "");
  const char* const pairs = "query q() { match { $a: Account $b: Account } return { $a.k } }";
  QueryOptions options;
  options.memory_bytes_max = 1 << 20;
  ASSERT_EQ(code_of(graph.read()->query(pairs, {}, options)), ErrorCode::resource_limit);
  QueryCursor cursor = *graph.read()->stream(pairs, {}, options);
  ASSERT_EQ(run(graph, "MATCH (a) DELETE a"), "");

  std::int64_t sum = 0;
  for (auto rows = *cursor.next(); !rows.empty(); rows = *cursor.next()) {
    for (const std::vector<Value>& row : rows) sum += *row[0].as<std::int64_t>();
  }

  EXPECT_EQ(sum, 200 * (200 * 201 / 2));
  EXPECT_TRUE(cursor.next()->empty());
}

TEST(Cursors, AnIdleOneReleasesItsSnapshot) {
  SimMachine machine;
  const auto core = *engine::GraphCore::init(machine.env, "/g", kAccounts, {}, manual_options());
  auto snapshot = *core->snapshot("main");
  const std::weak_ptr<const engine::SnapshotCore> held = snapshot;
  auto options = in_cypher<QueryOptions>();
  options.idle_ms_max = 1000;
  QueryCursor cursor =
      *Snapshot(std::move(snapshot)).stream(fmt::format("{} RETURN c", kEndless), {}, options);

  for (const int idle_ms : {900, 900, 1100}) {
    ASSERT_GOOD(cursor.next());
    machine.clock.advance_ms(idle_ms);
    machine.workers.run_due();
    EXPECT_EQ(held.expired(), idle_ms > 1000);
  }
  EXPECT_EQ(code_of(cursor.next()), ErrorCode::deadline_exceeded);
}

TEST(BoltResults, OnlyTheTimeInsideTheCursorCounts) {
  SimMachine machine;
  int work_ms = 0;
  auto settings = manual_options();
  settings.open.procedures.push_back({"work", {}, {}, [&](const std::vector<Value>&) {
                                        machine.clock.advance_ms(std::exchange(work_ms, 0));
                                        return Procedure::Rows();
                                      }});
  const Graph graph = engine::Handles::graph(
      *engine::GraphCore::init(machine.env, "/g", kAccounts, {}, settings),
      std::make_shared<Caller>(Caller{.time_ms_max = 1000, .has_bolt_results = true}));
  QueryCursor cursor = *graph.read()->stream(fmt::format("{} CALL work() RETURN c", kEndless), {},
                                             in_cypher<QueryOptions>());

  for (const int idle_ms : {5000, 0, 5000}) {
    machine.clock.advance_ms(idle_ms);
    work_ms += 300;
    ASSERT_GOOD(cursor.next());
  }
  work_ms += 300;
  auto rows = cursor.next();
  if (rows) rows = cursor.next();
  EXPECT_EQ(code_of(rows), ErrorCode::deadline_exceeded);
}

TEST(BoltResults, AScriptAddsTheCountsOfItsStatements) {
  Graph graph = *Graph::in_memory("schemaless");
  const auto script =
      engine::Script::of({"CREATE ({a: 1}); CREATE (); RETURN 1", {}, Language::kCypher}, {});

  EXPECT_EQ(script->execute(graph, {}, {}, {})->returned.counts,
            (StatementCounts{.nodes_created = 2, .properties_set = 1}));
}

TEST(Cancelling, EndsARunningStatementWithoutACommit) {
  auto options = in_cypher<MutateOptions>();
  options.cancellation.emplace();
  std::jthread canceller;
  OpenOptions open;
  open.procedures.push_back({"started", {}, {}, [&](const std::vector<Value>&) {
                               canceller = std::jthread([&] { options.cancellation->cancel(); });
                               return Procedure::Rows();
                             }});
  Graph graph = *Graph::in_memory("schemaless", open);

  EXPECT_EQ(run(graph, fmt::format("CREATE (n) WITH n CALL started() {} RETURN sum(c)", kEndless),
                {}, options),
            "cancelled");
  EXPECT_EQ(graph.read()->version(), Version{0});
}

TEST(Procedures, ARegisteredOneReplacesTheBuiltInOfItsName) {
  OpenOptions open;
  open.procedures.push_back({"algo.wcc", {}, {{"mine"}}, [](const std::vector<Value>&) {
                               return Procedure::Rows(1, std::vector<Value>(1, std::int64_t{7}));
                             }});
  Graph graph = *Graph::in_memory("schemaless", open);

  EXPECT_EQ(run(graph, "UNWIND [1, 2] AS i CALL algo.wcc() YIELD mine RETURN sum(mine)"), "[14]");
}

TEST(CypherLimits, EveryOperatorThatKeepsRowsMeetsTheMemoryLimit) {
  Graph graph = *Graph::in_memory("schemaless");
  auto options = in_cypher<MutateOptions>();
  options.memory_bytes_max = 4 << 20;
  for (const char* ending :
       {"RETURN c", "RETURN collect(c)", "RETURN c ORDER BY c", "CREATE ()",
        "RETURN a, b, c, count(*)", "RETURN count(DISTINCT [a, b, c])",
        "WITH DISTINCT a, b, c RETURN count(*)", "RETURN count([x IN r | x + c])",
        "RETURN reduce(s = 'x', x IN r | s + s)", "RETURN reduce(l = [], x IN r | [l, l])",
        "RETURN reduce(l = [], x IN r | [l])", "RETURN range(1, 100000000000)"}) {
    // A statement that writes does not spill.
    const std::string text = fmt::format("CREATE () {}{}", kEndless, ending);
    EXPECT_EQ(run(graph, text, {}, options), "resource_limit") << ending;
  }
}

TEST(CypherLimits, AProductThatCannotFitIsRefusedBeforeItFillsTheMemory) {
  Graph graph = *Graph::in_memory("schemaless");
  ASSERT_EQ(run(graph, "UNWIND range(1, 500) AS k CREATE ({k: k})"), "");
  auto options = in_cypher<MutateOptions>();
  options.memory_bytes_max = 1 << 30;
  for (const char* text :
       {"MATCH (a), (b), (c), (d) RETURN d.k", "MATCH (a), (b), (c), (d) CREATE ()",
        "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b RETURN a ORDER BY b"}) {
    const auto result = graph.execute(text, {}, options);
    ASSERT_EQ(code_of(result), ErrorCode::resource_limit) << text;
    EXPECT_GT(std::stod(*result.error().detail("actual")), 100e9) << text;
  }
}

TEST(Planning, ACountOfTwoHopsMultipliesTheDegreesOfTheMiddleNode) {
  SimMachine machine;
  const auto core = *engine::GraphCore::init(machine.env, "/g", kAccounts, {}, manual_options());
  ASSERT_GOOD(handle_of(*core).mutate(
      "UNWIND range(1, 20) AS k CREATE (:Account {k: k}) WITH count(*) AS n "
      "MATCH (a), (b) CREATE (a)-[:Pays]->(b)",
      {}, in_cypher<MutateOptions>()));
  const Snapshot snapshot(*core->snapshot("main"));

  EXPECT_EQ(json_of(*snapshot.query(
                "query q() { match { $a pays $b $b pays $c } return { count($c) } }")),
            "[8000]");
  EXPECT_EQ(json_of(*snapshot.query("MATCH (a)-->(b) MATCH (b)-->(c) RETURN count(c)", {},
                                    in_cypher<QueryOptions>())),
            "[8000]");
  EXPECT_EQ(core->queried().nodes_expanded, 2U * 2 * 20);
}

TEST(CypherIndexes, LookupsRangesAndOrderedReadsScanNothing) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"a.owner = 'o77' RETURN a.k", "[77]"},
      {"a.balance IN [-3, -3, 5] RETURN a.k", "[3]"},
      {"a.owner = 'o5' OR a.owner = 'o7' RETURN sum(a.k)", "[12]"},
      {"-12 < a.balance <= -10 RETURN sum(a.k)", "[21]"},
      {"a.owner STARTS WITH 'o29' RETURN count(*)", "[11]"},
      {"a.balance IS NOT NULL RETURN a.k ORDER BY a.balance LIMIT 2", "[300][299]"},
  };
  for (const char* schema : {kAccounts, "schemaless"}) {
    SimMachine machine;
    const auto core = *engine::GraphCore::init(machine.env, "/g", schema, {}, manual_options());
    ASSERT_GOOD(handle_of(*core).mutate(
        "UNWIND range(1, 300) AS k CREATE (:Account {k: k, owner: 'o' + k, balance: -k})", {},
        in_cypher<MutateOptions>()));
    for (const auto& [ending, expected] : cases) {
      const auto result =
          Snapshot(*core->snapshot("main"))
              .query("MATCH (a:Account) WHERE " + ending, {}, in_cypher<QueryOptions>());
      ASSERT_GOOD(result);
      EXPECT_EQ(json_of(*result), expected) << ending;
      EXPECT_EQ(core->queried().rows_scanned, 0U) << ending;
    }
  }
}

TEST(CypherIndexes, ALookupThatFindsMostRowsBecomesAScan) {
  for (const char* schema : {kAccounts, "schemaless"}) {
    SimMachine machine;
    const auto core = *engine::GraphCore::init(machine.env, "/g", schema, {}, manual_options());
    ASSERT_GOOD(handle_of(*core).mutate(
        "UNWIND range(1, 5000) AS k CREATE (:Account {k: k, balance: 100 / k})", {},
        in_cypher<MutateOptions>()));
    const auto rows_of_query = [&](const char* text) {
      return json_of(*Snapshot(*core->snapshot("main")).query(text, {}, in_cypher<QueryOptions>()));
    };

    // Accounts 1 and 2, and the 4,900 after the hundredth.
    EXPECT_EQ(rows_of_query("MATCH (a:Account) WHERE a.balance IN [100, 0, 50] RETURN count(*)"),
              "[4902]");
    EXPECT_EQ(core->queried().rows_scanned, 5000U);
    EXPECT_EQ(rows_of_query("MATCH (a:Account) RETURN sum(a.k)"), "[12502500]");
    EXPECT_EQ(rows_of_query("MATCH (a:Account) MATCH (b:Account {balance: a.k}) RETURN count(*)"),
              "[100]");
  }
}

}  // namespace
}  // namespace braid::graph_test
