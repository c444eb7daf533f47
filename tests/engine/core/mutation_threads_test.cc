// SPDX-License-Identifier: Apache-2.0
// Many clients change one graph at once.
#include <atomic>
#include <thread>

#include "base/env/real.h"
#include "support/deadline.h"
#include "support/mutation_fixture.h"
#include "support/signal_fixture.h"

namespace braid::graph_test {
namespace {

constexpr int kClients = 50;
constexpr int kKeys = 20;

class ManyMutations : public testing::Test {
 protected:
  static env::Env machine() {
    return {env::posix_file_system(), env::system_clock(), env::system_random(),
            env::thread_workers()};
  }
  void SetUp() override {
    engine::CoreOptions options;
    // RocksDB is built without ThreadSanitizer, which would take its locks for races.
    options.memory_state = true;
    auto made = engine::GraphCore::init(env_, scratch_.path("g"), kSchema, {}, options);
    ASSERT_GOOD(made);
    core_ = *std::move(made);
  }
  /// `work(client)` from as many threads, at once.
  static void run_all(const std::function<void(int client)>& work) {
    std::vector<std::thread> threads;
    for (int client = 0; client < kClients; ++client) {
      threads.emplace_back([&work, client] { work(client); });
    }
    for (std::thread& thread : threads) thread.join();
  }
  /// Returns when every client has come here as often.
  void meet() {
    const int all = (arrivals_++ / kClients + 1) * kClients;
    spin_while([&] { return arrivals_ < all && !has_failed_; });
  }
  /// Upserts an item and counts how often that was built. No client commits before all have begun.
  Status put_counted(const std::string& slug, std::int64_t count, std::atomic<int>& builds) {
    const auto built = std::make_shared<std::atomic<int>>(0);
    const Steps steps = [=, this](table::MutationBuilder& builder, const table::Image& image) {
      if (built->fetch_add(1) == 0) meet();
      return builder.insert(item_row(image, slug, count));
    };
    const auto receipt =
        core_->write(request_of(*core_, slug, steps, write::WhenTouched::kPreparedAgain), {});
    if (!receipt) has_failed_ = true;
    int most = builds.load();
    while (most < *built && !builds.compare_exchange_weak(most, *built)) continue;
    return receipt ? Status(Unit{}) : Status(receipt.error());
  }

  std::atomic<int> arrivals_{0};
  std::atomic<bool> has_failed_{false};
  ScratchDirectory scratch_;
  env::Env env_ = machine();
  std::shared_ptr<engine::GraphCore> core_;
};

// 8, 35: five writers upserted twenty new keys, and left 30 rows, or 85, without an error.
TEST_F(ManyMutations, OfTheSameNewKeysLeaveOneRowEach) {
  std::atomic<int> builds{0};
  std::atomic<int> errors{0};
  run_all([&](int client) {
    for (int key = 0; key < kKeys; ++key) {
      errors += put_counted(fmt::format("k{:02}", key), client, builds) ? 0 : 1;
    }
  });

  EXPECT_EQ(errors, 0);
  EXPECT_GE(builds, 2);
  EXPECT_LE(builds,
            6);  // twice beside the others, each time also in the sequencer; behind a barrier
  const std::string rows = export_of(*core_);
  EXPECT_EQ(std::count(rows.begin(), rows.end(), '\n'), kKeys);
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(ManyMutations, OfTheirOwnNewKeysAreBuiltOnce) {
  std::atomic<int> builds{0};
  run_all([&](int client) {
    for (int key = 0; key < kKeys; ++key) {
      EXPECT_GOOD(put_counted(fmt::format("c{}-{}", client, key), client, builds));
    }
  });

  EXPECT_EQ(builds, 1);
  const std::string rows = export_of(*core_);
  EXPECT_EQ(std::count(rows.begin(), rows.end(), '\n'), kClients * kKeys);
}

TEST_F(ManyMutations, OfTheirOwnRowsNeverConflict) {
  std::string text;
  for (int client = 0; client < kClients; ++client) {
    const std::string slug = fmt::format("c{}", client);
    text += item(slug, 0) + link(slug, slug);
  }
  ASSERT_GOOD(handle_of(*core_).load(rows_of(text), {}));
  std::atomic<int> errors{0};
  run_all([&](int client) {
    const std::string slug = fmt::format("c{}", client);
    for (int i = 1; i <= 10; ++i) errors += set_count(*core_, slug, i) ? 0 : 1;
    // A node that goes with its edge, while others come and go beside it.
    errors += remove_item(*core_, slug) ? 0 : 1;
  });

  EXPECT_EQ(errors, 0);
  EXPECT_EQ(export_of(*core_), "");
  EXPECT_EQ(handle_of(*core_).log("main", 0)->size(), 1U + kClients * 11U);
}

// M4
TEST_F(ManyMutations, NeverMoveASnapshot) {
  ASSERT_GOOD(put_item(*core_, "a", 0));
  const auto snapshot = core_->snapshot("main");
  ASSERT_GOOD(snapshot);
  const std::string before = export_of(**snapshot);
  std::atomic<int> moved{0};
  run_all([&](int client) {
    for (int i = 0; i < 5; ++i) {
      EXPECT_GOOD(put_item(*core_, client % 2 == 0 ? "a" : fmt::format("b{}", client), i));
      moved += export_of(**snapshot) == before ? 0 : 1;
    }
  });

  EXPECT_EQ(moved, 0);
  EXPECT_NE(export_of(*core_), before);
}

TEST_F(ManyMutations, OnABranchThatAFailingLoadHasJustMadeAreKept) {
  const write::Gateway gateway = *core_->enter(write::Method::load, {});
  env::HeldAt created(core_->failpoints(), env::Failpoint::commit_after_publish);
  LoadOptions how;
  how.branch = "new";
  how.from = "main";
  std::thread failing([&] {
    EXPECT_EQ(code_of(handle_of(*core_).load(rows_of(link("no", "where")), how)),
              ErrorCode::constraint_violation);
  });
  created.wait();
  std::thread others([&] {
    run_all([&](int client) {
      ASSERT_GOOD(handle_of(*core_).load(rows_of(item(std::to_string(client), 1)), how));
    });
  });
  // So many that the failing load, which leads, commits them before it looks at its branch.
  spin_while([&] { return gateway->waiting() < std::size_t{kClients}; });
  created.let_go_on();
  failing.join();
  others.join();

  const auto history = handle_of(*core_).log("new", 0);
  ASSERT_GOOD(history);
  EXPECT_EQ(history->front().version, Version{kClients});
}

}  // namespace
}  // namespace braid::graph_test
