// SPDX-License-Identifier: Apache-2.0
// Work on long lists is linear, and can be interrupted. A statement with a time limit reads the
// clock once for some thousand elements that it builds, copies or compares, so the reads count its
// work.
#include "query/runtime/slow_clock.h"
#include "query/statements/fixture.h"

namespace braid::graph_test {
namespace {

constexpr std::int64_t kLength = 5000;
constexpr std::int64_t kSum = kLength * (kLength - 1) / 2;
/// Work in proportion to the list for each element would read the clock about kLength times.
constexpr std::uint64_t kClockReadsMax = kLength / 10;

class LongLists : public testing::Test {
 protected:
  Graph graph_with_list(const char* schema) {
    const auto core =
        engine::GraphCore::init(env_, fmt::format("/g{}", ++graphs_), schema, {}, manual_options());
    Graph graph = engine::handle_of(**core);
    EXPECT_EQ(run(graph, "CREATE (:Note {k: 1, e: range(0, $n - 1)})", {{"n", kLength}}), "");
    return graph;
  }

  static Result<QueryResult> limited(const Graph& graph, const std::string& rest) {
    auto options = in_cypher<QueryOptions>();
    options.time_ms_max = kClockReadsMax;
    return graph.read()->query("MATCH (n:Note) WITH n, range(0, size(n.e) - 1) AS l " + rest, {},
                               options);
  }

  static void expect_linear(const Graph& graph, const std::string& rest, std::int64_t expected) {
    const auto result = limited(graph, rest);
    EXPECT_EQ(count_in(result), expected) << rest << ": " << text_of(result);
  }

  SimMachine machine_;
  query_test::SlowClock clock_;
  env::Env env_{machine_.files, clock_, machine_.random, machine_.workers};
  int graphs_ = 0;
};

TEST_F(LongLists, APropertyIsNotDecodedForEachElement) {
  for (const char* schema : {"node Note { k: I64 @key, e: [I64] }", "schemaless"}) {
    const Graph graph = graph_with_list(schema);
    expect_linear(graph, "RETURN reduce(s = 0, i IN l | s + n.e[i])", kSum);
    expect_linear(graph, "RETURN size([i IN l WHERE i < size(n.e) AND i IN n.e])", kLength);
    expect_linear(graph, "UNWIND l AS i RETURN sum(n.e[i])", kSum);
  }
}

TEST_F(LongLists, ListsAreNotCopiedOrSearchedForEachElement) {
  const Graph graph = graph_with_list("schemaless");
  for (const char* rest : {
           "RETURN size(reduce(a = [], i IN l | [i] + a))",
           "RETURN size(reduce(a = l, i IN l | tail(a) + i))",
           "RETURN size(reduce(a = [], i IN l | CASE WHEN i IN a THEN a ELSE a + [i] END))",
           "RETURN size([i IN l WHERE [i, 1] IN [x IN l | [x, 1]]])",
           "RETURN size([i IN l WHERE NOT i IN l[..i]])",
           "UNWIND l AS i WITH i WHERE i IN reverse(l) RETURN count(*)",
           "UNWIND l AS i WITH i WHERE i <= reduce(s = 0, x IN l | s + 1) RETURN count(*)",
           "UNWIND l AS i WITH l, i % 7 AS k, count(*) AS c RETURN sum(c)",
       }) {
    expect_linear(graph, rest, kLength);
  }
}

TEST_F(LongLists, OneBatchOfLongComparisonsEndsAtTheDeadline) {
  const Graph graph = graph_with_list("schemaless");
  for (const std::string test : {"l[..-i] < l", "nullIf(l[..-i], l)", "[i, null] IN l"}) {
    EXPECT_EQ(code_of(limited(graph, "UNWIND range(1, 800) AS i RETURN count(" + test + ")")),
              ErrorCode::deadline_exceeded)
        << test;
  }
}

}  // namespace
}  // namespace braid::graph_test
