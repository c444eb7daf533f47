// SPDX-License-Identifier: Apache-2.0
// A graph is closed while calls are under way or snapshots alive: what these hear, and who opens it
// next.
#include <functional>
#include <set>

#include "base/env/real.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

/// Whoever looks at it lets the test do something first. Threads: those of the function.
class WatchedClock final : public env::Clock {
 public:
  std::int64_t now_ms() const override {
    if (on_wall_look) on_wall_look();
    return time.now_ms();
  }
  std::int64_t steady_ns() const override {
    if (on_steady_look) on_steady_look();
    return time.steady_ns();
  }

  env::ManualClock time{env::real_env().clock.now_ms()};
  std::function<void()> on_wall_look;
  std::function<void()> on_steady_look;
};

/// A graph on the real disk, of which a snapshot is held; and who wants to open it. Each look of
/// theirs at the clock takes 100 ms.
class NextOpener : public testing::Test {
 protected:
  Result<std::shared_ptr<engine::GraphCore>> open(std::uint32_t wait_ms,
                                                  const std::function<void()>& at_900_ms) {
    clock_.on_steady_look = [this, at_900_ms] {
      clock_.time.advance_ms(100);
      if (waited_ms() == 900) at_900_ms();
    };
    engine::CoreOptions options;
    options.open.lock_wait_ms = wait_ms;
    return engine::GraphCore::open(machine_, scratch_.path("g"), options);
  }
  std::int64_t waited_ms() const { return clock_.time.steady_ns() / 1'000'000; }

  const ScratchDirectory scratch_;
  Graph graph_ = *Graph::init(scratch_.path("g"), kSchema);
  std::optional<Snapshot> snapshot_ = *graph_.read();
  WatchedClock clock_;
  env::Env machine_{env::real_env().files, clock_, env::real_env().random, env::real_env().workers};
};

TEST_F(NextOpener, WaitsForASnapshotThatOutlivesClose) {
  ASSERT_GOOD(graph_.close());
  EXPECT_GOOD(open(600'000, [&] { snapshot_.reset(); }));
}

TEST_F(NextOpener, WaitsNoLongerForGraphAndSnapshotTogetherThanWasAsked) {
  const auto refused = open(1'000, [&] { EXPECT_GOOD(graph_.close()); });

  ASSERT_EQ(code_of(refused), ErrorCode::locked);
  EXPECT_EQ(*refused.error().detail("holder"), "a snapshot or a call that outlives close()");
  EXPECT_LE(waited_ms(), 1'500);
}

using Change = std::function<Status(engine::GraphCore&)>;

template <class T>
Status status_of(const Result<T>& result) {
  return result ? Status(Unit{}) : Status(result.error());
}

/// What its retries hear if the graph is closed at their first look at the clock, their second, …
std::set<std::string> answers_while_closing(const Change& change) {
  std::set<std::string> answers;
  for (int look = 1, looks = 1; looks >= look - 1; ++look) {
    SimMachine machine;
    WatchedClock clock;
    env::Env watched{machine.files, clock, machine.random, machine.workers};
    const auto core = *engine::GraphCore::init(watched, "/g", kSchema, {}, manual_options());
    EXPECT_GOOD(change(*core));
    looks = 0;
    clock.on_wall_look = [&] {
      if (++looks == look) EXPECT_GOOD(core->close());
    };
    const Status again = change(*core);
    clock.on_wall_look = nullptr;
    answers.emplace(again ? "receipt" : name_of(again.error().code()));
  }
  return answers;
}

// Any other refusal would say that the change has had no effect.
TEST(RetryWhileTheGraphIsClosed, GetsItsReceiptOrUnavailable) {
  const std::vector<Change> changes = {
      [](engine::GraphCore& core) -> Status {
        BRAID_ASSIGN(const Receipt first,
                     handle_of(core).load(rows_of(item("first", 1)), keyed("first")));
        MutateOptions options;
        options.key = "k";
        options.if_commit = first.commit;
        return status_of(handle_of(core).mutate(
            R"(query q() { insert Item { slug: "a", count: 1 } })", {}, options));
      },
      [](engine::GraphCore& core) {
        MutateOptions options;
        options.key = "k";
        options.if_version = Version{0};
        return status_of(handle_of(core).mutate(
            R"(query q() { insert Item { slug: "a", count: 1 } })", {}, options));
      },
      [](engine::GraphCore& core) {
        return status_of(handle_of(core).load(rows_of(item("a", 1)), keyed("k")));
      },
      [](engine::GraphCore& core) {
        BranchOptions options;
        options.key = "k";
        return status_of(handle_of(core).create_branch("b", options));
      }};
  for (const Change& change : changes) {
    EXPECT_EQ(answers_while_closing(change), (std::set<std::string>{"receipt", "unavailable"}));
  }
}

TEST(LargeLoad, WritesNoMoreFilesOnceTheGraphIsClosed) {
  std::string rows;
  for (int i = 0; i < 40; ++i) rows += item(std::to_string(i), i);
  for (const std::size_t piece_rows : {2U, 100U}) {
    SimMachine machine;
    engine::CoreOptions options = manual_options();
    options.load.piece_rows = piece_rows;
    const auto core = *engine::GraphCore::init(machine.env, "/g", kSchema, {}, options);
    int fragment_calls = 0;
    core->failpoints().arm(env::Failpoint::staging_after_arm, [&] {
      machine.files.set_hook([&](env::FileOperation, std::string_view path) {
        fragment_calls += path.find(".arrow") != std::string_view::npos;
      });
      return core->close();
    });

    EXPECT_EQ(code_of(handle_of(*core).load(rows_of(rows), {})), ErrorCode::unavailable);

    machine.files.set_hook(nullptr);
    EXPECT_EQ(fragment_calls, 0) << piece_rows;
  }
}

}  // namespace
}  // namespace braid::graph_test
