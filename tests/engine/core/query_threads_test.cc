// SPDX-License-Identifier: Apache-2.0
// Many clients ask one graph at once, while it changes, and until it is closed.
#include <array>
#include <atomic>
#include <numeric>
#include <thread>

#include "base/env/real.h"
#include "engine/statements/query_run.h"
#include "support/deadline.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr int kItems = 600;
constexpr int kClients = 4;
constexpr int kQueriesMax = 40'000;  // long before, what they share is there
constexpr int kQueriesOfASnapshot = 2'000;

std::string slug_of(int number) { return fmt::format("i{}", number % kItems); }

class ManyQueries : public testing::Test {
 protected:
  /// A ring, in which each item also leads to the seventh after it.
  void SetUp() override {
    engine::CoreOptions options;
    // RocksDB is built without ThreadSanitizer, which would take its locks for races.
    options.memory_state = true;
    auto made = engine::GraphCore::init(env::real_env(), scratch_.path("g"), kSchema, {}, options);
    ASSERT_GOOD(made);
    core_ = *std::move(made);
    std::string text;
    for (int i = 0; i < kItems; ++i) text += item(slug_of(i), i);
    for (int i = 0; i < kItems; ++i) {
      text += link(slug_of(i), slug_of(i + 1)) + link(slug_of(i), slug_of(i + 7));
    }
    ASSERT_GOOD(handle_of(*core_).load(rows_of(text), {}));
  }
  using Snapshot = std::shared_ptr<const engine::SnapshotCore>;
  static Result<QueryResult> neighbors_of(int number, const Result<Snapshot>& snapshot) {
    if (!snapshot) return snapshot.error();
    return engine::query_snapshot(
        **snapshot,
        "query q($slug: String) { match { $a: Item { slug: $slug } $a link $b } "
        "return { $b.count } order { $b.count } }",
        Parameters{{"slug", slug_of(number)}}, QueryOptions{});
  }
  static bool are_neighbors_of(int number, const QueryResult& answer) {
    const std::int64_t next = (number + 1) % kItems;
    const std::int64_t far = (number + 7) % kItems;
    const std::vector<std::vector<Value>> expected = {{std::min(next, far)}, {std::max(next, far)}};
    return answer.rows == expected;
  }
  /// Asks from all clients until `is_over`; what went wrong.
  std::string ask(const std::function<bool(const Result<QueryResult>&)>& is_over) {
    std::array<std::string, kClients> wrong;
    std::vector<std::thread> threads;
    for (int client = 0; client < kClients; ++client) {
      threads.emplace_back([&, client] {
        Result<Snapshot> snapshot = core_->snapshot("main");
        for (int i = 1; i <= kQueriesMax; ++i) {
          if (i % kQueriesOfASnapshot == 0) snapshot = core_->snapshot("main");
          const int number = (client * 31 + i * 7) % kItems;
          const Result<QueryResult> answer = neighbors_of(number, snapshot);
          if (is_over(answer)) return;
          if (answer && are_neighbors_of(number, *answer)) continue;
          wrong[static_cast<std::size_t>(client)] =
              slug_of(number) + ": " + (answer ? "other rows" : text_of(answer));
          return;
        }
        wrong[static_cast<std::size_t>(client)] = "it is never over";
      });
    }
    for (std::thread& thread : threads) thread.join();
    return std::accumulate(wrong.begin(), wrong.end(), std::string());
  }

  ScratchDirectory scratch_;
  std::shared_ptr<engine::GraphCore> core_;
};

TEST_F(ManyQueries, ShareWhatIsMadeBesideThemWhileTheGraphChanges) {
  std::atomic<bool> is_done{false};
  std::thread writer([&] {
    for (int i = 0; !is_done; ++i) {
      const std::string slug = fmt::format("new{}", i);
      EXPECT_GOOD(handle_of(*core_).load(rows_of(item(slug, i) + link(slug, slug_of(i))), {}));
    }
  });
  // The rows of both types, and the topology.
  const std::string wrong =
      ask([&](const Result<QueryResult>& answer) { return answer && core_->views().made() >= 3; });
  is_done = true;
  writer.join();

  EXPECT_EQ(wrong, "");
}

TEST_F(ManyQueries, AreAnsweredOrRefusedWhenTheGraphIsClosed) {
  std::thread closer([&] {
    spin_while([&] { return core_->views().made() == 0; });
    EXPECT_GOOD(core_->close());
  });
  const std::string wrong = ask([](const Result<QueryResult>& answer) {
    return !answer && answer.error().code() == ErrorCode::unavailable;
  });
  closer.join();

  EXPECT_EQ(wrong, "");
}

}  // namespace
}  // namespace braid::graph_test
