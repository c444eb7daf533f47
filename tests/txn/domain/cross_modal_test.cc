// SPDX-License-Identifier: Apache-2.0
// Cross-modal transactions: own writes, isolation, conflicts and replay.
#include "braid/cross_modal.h"

#include <set>
#include <thread>

#include "base/value/value_text.h"
#include "braid/broker.h"
#include "braid/kv.h"
#include "braid/schemaless.h"
#include "braid/series.h"
#include "txn/domain/simulated_graph.h"

namespace braid::graph_test {
namespace {

constexpr const char* kDocuments = R"(
node Doc { k: String @key  n: I64? @index  u: I64? @unique  v: Vector(2)? }
edge To: Doc -> Doc
)";

class CrossModal : public testing::Test {
 protected:
  static MutateOptions cypher(std::string key = {}) {
    MutateOptions options;
    options.language = Language::kCypher;
    options.key = std::move(key);
    return options;
  }
  static std::string json(const Result<QueryResult>& result) {
    if (!result) return to_string(result.error());
    std::string out;
    for (const std::vector<Value>& row : result->rows) columnar::append_json(out, row);
    return out;
  }
  static std::string run(SimulatedGraph& on, const std::string& text) {
    const auto done = on.graph.execute(text, {}, cypher());
    return done ? json(done->returned) : to_string(done.error());
  }
  CrossModalTransaction begin(const MutateOptions& options = cypher()) {
    return *CrossModalTransaction::begin(g_.graph, options);
  }
  /// Returns the blob's digest.
  static Result<std::string> stage_all(CrossModalTransaction& tx) {
    BRAID_TRY(tx.apply({AddNode{{"Doc"}, {{"k", "a"}}}}));
    if (const auto made = tx.execute("MATCH (a {k: 'a'}) CREATE (a)-[:To]->(:Doc {k: 'b'})"); !made)
      return made.error();
    BRAID_TRY(tx.set_vector({"b"}, "v", {0.5F, 1.5F}));
    BRAID_TRY(tx.append({"s", "Doc:b"}, {{{2}, 2.5}, {{1}, 1.5}}));
    BRAID_TRY(tx.stage(kv::cas("cursor", {.value = "1"})));
    BRAID_TRY(tx.stage(broker::publish(broker::Queue{"q"}, "b")));
    return tx.put_blob(LoadSource::from_text("note", "abc"));
  }

  SimulatedGraph g_{kDocuments};
};

TEST_F(CrossModal, StagedWritesAreVisibleOnlyInsideUntilOneRecordCommitsThem) {
  const std::string query =
      "MATCH ()-[:To]->(b) CALL series.range(b, 's') YIELD value RETURN b.v, value";
  const std::string expected = "[[0.5,1.5],1.5][[0.5,1.5],2.5]";
  const Position before = g_.core->log().tail().last;
  auto tx = begin();
  const auto digest = stage_all(tx);
  ASSERT_GOOD(digest);

  EXPECT_EQ(json(tx.execute(query)), expected);
  EXPECT_EQ(json(tx.execute(
                "CALL search.vector('Doc', 'v', [1, 1], {limit: 1}) YIELD node RETURN node.k")),
            R"(["b"])");
  EXPECT_EQ(*tx.get_blob(*digest, {1, 2}), "bc");
  EXPECT_EQ(*tx.get_key("cursor"), "1");
  EXPECT_EQ(tx.windows({"s", "Doc:b"}, {10})->at(0).sum, 4);
  EXPECT_EQ(export_of(*g_.core), "");
  EXPECT_EQ(code_of(blob::get(g_.now(), *digest)), ErrorCode::not_found);
  EXPECT_TRUE(series::list(g_.now())->empty());
  EXPECT_EQ(g_.core->log().tail().last, before);

  const auto receipt = tx.commit();
  ASSERT_GOOD(receipt);
  EXPECT_EQ(receipt->position, before.next());
  EXPECT_EQ(receipt->nodes_inserted, 2U);
  EXPECT_EQ(run(g_, query), expected);
  EXPECT_EQ(*begin().get_blob(*digest), "abc");
  std::string manifest;
  columnar::append_json(manifest, g_.graph.show("main")->operations.back().values);
  EXPECT_EQ(manifest.erase(manifest.size() - 66, 64),
            R"({"graph_operations":1,"statements":1,"vectors":1,"blob_references":1,)"
            R"("measurements":2,"other_operations":2,"digest":""})");
  EXPECT_EQ(code_of(tx.commit()), ErrorCode::bad_request);
  EXPECT_EQ(findings_of(g_.graph.verify()), "");
}

TEST_F(CrossModal, TheSameKeyAndWritesReplayAndOtherWritesAreRefused) {
  auto first = begin(cypher("k"));
  auto concurrent = begin(cypher("k"));
  ASSERT_GOOD(stage_all(first));
  const auto receipt = first.commit();
  auto later = begin(cypher("k"));
  EXPECT_TRUE(later.is_replay());
  for (CrossModalTransaction* const retry : {&concurrent, &later}) {
    ASSERT_GOOD(stage_all(*retry));
    const auto replay = retry->commit();
    ASSERT_GOOD(replay);
    EXPECT_TRUE(replay->replayed);
    EXPECT_EQ(replay->results, receipt->results);
  }
  auto other = begin(cypher("k"));
  ASSERT_GOOD(other.stage(kv::put("x", "y")));
  EXPECT_EQ(code_of(other.commit()), ErrorCode::idempotency_conflict);
  EXPECT_EQ(blob::list(g_.now())->at(0).references, 1U);
}

TEST_F(CrossModal, ACommitConflictsExactlyIfItWroteWhatWasRead) {
  struct Case {
    const char* statement;
    Transaction other;
    bool conflicts;
  };
  const char* const range = "CALL series.range('s', null, '1970-01-01T00:00:01')";
  const std::vector<Case> cases = {
      {"MATCH (d:Doc {k: 'a'}) RETURN d.n", {{}, "MATCH (d {k: 'a'}) SET d.n = 9"}, true},
      {"MATCH (d:Doc {k: 'a'}) RETURN d.n", {{}, "MATCH (d {k: 'b'}) SET d.n = 9"}, false},
      {"MATCH (d:Doc {n: 7}) RETURN d.k", {{}, "CREATE (:Doc {k: 'c', n: 7})"}, true},
      {"MATCH (d:Doc {n: 7}) RETURN d.k", {{}, "CREATE (:Doc {k: 'c', n: 8})"}, false},
      {"MATCH (d:Doc) RETURN count(*)", {{}, "CREATE (:Doc {k: 'c'})"}, true},
      {"MATCH (d:Doc) WHERE d.n > 0 RETURN d.k ORDER BY d.n DESC LIMIT 1",
       {{}, "CREATE (:Doc {k: 'c', n: 5})"},
       true},
      {"MATCH (:Doc {k: 'a'})-->() RETURN count(*)", {{}, "MATCH (d) CREATE (d)-[:To]->(d)"}, true},
      {"MERGE (d:Doc {k: 'x'}) SET d.u = 1", {{}, "CREATE (:Doc {k: 'y', u: 1})"}, true},
      {range, {{series::append({"s"}, {{{999}, 1}})}}, true},
      {range, {{series::append({"s"}, {{{-5}, 1}})}}, true},
      {range, {{series::remove({"s"})}}, true},
      {range, {{series::append({"s"}, {{{1'000}, 1}})}}, false},
      {"RETURN 1", {{kv::put("read", "1")}}, true},
      {"RETURN 1", {{kv::put("written", "1"), kv::put("reader", "1")}}, false}};
  for (std::size_t i = 0; i < cases.size(); ++i) {
    SCOPED_TRACE(i);
    SimulatedGraph g(kDocuments);
    ASSERT_GOOD(g.graph.commit({{series::append({"s"}, {{{0}, 1}})},
                                "CREATE (:Doc {k: 'a', n: 1}), (:Doc {k: 'b', n: 2})"},
                               cypher()));
    auto tx = *CrossModalTransaction::begin(g.graph, cypher());
    ASSERT_GOOD(tx.execute("CREATE (:Doc {k: 'own'})"));
    ASSERT_GOOD(tx.stage(kv::put("written", "own")));
    const auto seen = tx.execute(cases[i].statement);
    ASSERT_GOOD(seen);
    ASSERT_GOOD(g.graph.commit(cases[i].other, cypher()));
    ASSERT_GOOD(g.graph.optimize({.compact_all = true}));
    ASSERT_GOOD(g.graph.cleanup());

    EXPECT_EQ(json(tx.execute(cases[i].statement)), json(seen));
    EXPECT_EQ(*tx.get_key("read"), std::nullopt);
    EXPECT_EQ(code_of(tx.commit()),
              cases[i].conflicts ? std::optional(ErrorCode::read_set_changed) : std::nullopt);
    EXPECT_EQ(*kv::get(g.now(), "written") == "own", !cases[i].conflicts);
  }
}

TEST_F(CrossModal, AFailedCallStagesNothingAndTheTransactionContinues) {
  auto tx = begin({});
  ASSERT_GOOD(tx.execute(R"(query q() { insert Doc { k: "a", n: 1 } })"));
  EXPECT_EQ(code_of(tx.apply({AddNode{{"Doc"}, {{"k", "b"}}}, AddEdge{"To", {"b"}, {"c"}}})),
            ErrorCode::constraint_violation);
  EXPECT_EQ(code_of(tx.set_vector({"b"}, "v", {1, 2})), ErrorCode::not_found);
  EXPECT_EQ(code_of(tx.set_vector({"a"}, "v", {1, 2, 3})), ErrorCode::type_error);
  EXPECT_EQ(code_of(tx.append({"s", "Doc:b"}, {})), ErrorCode::not_found);
  EXPECT_EQ(code_of(tx.stage(kv::cas("k", {"1", "2"}))), ErrorCode::precondition_failed);
  ASSERT_GOOD(tx.execute("query q() { update Doc set { n: 2 } where n = 1 }"));
  EXPECT_EQ(json(tx.execute("query q() { match { $d: Doc } return { $d.k, $d.n } }")),
            R"(["a",2])");
  ASSERT_GOOD(tx.commit());
  EXPECT_EQ(run(g_, "MATCH (d) RETURN d.k, d.n"), R"(["a",2])");
}

TEST_F(CrossModal, ItCommitsOnItsBranchUnlessThatWasReplacedOrItsSchemaChanged) {
  MutateOptions on_side = cypher();
  on_side.branch = "side";
  ASSERT_GOOD(g_.graph.create_branch("side"));
  auto on_main = begin();
  auto replaced = begin(on_side);
  ASSERT_GOOD(g_.graph.delete_branch("side"));
  ASSERT_GOOD(g_.graph.create_branch("side"));
  auto good = begin(on_side);
  ASSERT_GOOD(g_.graph.apply_schema(std::string(kDocuments) + "node More { n: I64 }"));
  for (CrossModalTransaction* const tx : {&on_main, &replaced, &good}) ASSERT_GOOD(stage_all(*tx));
  EXPECT_EQ(code_of(on_main.commit()), ErrorCode::read_set_changed);
  EXPECT_EQ(code_of(replaced.commit()), ErrorCode::not_found);
  EXPECT_GOOD(good.commit());
  EXPECT_EQ(export_of(*g_.core), "");
  EXPECT_NE(export_of(*g_.core, "side"), "");
}

TEST_F(CrossModal, AnEdgeIdCannotReturnWithOtherEndpoints) {
  ASSERT_GOOD(g_.graph.apply({AddNode{{"Doc"}, {{"k", "a"}}}, AddNode{{"Doc"}, {{"k", "b"}}},
                              AddEdge{"To", {"a"}, {"b"}, {}, "e"}}));
  auto tx = begin();
  ASSERT_GOOD(tx.apply({RemoveEdge{.id = "e"}}));
  EXPECT_EQ(code_of(tx.apply({AddEdge{"To", {"b"}, {"a"}, {}, "e"}})), ErrorCode::key_conflict);
  ASSERT_GOOD(tx.commit());
  EXPECT_EQ(run(g_, "MATCH ()-->() RETURN count(*)"), "[0]");
}

TEST_F(CrossModal, ThreadsThatAppendAfterTheLastPointLoseNothing) {
  const ScratchDirectory scratch;
  Graph graph = *Graph::init(scratch.path("g"), kDocuments);
  const auto extend = [&]() -> Result<Receipt> {
    BRAID_ASSIGN(auto tx, CrossModalTransaction::begin(graph));
    BRAID_ASSIGN(const auto points, tx.range({"s"}));
    BRAID_TRY(tx.append({"s"}, {{{std::ssize(points)}, 1}}));
    return tx.commit();
  };
  std::vector<std::thread> threads(4);
  for (std::thread& thread : threads) {
    thread = std::thread([&] {
      for (int done = 0; done < 15;)
        done += code_of(extend()) == ErrorCode::read_set_changed ? 0 : 1;
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(series::range(*graph.read(), {"s"})->size(), 60U);
}

TEST_F(CrossModal, AfterAConflictItsStepsRunAgainAndCommitOnce) {
  const std::string add = "MATCH (d:Doc) SET d.n = d.n + 1 RETURN d.k";
  ASSERT_EQ(run(g_, "CREATE (:Doc {k: 'a', n: 0})"), "");
  for (const bool is_replay : {false, true}) {
    auto tx = begin(cypher("once"));
    EXPECT_EQ(json(tx.execute(add)), R"(["a"])");
    ASSERT_GOOD(tx.stage(kv::cas("done", {.value = "1"})));
    run(g_, add);
    const auto receipt = tx.commit();
    ASSERT_GOOD(receipt);
    EXPECT_EQ(receipt->replayed, is_replay);
  }
  auto in_gq = begin({});
  ASSERT_GOOD(in_gq.execute(R"(query q() { update Doc set { u: 7 } where k = "a" })"));
  run(g_, add);
  ASSERT_GOOD(in_gq.commit());
  EXPECT_EQ(run(g_, "MATCH (d) RETURN d.n, d.u"), "[4,7]");
}

TEST_F(CrossModal, TheNextAttemptOfALoserStartsFromTheLatestCommit) {
  const std::string add = "MATCH (d:Doc) SET d.n = d.n + 1 RETURN d.n";
  ASSERT_EQ(run(g_, "CREATE (:Doc {k: 'a', n: 0})"), "");
  auto first = begin();
  auto second = begin();
  const std::string read = "MATCH (d:Doc) RETURN d.n";
  run(g_, add);
  EXPECT_EQ(json(first.execute(read)), "[0]");
  EXPECT_EQ(json(first.execute(add)), "[1]");
  EXPECT_EQ(code_of(first.commit()), ErrorCode::read_set_changed);
  EXPECT_EQ(json(second.execute(read)), "[1]");
  EXPECT_EQ(json(second.execute(add)), "[2]");
  EXPECT_GOOD(second.commit());
}

TEST_F(CrossModal, ThreadsThatDrawNumbersGetEachOnce) {
  const ScratchDirectory scratch;
  Graph graph = *Graph::init(scratch.path("g"), kDocuments);
  ASSERT_GOOD(graph.execute("CREATE (:Doc {k: 'next', n: 0})", {}, cypher()));
  const auto draw = [&](bool is_seen) -> Result<Receipt> {
    const std::string text =
        "MATCH (d:Doc {k: 'next'}) SET d.n = d.n + 1 CREATE (:Doc {k: toString(d.n)})";
    BRAID_ASSIGN(auto tx, CrossModalTransaction::begin(graph, cypher()));
    BRAID_TRY(tx.execute(is_seen ? text + " RETURN d.n" : text));
    return tx.commit();
  };
  std::vector<std::thread> threads(6);
  for (std::thread& thread : threads) {
    thread = std::thread([&] {
      for (int i = 0; i < 20; ++i) {
        EXPECT_GOOD(draw(false));
        for (int attempts = 0; attempts < 1000 && !draw(true); ++attempts) {
        }
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(json(graph.execute("MATCH (d) RETURN count(*), max(d.n)", {}, cypher())->returned),
            "[241,240]");
}

struct DocumentModel {
  std::map<std::uint64_t, std::uint64_t> numbers;
  std::multiset<std::pair<std::uint64_t, std::uint64_t>> edges;

  /// Makes a random change, and returns it as a statement.
  std::string change(env::Random& random) {
    const std::uint64_t a = random.u64() % 10;
    const std::uint64_t b = random.u64() % 3;
    const std::uint64_t choice = random.u64() % 7;
    if (choice < 4) {
      numbers[a] = b;
      return fmt::format("MERGE (d:Doc {{k: '{}'}}) SET d.n = {}", a, b);
    }
    if (choice == 4) {
      numbers.erase(a);
      std::erase_if(edges, [a](const auto& edge) { return edge.first == a || edge.second == a; });
      return fmt::format("MATCH (d:Doc {{k: '{}'}}) DETACH DELETE d", a);
    }
    for (const auto& [key, number] : numbers) {
      if (number == b && numbers.contains(a)) edges.emplace(a, key);
    }
    return fmt::format("MATCH (a:Doc {{k: '{}'}}), (b:Doc {{n: {}}}) CREATE (a)-[:To]->(b)", a, b);
  }
  std::string rows() const {
    std::string out;
    for (const auto& [key, number] : numbers) out += fmt::format(R"(["{}",{}])", key, number);
    for (const auto& [from, to] : edges) out += fmt::format(R"(["{}","{}"])", from, to);
    return out;
  }
};

TEST_F(CrossModal, RandomTransactionsAgreeWithAModelInTypedAndSchemalessGraphs) {
  const std::string rows =
      "MATCH (d:Doc) RETURN d.k AS a, d.n AS b ORDER BY a UNION ALL "
      "MATCH (x)-->(y) RETURN x.k AS a, y.k AS b ORDER BY a, b";
  env::SeededRandom random(43);
  for (const std::string_view schema : {std::string_view(kDocuments), kSchemaless}) {
    SimulatedGraph g(schema);
    DocumentModel committed;
    for (int round = 0; round < 16; ++round) {
      auto tx = *CrossModalTransaction::begin(g.graph, cypher());
      DocumentModel staged = committed;
      for (int step = round % 5 == 0 ? 60 : 6; step > 0; --step) {
        ASSERT_GOOD(tx.execute(staged.change(random)));
        ASSERT_EQ(json(tx.execute(rows)), staged.rows());
      }
      if (round % 3 == 0) {
        ASSERT_GOOD(g.graph.optimize({.compact_all = true}));
      }
      if (round % 4 != 3) {
        ASSERT_GOOD(tx.commit());
        committed = staged;
      }
      ASSERT_EQ(run(g, rows), committed.rows());
    }
    EXPECT_EQ(findings_of(g.graph.verify()), "");
  }
}

TEST_F(CrossModal, HistoryProceduresReadTheSnapshotUntilTheFirstWrite) {
  const std::string commits = "CALL history.log('main') YIELD commit RETURN count(commit)";
  const std::string of_n = " WHERE property = 'n' RETURN v ORDER BY v";
  ASSERT_EQ(run(g_, "CREATE (:Doc {k: 'a', n: 1})"), "");
  ASSERT_EQ(run(g_, "MATCH (d:Doc) SET d.n = 2"), "");
  auto tx = begin();
  ASSERT_EQ(run(g_, "MATCH (d:Doc) SET d.n = 3"), "");

  EXPECT_EQ(json(tx.execute(commits)), "[2]");
  EXPECT_EQ(json(tx.execute("CALL history.diff('HEAD~') YIELD property, after AS v" + of_n)),
            "[2]");
  const std::string trace = "MATCH (d:Doc) CALL history.";
  EXPECT_EQ(json(tx.execute(trace + "changes(d) YIELD property, after AS v" + of_n)), "[1][2]");
  EXPECT_EQ(json(tx.execute(trace + "blame(d) YIELD property, value AS v" + of_n)), "[2]");
  ASSERT_GOOD(tx.execute("CREATE (:Doc {k: 'b'})"));
  EXPECT_EQ(code_of(tx.execute(commits)), ErrorCode::unsupported);
}

TEST_F(CrossModal, AWriteAfterReadingTheHistoryConflictsWithAnyOtherWrite) {
  auto winner = begin();
  auto loser = begin();
  ASSERT_GOOD(winner.execute("CALL history.log()"));
  ASSERT_GOOD(loser.execute("CALL history.log()"));
  ASSERT_GOOD(winner.execute("CREATE (:Doc {k: 'a'})"));
  ASSERT_GOOD(loser.execute("CREATE (:Doc {k: 'b'})"));
  ASSERT_GOOD(winner.commit());
  EXPECT_EQ(code_of(loser.commit()), ErrorCode::read_set_changed);
}

TEST_F(CrossModal, ASchemalessNodeTakesAVectorAndASeriesInABulkWrite) {
  SimulatedGraph g(kSchemaless);
  auto tx = *CrossModalTransaction::begin(g.graph, cypher());
  for (int i = 0; i < 40; ++i) ASSERT_GOOD(tx.apply({AddNode{{"Doc"}, {}, std::to_string(i)}}));
  ASSERT_GOOD(tx.set_vector({"7"}, "v", {0.5F}));
  ASSERT_GOOD(tx.append({"s", "7"}, {{{0}, 1.5}}));
  ASSERT_GOOD(tx.commit());
  EXPECT_EQ(run(g, "MATCH (d:Doc) CALL series.range(d, 's') YIELD value RETURN d.v, value"),
            "[[0.5],1.5]");
  EXPECT_EQ(findings_of(g.graph.verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
