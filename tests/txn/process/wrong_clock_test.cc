// SPDX-License-Identifier: Apache-2.0
// Commands on a machine whose clock says anything: done, or refused by type; never aborted, and
// never dating what comes after them.
#include <gmock/gmock.h>

#include "process_support.h"

namespace braid::graph_test {
namespace {

using testing::HasSubstr;

class WrongClock : public testing::Test {
 protected:
  void SetUp() override {
    std::ofstream(scratch_.path("s.pg")) << kSchema;
    std::ofstream(scratch_.path("rows")) << item("b", 2);
    auto graph = Graph::init(path(), kSchema);
    ASSERT_GOOD(graph);
    ASSERT_GOOD(graph->load(rows_of(item("a", 1)), keyed("k1")));
    ASSERT_GOOD(graph->close());
  }
  std::string path() const { return scratch_.path("g"); }
  Ran at(std::int64_t time_s, const Words& words) const {
    Words all = {"env", "LD_PRELOAD=" + from_environment("BRAID_CLOCK_SHIFT"),
                 fmt::format("BRAID_TEST_TIME={}", time_s), binary()};
    all.insert(all.end(), words.begin(), words.end());
    return run(all, scratch_.path());
  }

  ScratchDirectory scratch_;
};

constexpr std::int64_t kYearS = 365 * 86'400;

TEST_F(WrongClock, AnyTimeThenDoneOrRefusedByType) {
  for (const std::int64_t time_s :
       {-200 * kYearS, std::int64_t{-1}, std::int64_t{0}, std::int64_t{1'000'000'000},
        std::int64_t{1} << 32, 200 * kYearS, 400 * kYearS, 9'000 * kYearS}) {
    SCOPED_TRACE(time_s);
    const Ran loaded = at(time_s, {"load", path(), "--data", scratch_.path("rows"), "--json"});
    EXPECT_EQ(loaded.status, 5) << loaded.err;
    EXPECT_THAT(loaded.err, HasSubstr("--accept-clock"));
    EXPECT_EQ(at(time_s, {"query", path(), "-e", "match { $i: Item } return { $i.slug }",
                          "--format", "csv"})
                  .out,
              "i.slug\r\na\r\n");
    EXPECT_EQ(at(time_s, {"verify", path()}).status, 0);

    // A graph of its own time, whose state is made there, too.
    const std::string young = scratch_.path(fmt::format("g{}", time_s));
    EXPECT_EQ(at(time_s, {"init", young, "--schema", scratch_.path("s.pg")}).status, 0);
    const Ran first = at(time_s, {"load", young, "--data", scratch_.path("rows")});
    EXPECT_EQ(first.status, 0) << first.err;
    EXPECT_EQ(at(time_s, {"optimize", young}).status, 0);
    EXPECT_EQ(at(time_s, {"verify", young}).status, 0);
    EXPECT_EQ(at(time_s, {"log", young}).status, 0);
  }
  auto graph = Graph::open(path());
  ASSERT_GOOD(graph);
  ASSERT_GOOD(graph->load(rows_of(item("b", 2))));
  const auto commits = *graph->log();
  ASSERT_EQ(commits.size(), 2U);
  EXPECT_LT(commits[0].committed_ms - commits[1].committed_ms, 3'600'000);
}

}  // namespace
}  // namespace braid::graph_test
