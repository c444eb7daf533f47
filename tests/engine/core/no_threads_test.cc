// SPDX-License-Identifier: Apache-2.0
// A system that starts no more threads: what needs one says so, and the process goes on.
#include <pthread.h>

#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

/// Until the end of the scope, each new thread asks for more memory than there are addresses.
class NoThreads {
 public:
  NoThreads() {
    EXPECT_EQ(pthread_getattr_default_np(&before_), 0);
    pthread_attr_t greedy;
    EXPECT_EQ(pthread_getattr_default_np(&greedy), 0);
    EXPECT_EQ(pthread_attr_setstacksize(&greedy, std::size_t{1} << 48), 0);
    EXPECT_EQ(pthread_setattr_default_np(&greedy), 0);
    pthread_attr_destroy(&greedy);
  }
  ~NoThreads() {
    EXPECT_EQ(pthread_setattr_default_np(&before_), 0);
    pthread_attr_destroy(&before_);
  }
  NoThreads(const NoThreads&) = delete;
  NoThreads& operator=(const NoThreads&) = delete;

 private:
  pthread_attr_t before_{};
};

class WithoutThreads : public testing::Test {
 protected:
  void SetUp() override {
    auto made = Graph::init(path_, kSchema);
    ASSERT_GOOD(made);
    ASSERT_GOOD(made->load(rows_of(item("a", 1)), keyed("a")));
    ASSERT_GOOD(made->close());
  }
  ScratchDirectory scratch_;
  const std::string path_ = scratch_.path("g");
};

TEST_F(WithoutThreads, OpeningIsRefusedAndWorksLater) {
  {
    const NoThreads limit;
    const auto opened = Graph::open(path_);
    EXPECT_EQ(code_of(opened), ErrorCode::resource_limit) << text_of(opened);
    const auto made = Graph::init(scratch_.path("new"), kSchema);
    EXPECT_EQ(code_of(made), ErrorCode::resource_limit) << text_of(made);
  }
  auto graph = Graph::open(path_);
  ASSERT_GOOD(graph);
  EXPECT_EQ(count_of(*graph, "a"), 1);
  EXPECT_EQ(findings_of(graph->verify()), "");
  EXPECT_GOOD(graph->close());
}

TEST_F(WithoutThreads, WhoIsThereDoesTheWorkOfALoad) {
  auto graph = Graph::open(path_);
  ASSERT_GOOD(graph);
  std::string rows;
  for (int i = 0; i < 20'000; ++i) rows += item(fmt::format("b{}", i), i);
  {
    const NoThreads limit;
    LoadOptions options = keyed("b");
    options.threads = 4;
    EXPECT_GOOD(graph->load(rows_of(rows), options));
  }
  EXPECT_EQ(count_of(*graph, "b19999"), 19'999);
}

}  // namespace
}  // namespace braid::graph_test
