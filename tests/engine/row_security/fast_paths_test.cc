// SPDX-License-Identifier: Apache-2.0
// Reads use views also under row rules and after the writes of their statement, with the same
// answers and conflicts as single lookups.
#include "base/env/env.h"
#include "engine/row_security/fixture.h"
#include "support/graph_fixture.h"

namespace braid::rows_test {
namespace {

constexpr const char* kRingSchemas[] = {
    "node P { k: I64 @key  v: I64? @index  shown: Bool }  node Log { v: I64? }"
    "edge L: P -> P { w: I64? }  edge M: P -> P",
    "schemaless"};
/// Every view is built at its first use, or never for single lookups.
constexpr runtime::Options kViewsAtOnce = {.batch_rows = 5, .rows_per_lookup = 1e9};
constexpr runtime::Options kNoViews = {.rows_per_lookup = 1e-9};

/// Each node has an edge to the next two. `ann` does not see every tenth node.
struct RuledRing {
  RuledRing(const char* schema, int size, const runtime::Options& query)
      : core(open(schema, query)),
        whole(engine::handle_of(*core)),
        ann(restricted(whole, {{"P", "row.shown"}})) {
    must(run(
        whole,
        fmt::format("UNWIND range(0, {0} - 1) AS k CREATE (a:P {{k: k, v: 1, shown: k % 10 > 0}}) "
                    "WITH collect(a) AS ring UNWIND ring AS a UNWIND [1, 2] AS w "
                    "WITH a, w, ring[(a.k + w) % {0}] AS b CREATE (a)-[:L {{w: w}}]->(b)",
                    size)));
    must(whole.optimize());
  }
  static std::shared_ptr<engine::GraphCore> open(const char* schema,
                                                 const runtime::Options& query) {
    engine::CoreOptions options;
    options.query = query;
    return must(engine::GraphCore::in_memory(env::real_env(), schema, options));
  }

  std::shared_ptr<engine::GraphCore> core;
  Graph whole;
  Graph ann;
};

/// The one value of a statement, in a transaction that is rolled back.
std::string uncommitted_answer(Graph& graph, const std::string& text) {
  auto transaction = must(CrossModalTransaction::begin(graph, options_for(text)));
  return json_of(must(transaction.execute(text)).rows.at(0).at(0));
}

TEST(FastPaths, LargeReadsAreNotMadeRowByRow) {
  struct Case {
    const char* read;
    // Without rules and with them.
    std::array<const char*, 2> answers;
    std::uint64_t single_reads_max;
  };
  // Of each ten nodes, nine are visible, with 16 of 20 edges and 28 of 40 paths of two. A write
  // records the edges of its first 4,096 nodes singly.
  const Case cases[] = {
      {"MATCH (a:P) RETURN sum(a.v)", {"12000", "10800"}, 3000},
      {"MATCH (a:P)-[:L]->(b:P) RETURN sum(a.v * b.v)", {"24000", "19200"}, 9000},
      {"MATCH (:P)-[:L]->()-[:L]->() RETURN count(*)", {"48000", "33600"}, 16000}};
  for (const char* schema : kRingSchemas) {
    RuledRing ring(schema, 12'000, {});
    for (const Case& each : cases) {
      for (const bool has_rules : {false, true}) {
        const std::string text = std::string("CREATE (:Log {v: 7}) WITH 1 AS one ") + each.read;
        SCOPED_TRACE(fmt::format("{} {} {}", schema, has_rules, text));
        Graph& graph = has_rules ? ring.ann : ring.whole;
        EXPECT_EQ(ask(graph, each.read), Lines{each.answers[has_rules ? 1 : 0]});
        const std::uint64_t before = ring.core->queried().single_reads;
        EXPECT_EQ(uncommitted_answer(graph, text), each.answers[has_rules ? 1 : 0]);
        EXPECT_LE(ring.core->queried().single_reads - before, each.single_reads_max);
      }
    }
    // A scan that replaces an index returns the changed rows once.
    EXPECT_EQ(
        uncommitted_answer(
            ring.ann,
            "MATCH (a:P {k: 1}), (b:P {k: 2}), (c:P {k: 3}) SET a.v = 5, b.v = 0 DETACH DELETE c "
            "CREATE (:P {k: -1, v: 9, shown: true}), (:Log {v: 3}) WITH 1 AS one "
            "MATCH (p:P) WHERE p.v > 0 RETURN sum(p.v)"),
        "10811");
  }
}

TEST(FastPaths, ManySmallWritesUnderRulesHaveTheViewsBuilt) {
  RuledRing ring("schemaless", 12'000, {});
  const auto single_reads = [&] {
    const std::uint64_t before = ring.core->queried().single_reads;
    EXPECT_EQ(uncommitted_answer(ring.ann, "MATCH (:P {k: 1})-[:L]->()-[:L]->() RETURN count(*)"),
              "4");
    return ring.core->queried().single_reads - before;
  };
  const std::uint64_t first = single_reads();
  for (int i = 0; i < 20'000 && 3 * single_reads() > 2 * first;) ++i;
  EXPECT_LE(3 * single_reads(), 2 * first);
}

TEST(FastPaths, StoredShapesAndWeightsRevealNoHiddenRow) {
  const std::string path =
      "MATCH (a:P {k: 1}), (b:P {k: 4}) "
      "CALL algo.shortestPath(a, b, {weight: 'w'}) YIELD distance RETURN distance";
  const std::string names = "CALL db.schema.nodeTypeProperties() YIELD propertyName RETURN *";
  RuledRing ring("schemaless", 3000, {});
  must(run(ring.whole, "MATCH (a:P {k: 500})-[e]->() SET a.secret = 1, e.w = -1"));
  for (int flushes = 0; flushes < 2; ++flushes) {
    EXPECT_TRUE(fails(ring.whole.execute(path, {}, options_for(path)), ErrorCode::type_error));
    EXPECT_EQ(ask(ring.ann, path), Lines{"3"});
    EXPECT_EQ(ask(ring.whole, names), (Lines{"k", "secret", "shown", "v"}));
    EXPECT_EQ(ask(ring.ann, names), (Lines{"k", "shown", "v"}));
    EXPECT_EQ(ask(ring.ann, "CALL apoc.meta.stats() YIELD nodeCount, relCount RETURN *"),
              Lines{"2700 4800"});
    must(ring.whole.optimize());
  }
}

TEST(FastPaths, ReadsSeeTheWritesOfTheirStatement) {
  const char* const reads[] = {
      "MATCH (a:P) RETURN sum(a.v * a.k)",
      "UNWIND range(-3, 9) AS k MATCH (a:P {k: k}) RETURN sum(a.v)",
      "MATCH (a:P)-[e:L]->(b:P) RETURN sum(a.k * b.v * e.w)",
      "MATCH (a:P)-[:L]-(:P)-[:L|M]-(:P) RETURN count(*)",
      "MATCH (a:P)-[:L]->(b)-[:L]->(c)<-[:L]-(a) RETURN count(*)",
      "MATCH (a:P) RETURN sum(a.k * COUNT { (a)<-[:L]-(:P) })",
      "MATCH (a:P), (b:P) WHERE NOT (a)-[:L]->(b) RETURN count(*)",
      "MATCH (:P)-[:L]->(a) RETURN sum(COUNT { (a)-[:L]->(b) WHERE b.v > 1 })"};
  Lines writes = {"SET a.v = 5",
                  "SET a.v = null, e.w = 9",
                  "DELETE e",
                  "DETACH DELETE a",
                  "CREATE (b)-[:L {w: 3}]->(a), (a)-[:L {w: 4}]->(a)",
                  "CREATE (a)-[:M]->(b)",
                  "CREATE (a)-[:L {w: 3}]->(:P {k: -a.k, v: 2, shown: true})-[:L {w: 3}]->(b)"};
  for (const char* schema : kRingSchemas) {
    RuledRing ring(schema, 30, kViewsAtOnce);
    for (const std::string& write : writes) {
      const std::string change = "MATCH (a:P)-[e:L {w: 1}]->(b) WHERE a.k IN [2, 17] " + write;
      RuledRing committed(schema, 30, kNoViews);
      must(run(committed.whole, change));
      for (const char* read : reads) {
        // An algorithm puts all rows into the read set, which allows every view.
        const std::string text = fmt::format(
            "CALL algo.pageRank() YIELD node WITH count(*) AS n {} WITH count(*) AS n {}", change,
            read);
        SCOPED_TRACE(fmt::format("{} {}", schema, text));
        EXPECT_EQ(Lines{uncommitted_answer(ring.whole, text)}, ask(committed.whole, read));
        EXPECT_EQ(Lines{uncommitted_answer(ring.ann, text)}, ask(committed.ann, read));
      }
    }
    writes.emplace_back("REMOVE a:P SET a:Q");  // only without a schema
  }
}

TEST(FastPaths, ATransactionConflictsOnlyWithWhatDecidedItsAnswer) {
  const std::string near = "MATCH (:P {k: 9})-[:L]->() RETURN count(*)";
  const std::string by_id = "MATCH ()-[e:L]->() WHERE elementId(e) = $id RETURN count(*)";
  const std::string reveal = "MATCH (a:P {k: 10}) SET a.shown = true";
  const std::string far = "MATCH (a:P {k: 20}) SET a.shown = true";
  const std::tuple<std::string, std::string, bool> cases[] = {
      {near, reveal, true},
      {near, "MATCH (a:P {k: 11}) SET a.shown = false", true},
      {near, "MATCH (:P {k: 9})-[e:L {w: 2}]->() DELETE e", true},
      {near, far, false},
      {by_id, reveal, true},
      {by_id, far, false},
      {"MATCH (:P {k: 14})<-[:L*2]-() RETURN count(*)", reveal, true},
      {"MATCH ()-[e:L]->() RETURN sum(e.w)", reveal, true},
      {"MATCH ()-[e:L {w: 1}]->() RETURN count(*)", reveal, true},
      {"MATCH (a:P {k: 10}) RETURN count(*)", reveal, true},
      {"MATCH (a:P {k: 10}) RETURN count(*)", far, false}};
  for (const char* schema : kRingSchemas) {
    for (const auto& [read, write, conflicts] : cases) {
      SCOPED_TRACE(fmt::format("{} {} {}", schema, read, write));
      RuledRing ring(schema, 30, kViewsAtOnce);
      Parameters given;
      if (read == by_id)
        given["id"] = ask(ring.whole, "MATCH (:P {k: 9})-[e {w: 1}]->() RETURN elementId(e)").at(0);
      auto transaction = must(CrossModalTransaction::begin(ring.ann, options_for(read)));
      must(transaction.execute(read, given));
      must(transaction.execute("CREATE (:Log)"));
      must(run(ring.whole, write));
      const auto outcome = transaction.commit();
      EXPECT_TRUE(conflicts ? bool(fails(outcome, ErrorCode::read_set_changed)) : outcome.ok());
    }
  }
}

}  // namespace
}  // namespace braid::rows_test
