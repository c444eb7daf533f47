// SPDX-License-Identifier: Apache-2.0
// What a vector search costs between writes, and that it finds the rows that a scan does.
#include <random>
#include <thread>

#include "braid/cross_modal.h"
#include "storage/search/incremental_fixture.h"
#include "storage/search/segment_cache.h"
#include "support/tiers.h"

namespace braid::incremental_test {
namespace {

class VectorIndexWork : public testing::TestWithParam<const char*> {
 protected:
  static constexpr const char* kScattered = "[sin(1.0 * k * k), sin(2.7 * k * k), sin(k * 7.1)]";
  /// One graph search. A scan, or a search of each fragment, takes several times as many.
  static constexpr std::uint64_t kFewDistances = 700;

  void SetUp() override {
    write(
        "CREATE VECTOR INDEX v FOR (d:Doc) ON d.v "
        "OPTIONS {indexConfig: {`vector.similarity_function`: 'euclidean'}}");
  }
  void write(const std::string& text, const std::string& branch = "main") {
    ASSERT_GOOD(graph_.mutate(text, {}, writing(branch)));
  }
  void insert(int first, int count, const std::string& branch = "main") {
    write(fmt::format("UNWIND range({}, {}) AS k CREATE (:Doc {{k: k, n: k % 10, v: {}}})", first,
                      first + count - 1, kScattered),
          branch);
  }
  void flush() { ASSERT_GOOD(graph_.optimize()); }
  const search::SegmentCache& cache() { return engine::Handles::core(graph_)->segments(); }

  static void expect_nearest(const Reader& read, const std::string& query) {
    EXPECT_EQ(lines_in(read("CALL db.index.vector.queryNodes('v', 10, " + query +
                            ") YIELD node RETURN node.k")),
              lines_in(read("MATCH (d:Doc) RETURN d.k ORDER BY reduce(s = 0, i IN [0, 1, 2] | "
                            "s + (d.v[i] - " +
                            query + "[i]) ^ 2) LIMIT 10")));
  }
  /// Checks a search, and returns the distances that it computed.
  std::uint64_t searched(const Reader& read) {
    const std::uint64_t before = cache().distances();
    const auto number = [this] { return (static_cast<double>(random_() % 1999) / 999) - 1; };
    expect_nearest(read, fmt::format("[{:f}, {:f}, {:f}]", number(), number(), number()));
    return cache().distances() - before;
  }
  std::uint64_t searched(const char* branch = "main") {
    return searched(reader_of(*graph_.read(branch)));
  }

  Graph graph_ = *Graph::in_memory(GetParam());
  std::mt19937 random_{1};  // NOLINT(bugprone-random-generator-seed): repeatable
};

TEST_P(VectorIndexWork, EachUnflushedVectorIsReadOnce) {
  insert(0, 200);
  searched();
  searched();
  EXPECT_EQ(cache().vectors_read(), 200U);
  insert(200, 3);
  write("MATCH (d:Doc) WHERE d.k < 2 SET d.v = null");
  EXPECT_EQ(searched(), 201U);
  EXPECT_EQ(cache().vectors_read(), 205U);
}

TEST_P(VectorIndexWork, OneGraphServesManyFragmentsAndEarlierSnapshots) {
  BRAID_EXTENDED_ONLY();
  for (int part = 0; part < 6; ++part) {
    if (part == 4) {
      ASSERT_GOOD(graph_.create_branch("early"));
    }
    insert(1100 * part, 1100);
    flush();
  }
  for (int i = 0; i < 5; ++i) {
    EXPECT_LT(searched(), kFewDistances);
    EXPECT_LT(searched("early"), kFewDistances);
    EXPECT_LT(searched(reader_of(*under_rules(graph_).read())), kFewDistances);
  }
  EXPECT_EQ(cache().vectors_read(), 0U);
  insert(9000, 2100, "early");
  flush();
  EXPECT_LT(searched() + searched("early"), 2 * kFewDistances);
}

TEST_P(VectorIndexWork, UpdatedRowsStayInTheGraphUnlessTheirVectorChanges) {
  insert(0, 4000);
  flush();
  auto transaction = *CrossModalTransaction::begin(graph_, writing());
  const Reader inside = [&](const std::string& text) { return rows_in(transaction.execute(text)); };
  inside("MATCH (d:Doc) WHERE d.k < 1500 SET d.n = 9 - d.n");
  EXPECT_LT(searched(inside), kFewDistances);
  ASSERT_GOOD(transaction.commit());
  for (int i = 0; i < 3; ++i) searched(reader_of(*under_rules(graph_).read()));
  for (const char* const change :
       {"d.k < 800 SET d.v = reverse(d.v)", "d.k < 400 SET d.v = reverse(d.v)", "d.n = 3 DELETE d",
        "d.n = 4 SET d.v = null", "true SET d.n = 0"}) {
    write(std::string("MATCH (d:Doc) WHERE ") + change);
    for (int i = 0; i < 3; ++i) searched();
  }
  flush();
  for (int i = 0; i < 10; ++i) EXPECT_LT(searched(), kFewDistances);
}

TEST_P(VectorIndexWork, RowsWithEqualVectorsAreAllFound) {
  insert(0, 2500);
  write("UNWIND range(1, 300) AS k CREATE (:Doc {k: -k, n: 0, v: [0.0, 0.0, 0.0]})");
  flush();
  EXPECT_EQ(lines_in(ask(*graph_.read(),
                         "CALL db.index.vector.queryNodes('v', 301, [0, 0, 0]) YIELD node "
                         "RETURN count(DISTINCT node), max(node.k)")),
            Lines{"301 0"});
}

TEST_P(VectorIndexWork, SearchesBesideWritersAndBuildsSeeTheirOwnSnapshot) {
  const auto work = [&](int thread) {
    for (int step = 0; step < 6; ++step) {
      insert((10'000 * thread) + (300 * step), 300);
      if (step % 3 == thread) flush();
      expect_nearest(reader_of(*graph_.read()), "[0.5, -0.25, 0.125]");
    }
  };
  std::vector<std::jthread> threads;
  for (int thread = 0; thread < 3; ++thread) threads.emplace_back(work, thread);
}

INSTANTIATE_TEST_SUITE_P(Schemas, VectorIndexWork,
                         testing::Values("schemaless",
                                         "node Doc { k: I64 @key n: I64 v: Vector(3)? }"));

}  // namespace
}  // namespace braid::incremental_test
