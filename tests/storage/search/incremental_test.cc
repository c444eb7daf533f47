// SPDX-License-Identifier: Apache-2.0
// The text and RDF indexes of a snapshot are derived from those of another.
// BRAID_SEARCH_SEEDS sets the number of random histories.
#include <random>

#include "braid/cross_modal.h"
#include "braid/erase.h"
#include "braid/multi_graph.h"
#include "braid/rdf.h"
#include "engine/statements/rdf/index_cache.h"
#include "storage/search/incremental_fixture.h"
#include "storage/search/segment_cache.h"

namespace braid::incremental_test {
namespace {

class Incremental : public testing::Test {
 protected:
  static unsigned seeds() {
    const char* const given = std::getenv("BRAID_SEARCH_SEEDS");
    return given == nullptr ? 1 : static_cast<unsigned>(std::stoul(given));
  }
  unsigned pick(std::size_t count) { return static_cast<unsigned>(random_() % count); }
  void write(const std::string& text, const std::string& branch = "main") {
    ASSERT_GOOD(graph_.mutate(text, {}, writing(branch)));
  }
  void update(const std::string& text, const std::string& branch = "main") {
    ASSERT_GOOD(graph_.mutate(text, {}, writing(branch, Language::kSparql)));
  }

  /// The rows that were indexed for text and for RDF since the last call.
  using Counts = std::pair<std::uint64_t, std::uint64_t>;
  Counts indexed() {
    engine::GraphCore& core = *engine::Handles::core(graph_);
    const Counts before = std::exchange(
        counts_,
        {core.segments().rows_indexed(), core.slot<engine::RdfIndexCache>().rows_indexed()});
    return {counts_.first - before.first, counts_.second - before.second};
  }
  Counts cost_of_reading(const Result<Snapshot>& snapshot) {
    expect_exact(*snapshot);
    return indexed();
  }
  void index_documents() {
    write(create_documents(0, 199));
    EXPECT_EQ(cost_of_reading(graph_.read()), Counts(200, 200));
  }

  std::string random_edit() {
    const unsigned k = pick(16);
    const unsigned n = pick(10);
    const std::string match = fmt::format("MATCH (d:Doc {{k: {}}}) ", k);
    std::string body;
    for (unsigned words = pick(9); words > 0; --words) body += fmt::format("w{} ", pick(4));
    switch (pick(9)) {
      case 0: return match + "DETACH DELETE d";
      case 1: return match + "SET d.body = null, d.v = null";
      case 2: return fmt::format("MATCH (d:Doc) WHERE d.k % 4 = {} SET d.n = {}", k % 4, n);
      case 3: return match + "-[r:Link]-() WITH r LIMIT 2 DELETE r";
      case 4:
      case 5:
        return fmt::format(
            "MATCH (a:Doc), (b:Doc {{k: {}}}) WHERE a.k % 5 = {} CREATE (a)-[:Link]->(b)", k % 3,
            n % 5);
      default:
        return fmt::format("MERGE (d:Doc {{k: {0}}}) SET d.n = {1}, d.body = '{2}', d.v = [{0}.0]",
                           k, n, body);
    }
  }

  void random_transaction(const std::string& branch, bool is_typed) {
    auto transaction = *CrossModalTransaction::begin(graph_, writing(branch));
    for (int i = 0; i < 3; ++i) {
      ASSERT_GOOD(transaction.execute(random_edit()));
      if (is_typed)
        expect_exact_searches(
            [&](const std::string& text) { return rows_in(transaction.execute(text)); });
    }
    if (pick(2) == 0) {
      ASSERT_GOOD(transaction.commit());
    }
  }

  void random_step(const std::string& branch, bool is_typed) {
    const unsigned action = pick(30);
    if (action == 0) {
      ASSERT_GOOD(graph_.optimize());
    } else if (action == 1) {
      CleanupOptions options;
      options.keep_commits = 1 + pick(4);
      ASSERT_GOOD(graph_.cleanup(options));
    } else if (action < 4 && branch != "main") {
      MergeOptions options;
      options.strategy = MergeStrategy::kTheirs;
      static_cast<void>(graph_.merge(branch, options).ok());  // it may break a constraint
      static_cast<void>(graph_.abort_merge().ok());
    } else if (action < 7 && branch != "main") {
      ASSERT_GOOD(graph_.delete_branch(branch));
      ASSERT_GOOD(graph_.create_branch(branch, {.from = branch == "b" ? "a" : "main"}));
    } else if (action < 9) {
      random_transaction(branch, is_typed);
    } else {
      write(random_edit(), branch);
    }
  }

  void run_history(bool is_typed) {
    const std::vector<std::string> branches{"main", "main", "a", "b"};
    engine::CoreOptions options = graph_test::manual_options();
    options.inline_budget.rows_max = 3;  // larger commits are bulk writes
    graph_ = engine::Handles::graph(*engine::GraphCore::init(
        machines_.emplace_back().env, "/g", is_typed ? kDocuments : "schemaless", {}, options));
    write(create_documents(0, 11));
    for (const char* const name : {"a", "b"}) ASSERT_GOOD(graph_.create_branch(name));
    std::vector<CommitId> commits;
    for (int step = 0; step < 100 && !HasFailure(); ++step) {
      SCOPED_TRACE(step);
      random_step(branches[pick(4)], is_typed);
      const Graph reader = pick(3) == 0 ? under_rules(graph_) : graph_;
      const Snapshot head = *reader.read(branches[pick(4)]);
      expect_exact(head, is_typed);
      commits.push_back(head.commit());
      if (pick(4) != 0) continue;
      ReadAt at;
      at.commit = commits[pick(commits.size())];
      const auto past = reader.read(at);  // it may have expired
      if (past && past->export_jsonl({}, [](std::string_view) { return Status(Unit{}); }))
        expect_exact(*past, is_typed);
    }
    ASSERT_GOOD(graph_.close());
  }

  std::deque<graph_test::SimMachine> machines_;
  Graph graph_ = *Graph::in_memory(kDocuments);
  std::mt19937 random_{seeds()};
  Counts counts_;
};

TEST_F(Incremental, RandomHistoriesGiveExactResults) {
  for (unsigned seed = 0; seed < 2 * seeds() && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    random_.seed(seed);
    run_history(seed % 2 == 0);
  }
}

TEST_F(Incremental, RandomUpdatesOfNamedGraphsMatchASetOfQuads) {
  graph_ = *Graph::in_memory("schemaless");
  std::set<std::string> quads;
  std::set<std::string> graphs;
  for (unsigned step = 0; step < 150 * seeds() && !HasFailure(); ++step) {
    const std::string name = fmt::format("x:g{}", pick(3));
    const std::string subject = fmt::format("x:{}", pick(6));
    const unsigned n = pick(12);
    const std::string value = n < 6 ? fmt::format("x:{}", n) : std::to_string(n);
    const std::string object = n < 6 ? "<" + value + ">" : value;
    if (const unsigned action = pick(12); action == 0) {
      update("DROP SILENT GRAPH <" + name + ">");
      std::erase_if(quads, [&](const std::string& quad) { return quad.starts_with(name); });
      graphs.erase(name);
    } else if (action < 3) {
      update("DELETE WHERE { GRAPH ?g { ?s ?p " + object + " } }");
      std::erase_if(quads, [&](const std::string& quad) { return quad.ends_with(" " + value); });
    } else {
      update(
          fmt::format("INSERT DATA {{ GRAPH <{}> {{ <{}> <x:p> {} }} }}", name, subject, object));
      quads.insert(fmt::format("{} {} {}", name, subject, value));
      graphs.insert(name);
    }
    if (pick(3) == 0) continue;
    EXPECT_EQ(solutions(*graph_.read(), "SELECT ?g ?s ?o { GRAPH ?g { ?s ?p ?o } }"),
              Lines(quads.begin(), quads.end()));
    EXPECT_EQ(solutions(*graph_.read(), "SELECT ?g { GRAPH ?g {} }"),
              Lines(graphs.begin(), graphs.end()));
  }
}

TEST_F(Incremental, ACommitCostsItsOwnRowsAlsoUnderRowRules) {
  index_documents();
  cost_of_reading(under_rules(graph_).read());
  for (const char* const edit :
       {"CREATE (:Doc {k: 200, n: 1, body: 'w2'})", "MATCH (d:Doc {k: 1}) SET d.body = 'w2'",
        "MATCH (d:Doc {k: 2}) SET d.n = 9", "MATCH (d:Doc {k: 3}) DELETE d"}) {
    write(edit);
    EXPECT_EQ(cost_of_reading(graph_.read()), Counts(1, 1)) << edit;
    EXPECT_EQ(cost_of_reading(under_rules(graph_).read()), Counts(1, 1)) << edit;
  }
}

TEST_F(Incremental, ACommitCostsItsOwnRowsInEachPropertyOfANamedIndex) {
  graph_ = *Graph::in_memory("schemaless");
  std::string properties = "d.body";
  for (int i = 1; i < 20; ++i) properties += fmt::format(", d.p{}", i);
  write("CREATE FULLTEXT INDEX t FOR (d:Doc) ON EACH [" + properties + "]");
  write(create_documents(0, 98));
  for (int k = 99; k < 120; ++k) {
    write(create_documents(k, k));
    EXPECT_EQ(std::ssize(ask(*graph_.read(), "CALL db.index.fulltext.queryNodes('t', 'w1')")),
              k + 1);
    EXPECT_EQ(indexed().first, k == 99 ? 2000U : 20U);
  }
}

TEST_F(Incremental, TenBranchesShareTheirCommonRows) {
  index_documents();
  for (int i = 0; i < 30; ++i) {
    const std::string branch = fmt::format("b{}", i % 10);
    if (i < 10) {
      ASSERT_GOOD(graph_.create_branch(branch));
    }
    write(create_documents(200 + i, 200 + i), branch);
    EXPECT_EQ(cost_of_reading(graph_.read(branch)), Counts(1, 1)) << i;
  }
}

TEST_F(Incremental, TheRdfIndexCrossesAFlushInBothDirections) {
  index_documents();
  const Snapshot before = *graph_.read();
  write("MATCH (d:Doc {k: 3}) DELETE d");
  ASSERT_GOOD(graph_.optimize());
  EXPECT_EQ(cost_of_reading(graph_.read()).second, 1U);
  EXPECT_EQ(cost_of_reading(before).second, 1U);
}

TEST_F(Incremental, ALocalQueryDoesNotIndexALargeCommit) {
  index_documents();
  write(create_documents(200, 1299));
  EXPECT_EQ(solutions(*graph_.read(), "SELECT ?n { node:Doc:1234 braid:n ?n }"), Lines{"4"});
  EXPECT_EQ(indexed().second, 0U);
}

TEST_F(Incremental, ASearchInATransactionCostsTheLastStatement) {
  index_documents();
  auto transaction = *CrossModalTransaction::begin(graph_, writing());
  for (int k = 200; k < 210; ++k) {
    ASSERT_GOOD(transaction.execute(create_documents(k, k)));
    expect_exact_searches(
        [&](const std::string& text) { return rows_in(transaction.execute(text)); });
    EXPECT_EQ(indexed().first, 1U);
  }
}

TEST_F(Incremental, AFailedTransactionLeavesAnIndexWithoutItsWrites) {
  write(create_documents(0, 199));
  const std::vector<multi_graph::Participant> graphs{{"g", graph_},
                                                     {"h", *Graph::in_memory(kDocuments)}};
  std::vector<multi_graph::Statement> statements{
      {"g", "MATCH (d:Doc {k: 3}) SET d.n = 10", {}, Language::kCypher}};
  for (int n = 10; n < 15; ++n) {
    statements.push_back(
        {"g",
         fmt::format(
             "DELETE {{ ?d braid:n {0} }} INSERT {{ ?d braid:n {1} }} WHERE {{ ?d braid:n {0} }}",
             n, n + 1),
         {},
         Language::kSparql});
  }
  statements.push_back({"g", create_documents(0, 0), {}, Language::kCypher});
  ASSERT_FALSE(multi_graph::commit(graphs, statements).ok());
  EXPECT_EQ(indexed().second, 200U + 4U);
  EXPECT_EQ(cost_of_reading(graph_.read()).second, 1U);

  statements.pop_back();
  ASSERT_GOOD(multi_graph::commit(graphs, statements));
  EXPECT_EQ(solutions(*graph_.read(), "SELECT ?k { ?d braid:n 15 ; braid:k ?k }"), Lines{"3"});
  EXPECT_EQ(indexed().second, 5U + 1U);
}

TEST_F(Incremental, NoIndexOutlivesAnErasureOrASchemaChange) {
  const graph_test::ScratchDirectory scratch;
  graph_ = *Graph::init(scratch.path("g"), kDocuments);
  index_documents();
  ReadAt past;
  past.commit = graph_.read()->commit();
  ASSERT_GOOD(erase(graph_, {.row = RowName{"Doc", "2"}}));
  EXPECT_EQ(solutions(*graph_.read(past), "SELECT ?d { ?d braid:k 2 }"), Lines());
  expect_exact(*graph_.read(past));
  expect_exact(*graph_.read());

  SchemaOptions options;
  options.allow_drop = true;
  ASSERT_GOOD(graph_.apply_schema("node Doc { k: I64 @key  n: I64 }", options));
  ASSERT_GOOD(graph_.apply_schema(kDocuments));
  EXPECT_EQ(solutions(*graph_.read(), "SELECT ?d { ?d braid:body ?b }"), Lines());
  expect_exact(*graph_.read());
  ASSERT_GOOD(graph_.close());
}

TEST_F(Incremental, ADeletedLiteralDoesNotDetermineTheCaseOfALanguageTag) {
  graph_ = *Graph::in_memory("schemaless");
  const auto tags = [&] {
    return solutions(*graph_.read(), "SELECT (LANG(?o) AS ?t) { ?s ?p ?o }");
  };
  update("INSERT DATA { <x:a> <x:p> 'a'@en-US }");
  EXPECT_EQ(tags(), Lines{"en-US"});
  update("DELETE WHERE { ?s ?p ?o }");
  update("DELETE WHERE { ?s ?p 1 } ; INSERT DATA { <x:a> <x:p> 'a'@en-us }");
  EXPECT_EQ(tags(), Lines{"en-us"});
  update("INSERT DATA { <x:b> <x:p> 'a'@EN-US }");
  EXPECT_EQ(tags().size(), 2U);
  update("DELETE WHERE { <x:a> ?p ?o }");
  EXPECT_EQ(tags(), Lines{"EN-US"});
}

TEST_F(Incremental, TheOrderOfAnExportDoesNotDependOnEarlierQueries) {
  graph_ = *Graph::in_memory("schemaless");
  for (const char* const subject : {"b", "a"}) {
    update(fmt::format("INSERT DATA {{ <x:{}> <x:p> 'v' }}", subject));
    solutions(*graph_.read(), "SELECT * { ?s ?p ?o }");
  }
  std::string text;
  const auto append = [&](std::string_view part) -> Status {
    text += part;
    return Unit{};
  };
  ASSERT_GOOD(export_rdf(*graph_.read(), {}, append));
  EXPECT_EQ(text, "<x:a> <x:p> \"v\" .\n<x:b> <x:p> \"v\" .\n");
}

TEST(TextSegmentBuilder, OneLongTextObservesTheDeadline) {
  int polls = 0;
  search::TextSegmentBuilder builder(*search::Analyzer::make("simple"), [&]() -> Status {
    if (++polls < 3) return Unit{};
    return Error(ErrorCode::deadline_exceeded, "too late");
  });
  std::string text;
  for (int i = 0; i < 10'000; ++i) text += "w ";
  EXPECT_EQ(graph_test::code_of(builder.add(text)), ErrorCode::deadline_exceeded);
}

}  // namespace
}  // namespace braid::incremental_test
