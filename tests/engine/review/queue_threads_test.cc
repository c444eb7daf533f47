// SPDX-License-Identifier: Apache-2.0
// Several threads submit requests to one merge queue, and advance it.
#include <atomic>
#include <string>
#include <thread>
#include <vector>

#include "engine/review/requests_fixture.h"

namespace braid::graph_test {
namespace {

using QueuedRequests = Requests;

TEST_F(QueuedRequests, ThreadsSubmitAndCloseThenEachRequestEndsOnce) {
  constexpr int kThreads = 4;
  constexpr int kRequests = 10;
  ASSERT_GOOD(review::protect(graph_, {.conditions = {{review::kAdditions, {}}}}));
  std::atomic<bool> is_done = false;
  std::thread timer([&] {
    while (!is_done) EXPECT_GOOD(review::advance_queue(graph_));
  });
  std::vector<std::thread> agents;
  agents.reserve(kThreads);
  for (int thread = 0; thread < kThreads; ++thread) {
    agents.emplace_back([this, thread] {
      for (int i = 0; i < kRequests; ++i) {
        const std::string name = std::to_string(thread) + "-" + std::to_string(i);
        EXPECT_GOOD(review::make_home_branch(graph_, "home/" + name, "agent"));
        EXPECT_GOOD(put("home/" + name, name, 0));
        EXPECT_EQ(review::get(graph_, open("home/" + name))->allowed_by, review::kAdditions);
        const std::uint64_t correction = propose("fix/" + name, "a", 2);
        EXPECT_EQ(review::get(graph_, correction)->queue, review::QueueState::kReferred);
        EXPECT_GOOD(review::close(graph_, correction));
        EXPECT_EQ(count_of(graph_, name), 0);
      }
    });
  }
  for (std::thread& agent : agents) agent.join();
  is_done = true;
  timer.join();
  EXPECT_EQ(count_of(graph_, "a"), 1);
  EXPECT_EQ(review::list(graph_, {.state = review::State::kMerged})->size(),
            (kThreads * kRequests) + 1);
}

}  // namespace
}  // namespace braid::graph_test
