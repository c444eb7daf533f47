// SPDX-License-Identifier: Apache-2.0
// A wall clock that is far from the graph's time: changes are refused, because a graph's time never
// goes back and one change under a wrong clock would date all later ones.
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr std::int64_t kHourMs = 3'600'000;
constexpr std::int64_t kDayMs = 24 * kHourMs;
constexpr std::int64_t kYearMs = 365 * kDayMs;

class ClockTest : public testing::Test {
 protected:
  void SetUp() override {
    auto made = engine::GraphCore::init(machine_.env, "/graph", kSchema, {}, small_options());
    ASSERT_GOOD(made);
    core_ = *std::move(made);
    ASSERT_GOOD(handle_of(*core_).load(rows_of(item("first", 1)), {}));
  }
  /// Each kind of change; the codes of those that are refused.
  std::map<std::string, ErrorCode> refused() {
    std::map<std::string, ErrorCode> out;
    const auto note = [&out](const char* name, const auto& result) {
      if (!result) out.emplace(name, result.error().code());
    };
    const std::string name = fmt::format("n{}", ++changes_);
    note("load", handle_of(*core_).load(rows_of(item(name, 2)), {}));
    const std::string insert = fmt::format("insert Item {{ slug: \"m{}\", count: 1 }}", name);
    const MutateOptions options;
    note("mutate", handle_of(*core_).mutate("query q() { " + insert + " }", {}, options));
    note("create branch", handle_of(*core_).create_branch(name, {}));
    note("optimize", handle_of(*core_).optimize({}));
    CleanupOptions all;
    all.older_than_ms = 0;
    note("cleanup", handle_of(*core_).cleanup(all));
    return out;
  }
  std::int64_t last_ms() { return handle_of(*core_).log("main", 1)->front().committed_ms; }

  SimMachine machine_;
  const std::int64_t start_ms_ = machine_.clock.now_ms();
  std::shared_ptr<engine::GraphCore> core_;
  int changes_ = 0;
};

TEST_F(ClockTest, FarFromTheGraphsTimeThenEveryChangeIsRefusedAndLeavesNoTrace) {
  const Position before = core_->log().tail().last;
  for (const std::int64_t away_ms : {-25 * kHourMs, -20 * kYearMs, -start_ms_, -start_ms_ - kDayMs,
                                     kYearMs + 2 * kDayMs, 100 * kYearMs}) {
    machine_.clock.set_ms(start_ms_ + away_ms);
    const auto refusals = refused();
    EXPECT_EQ(refusals.size(), 5U) << away_ms;
    for (const auto& [name, code] : refusals) EXPECT_EQ(code, ErrorCode::unavailable) << name;
    EXPECT_EQ(count_of(*core_, "first"), 1);
  }
  EXPECT_EQ(core_->log().tail().last, before);

  machine_.clock.set_ms(start_ms_ + kHourMs);
  EXPECT_TRUE(refused().empty());
  EXPECT_EQ(last_ms(), start_ms_ + kHourMs);
}

TEST_F(ClockTest, NearTheGraphsTimeThenItNeverGoesBack) {
  machine_.clock.set_ms(start_ms_ + kYearMs);
  EXPECT_TRUE(refused().empty());
  EXPECT_EQ(last_ms(), start_ms_ + kYearMs);
  machine_.clock.set_ms(start_ms_ + kYearMs - 23 * kHourMs);
  EXPECT_TRUE(refused().empty());
  EXPECT_EQ(last_ms(), start_ms_ + kYearMs);
}

TEST_F(ClockTest, ThatJumpsWhileALoadReadsThenTheLoadIsRefused) {
  std::vector<LoadSource> sources = rows_of(item("second", 2));
  sources[0].read = [this, read = sources[0].read](char* out, std::size_t size) {
    machine_.clock.set_ms(start_ms_ + 100 * kYearMs);
    return read(out, size);
  };
  EXPECT_EQ(code_of(handle_of(*core_).load(std::move(sources), {})), ErrorCode::unavailable);
  machine_.clock.set_ms(start_ms_);
  EXPECT_TRUE(refused().empty());
  EXPECT_EQ(last_ms(), start_ms_);
}

TEST_F(ClockTest, ThatIsAcceptedThenItDatesTheChanges) {
  ASSERT_GOOD(core_->close());
  engine::CoreOptions options = small_options();
  options.log.accept_clock = true;
  core_ = *engine::GraphCore::open(machine_.env, "/graph", options);
  machine_.clock.set_ms(start_ms_ + 10 * kYearMs);
  EXPECT_TRUE(refused().empty());
  EXPECT_EQ(last_ms(), start_ms_ + 10 * kYearMs);
  machine_.clock.set_ms(start_ms_);
  EXPECT_TRUE(refused().empty());
  EXPECT_EQ(last_ms(), start_ms_ + 10 * kYearMs);
}

}  // namespace
}  // namespace braid::graph_test
