// SPDX-License-Identifier: Apache-2.0
// Transfers whose streams are damaged, and transfers beside other threads.
#include <thread>

#include "support/clone_fixture.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

using clone_test::tampered;
using clone_test::write_cypher;

class Clones : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_GOOD(origin_.load(rows_of(item("a", 0) + item("b", 0) + link("a", "b"))));
    ASSERT_GOOD(
        write_cypher(origin_, "CREATE CONSTRAINT FOR (i:Item) REQUIRE i.count MERGES BY SUM"));
  }

  Graph new_clone(const std::string& name, bool read_only = false) {
    CloneOptions options;
    options.read_only = read_only;
    EXPECT_GOOD(clone_graph(origin_at(origin_), folder_.path(name), options));
    return *Graph::open(folder_.path(name));
  }
  static void add_one(Graph& graph) {
    EXPECT_GOOD(write_cypher(graph, "MATCH (i:Item {slug: 'a'}) SET i.count = i.count + 1"));
  }
  /// Replaces a text in the rows of a push, and keeps the checksums right.
  Result<TransferReport> push_replaced(Graph& clone, std::string_view from, std::string_view to) {
    const auto replace = [&](std::string& stream) {
      clone_test::Frames frames = clone_test::frames_of(stream);
      std::string& rows = frames.back().second;
      rows.replace(rows.rfind(from), from.size(), to);
      stream = clone_test::stream_of(frames);
    };
    return push(clone, tampered(origin_, replace, {}));
  }

  ScratchDirectory folder_;
  Graph origin_ = *Graph::in_memory(kSchema);
};

TEST_F(Clones, AStreamWithAnyByteChangedOrMissingIsRefusedAndChangesNothing) {
  Graph clone = new_clone("clone");
  Graph replica = new_clone("replica", true);
  add_one(clone);
  add_one(origin_);
  const AuditHead end = *origin_.audit_head();
  bool has_byte = true;
  for (std::size_t at = 0; has_byte; ++at) {
    has_byte = false;
    for (const bool is_cut : {false, true}) {
      const auto damage = [&](std::string& stream) {
        has_byte = has_byte || at < stream.size();
        const std::size_t place = at % stream.size();
        stream[place] = static_cast<char>(stream[place] ^ 0x10);
        if (is_cut) stream.resize(place);
      };
      for (const auto& done : {push(clone, tampered(origin_, damage, {})),
                               pull(replica, tampered(origin_, {}, damage))}) {
        ASSERT_FALSE(done.ok()) << at;
        EXPECT_TRUE(code_of(done) == ErrorCode::bad_request ||
                    code_of(done) == ErrorCode::resource_limit ||
                    code_of(done) == ErrorCode::unsupported)
            << to_string(done.error());
      }
    }
  }
  EXPECT_EQ(*origin_.audit_head(), end);
  EXPECT_EQ(count_of(replica, "a"), 0);
  ASSERT_GOOD(push(clone, origin_at(origin_)));
  EXPECT_EQ(count_of(origin_, "a"), 2);
}

TEST_F(Clones, ALaterVersionAndAnOversizedFrameAreNamed) {
  Graph clone = new_clone("clone");
  const auto later = pull(clone, tampered(origin_, [](std::string& bytes) { bytes[8] = 3; }, {}));
  ASSERT_EQ(code_of(later), ErrorCode::unsupported);
  EXPECT_EQ(*later.error().detail("found"), "3");
  const auto large = pull(
      clone, tampered(origin_, [](std::string& bytes) { bytes.replace(10, 4, 4, '\xff'); }, {}));
  ASSERT_EQ(code_of(large), ErrorCode::resource_limit);
  EXPECT_EQ(*large.error().detail("byte"), "9");
}

TEST_F(Clones, TheOriginRefusesRowsThatBreakItsConstraints) {
  Graph edges = new_clone("edges");
  ASSERT_GOOD(edges.load(rows_of(item("xyzzy", 0) + link("a", "xyzzy"))));
  EXPECT_EQ(code_of(push_replaced(edges, "xyzzy", "plugh")), ErrorCode::constraint_violation);
  Graph keys = new_clone("keys");
  ASSERT_GOOD(keys.load(rows_of(item("xyzzy", 0))));
  EXPECT_EQ(code_of(push_replaced(keys, "xyzzy", "plugh")), ErrorCode::bad_request);
  Graph many = new_clone("many");
  std::string rows = item("xyzzy", 0) + link("a", "xyzzy");
  for (int i = 0; i < 5000; ++i) rows += item(std::to_string(i), i);
  ASSERT_GOOD(many.load(rows_of(rows)));
  EXPECT_EQ(code_of(push_replaced(many, "xyzzy", "plugh")), ErrorCode::constraint_violation);
  EXPECT_EQ(count_of(origin_, "xyzzy"), std::nullopt);
  EXPECT_EQ(findings_of(origin_.verify()), "");
}

/// Several threads send and write this table.
class LargeClones : public Clones {
 protected:
  void SetUp() override {
    ASSERT_GOOD(write_cypher(origin_,
                             "UNWIND range(10000, 21999) AS i CREATE (:Item {slug: toString(i), "
                             "count: i, note: '" +
                                 std::string(600, 'x') + "'})"));
  }
  static std::optional<std::int64_t> sum_of(const Graph& graph) {
    return count_in(
        graph.read()->query("query q() { match { $i: Item } return { sum($i.count) as total } }"));
  }
};

TEST_F(LargeClones, ADownloadOfEverythingReplacesTheRowsOfEachRange) {
  Graph replica = new_clone("replica", true);
  EXPECT_EQ(sum_of(replica), 12'000 * (10'000 + 21'999) / 2);
  ASSERT_GOOD(write_cypher(origin_, "MATCH (i:Item) WHERE i.count % 4 <> 1 SET i.count = 1"));
  ASSERT_GOOD(pull(replica, origin_at(origin_)));
  EXPECT_EQ(sum_of(replica), 9'000 + (3'000 * (10'001 + 21'997) / 2));
  ASSERT_GOOD(write_cypher(origin_, "MATCH (i:Item) WHERE i.count > 1 DELETE i"));
  CleanupOptions expiry;
  expiry.keep_commits = 1;
  ASSERT_GOOD(origin_.cleanup(expiry));
  ASSERT_GOOD(pull(replica, origin_at(origin_)));
  EXPECT_EQ(sum_of(replica), 9'000);
  EXPECT_EQ(findings_of(replica.verify()), "");
}

TEST_F(LargeClones, RangesWhoseIdsOverlapAreRefused) {
  const auto swap_at_first_border = [](std::string& stream) {
    clone_test::Frames frames = clone_test::frames_of(stream);
    std::size_t at = 2;
    for (std::size_t bytes = 0; bytes < (std::size_t{2} << 20U); ++at)
      bytes += frames.at(at).second.size();
    std::swap(frames.at(at - 1), frames.at(at));
    stream = clone_test::stream_of(frames);
  };
  const auto cloned =
      clone_graph(tampered(origin_, {}, swap_at_first_border), folder_.path("clone"), {});
  EXPECT_EQ(code_of(cloned), ErrorCode::bad_request);
}

TEST_F(Clones, ThreadsThatWriteAndTransferCountEachCommitOnce) {
  constexpr int kRounds = 10;
  std::vector<Graph> clones{new_clone("one"), new_clone("two")};
  Graph replica = new_clone("replica", true);
  const Origin origin = origin_at(origin_);
  std::vector<std::jthread> threads;
  const auto repeat = [&](auto step) {
    threads.emplace_back([step] {
      for (int i = 0; i < kRounds; ++i) step();
    });
  };
  for (Graph& clone : clones) {
    repeat([&] { add_one(clone); });
    repeat([&] { EXPECT_GOOD(pull(clone, origin)); });
    repeat([&] { EXPECT_GOOD(push(clone, origin)); });
  }
  repeat([&] { add_one(origin_); });
  repeat([&] { EXPECT_GOOD(pull(replica, origin)); });
  threads.clear();
  for (Graph& clone : clones) ASSERT_GOOD(push(clone, origin));
  clones.push_back(replica);
  for (Graph& clone : clones) {
    ASSERT_GOOD(pull(clone, origin));
    EXPECT_EQ(count_of(clone, "a"), 3 * kRounds);
  }
}

}  // namespace
}  // namespace braid::graph_test
