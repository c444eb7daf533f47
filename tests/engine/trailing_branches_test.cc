// SPDX-License-Identifier: Apache-2.0
// While more groups wait, the state is spared the records of branches that move. A flush, a reader
// or a checkpoint may meet it after any turn: each of those states is as good as another (C18).
#include "commit/trailing_branches.h"

#include "engine/graph_core.h"
#include "env/real.h"
#include "recovery/recovery.h"
#include "state/keys.h"
#include "state/memory_state.h"
#include "support/graph_fixture.h"
#include "verify/verify.h"

namespace braid::engine {
namespace {

using graph_test::findings_of;
using graph_test::rows_of;
using StatePointer = std::shared_ptr<state::MemoryState>;

class TrailingBranches : public testing::Test {
 protected:
  static constexpr int kBranches = 8;

  void SetUp() override {
    for (int i = 0; i < kBranches; ++i) ASSERT_GOOD(core_->create_branch(name_of(i), {}));
    ASSERT_GOOD(core_->drain_state());
    note_root();
  }
  static std::string name_of(int number) { return fmt::format("b{}", number % kBranches); }
  /// On each branch in turn; some raise its fence, and some do nothing else.
  void commit(int count, std::size_t note_bytes = 0) {
    for (; count > 0; --count, ++next_) {
      LoadOptions options;
      options.branch = name_of(next_);
      options.fence = Fence{1, static_cast<std::uint64_t>(next_ / 20)};
      const std::string row =
          fmt::format(R"({{"type":"Item","data":{{"slug":"i{0}","count":{0},"note":"{1}"}}}})",
                      next_, std::string(note_bytes, '.'));
      ASSERT_GOOD(core_->load(rows_of(next_ % 7 == 0 ? "" : row), options));
      note_root();
    }
  }
  void note_root() { roots_[(*core_->root())->position] = *core_->root(); }
  /// `change` is written over it.
  StatePointer copy_of(const state::State& state, std::vector<state::StateWrite> change = {}) {
    std::vector<state::StateWrite> writes;
    EXPECT_GOOD(state.scan("", "", [&](std::string_view key, std::string_view value) {
      if (!state::is_meta_key(key)) writes.push_back({std::string(key), std::string(value)});
      return true;
    }));
    writes.insert(writes.end(), change.begin(), change.end());
    auto copy = std::make_shared<state::MemoryState>(core_->graph());
    EXPECT_GOOD(copy->apply(writes, state.applied()));
    return copy;
  }
  /// Applies what waits; the state before each turn, and after the last.
  std::vector<StatePointer> states_between_turns() {
    std::vector<StatePointer> states;
    const auto state = (*core_->root())->state;
    core_->failpoints().arm(env::Failpoint::state_before_apply, [&]() -> Status {
      states.push_back(copy_of(*state));
      return Unit{};
    });
    EXPECT_GOOD(core_->drain_state());
    core_->failpoints().disarm(env::Failpoint::state_before_apply);
    states.push_back(copy_of(*state));
    return states;
  }
  /// How many records its branches are behind.
  static std::uint64_t trail_of(const state::State& state) {
    const Position at = state.applied().position;
    return at.value - commit::trailing_since(state)->value_or(at).value;
  }
  std::uint64_t longest_trail() {
    std::uint64_t longest = 0;
    for (const auto& state : states_between_turns()) longest = std::max(longest, trail_of(*state));
    return longest;
  }
  StatePointer one_that_trails() {
    commit(100);
    const StatePointer state = states_between_turns().at(2);
    EXPECT_GT(trail_of(*state), 0U);
    return state;
  }
  std::string findings_in(const state::State& state) {
    const auto root = *core_->root();
    return findings_of(
        verify::verify_graph({core_->log(), *root, core_->fragments()}, *read_state_image(state)));
  }

  graph_test::SimMachine machine_;
  const std::shared_ptr<GraphCore> core_ =
      *GraphCore::in_memory(machine_.env, graph_test::kSchema, graph_test::manual_options());
  int next_ = 0;
  /// As they were published.
  std::map<Position, std::shared_ptr<const manifest::Root>> roots_;
};

TEST_F(TrailingBranches, EachStateBetweenTwoTurnsVerifiesAndOpensAsTheGraphIs) {  // C18
  commit(100);
  ASSERT_GOOD(core_->create_branch("new", {}));
  note_root();
  commit(100);
  ASSERT_GOOD(core_->delete_branch("new", {}));
  note_root();
  commit(70);
  const auto present = *core_->root();

  int trailing_count = 0;
  for (const StatePointer& state : states_between_turns()) {
    SCOPED_TRACE(state->applied().position.value);
    trailing_count += trail_of(*state) > 0 ? 1 : 0;
    EXPECT_EQ(findings_in(*state), "");
    EXPECT_TRUE(*recovery::is_believable(*state, core_->log()));
    const Position at = state->applied().position;
    const auto then = recovery::recover_root(core_->log(), state, recovery::ReplayInto::overlay,
                                             core_->fragments(), {.up_to = at});
    ASSERT_GOOD(then);
    EXPECT_EQ((*then)->branches, roots_.at(at)->branches);
    for (const recovery::ReplayInto into :
         {recovery::ReplayInto::overlay, recovery::ReplayInto::state}) {
      const auto root = recovery::recover_root(core_->log(), state, into, core_->fragments());
      ASSERT_GOOD(root);
      EXPECT_EQ((*root)->branches, present->branches);
      EXPECT_EQ((*root)->counters, present->counters);
    }
    EXPECT_EQ(trail_of(*state), 0U);
    EXPECT_EQ(findings_in(*state), "");
  }
  EXPECT_GE(trailing_count, 6);
}

TEST_F(TrailingBranches, TheyTrailBy1024RecordsAtMost) {
  commit(1'500);
  const std::uint64_t longest = longest_trail();
  EXPECT_GT(longest, 900U);
  EXPECT_LE(longest, 1'024U);
}

TEST_F(TrailingBranches, AndByFewerThatAreLarge) {
  commit(400, 20'000);
  EXPECT_LE(longest_trail(), 122U);  // 2 MiB of those that have a row
}

TEST_F(TrailingBranches, AMarkThatIsLostOrWrongIsFoundByVerify) {  // C18
  const StatePointer state = one_that_trails();
  const Position since = **commit::trailing_since(*state);

  for (const auto mark : {std::optional<Position>(), std::optional(Position{since.value + 2})}) {
    EXPECT_NE(findings_in(*copy_of(*state, {commit::trailing_mark(mark)})), "");
  }
}

TEST_F(TrailingBranches, AMarkThatCannotBeIsNotBelieved) {
  const StatePointer state = one_that_trails();

  for (const std::string& value : {std::string("x"), state::position_value({0}),
                                   state::position_value(state->applied().position)}) {
    const StatePointer damaged = copy_of(*state, {{state::trailing_branches_key(), value}});
    EXPECT_FALSE(*recovery::is_believable(*damaged, core_->log()));
  }
}

// No replay would bring its branches up to date, and the writer's applier knows nothing of them.
TEST_F(TrailingBranches, OneThatTrailsAtTheEndOfTheLogIsMadeAgain) {
  commit(10);
  const StatePointer last = states_between_turns().back();
  const auto kept_position = [&](const StatePointer& like) {
    auto found = std::make_unique<state::MemoryState>(core_->graph());
    std::vector<state::StateWrite> writes;
    EXPECT_GOOD(like->scan("b", "b", [&](std::string_view key, std::string_view value) {
      writes.push_back({std::string(key), std::string(value)});
      return true;
    }));
    EXPECT_GOOD(found->apply(writes, like->applied()));
    const graph_test::ScratchDirectory scratch;
    return (*recovery::keep_or_replace(std::move(found), env::real_env(), scratch.path("s"),
                                       core_->log()))
        ->applied()
        .position;
  };

  EXPECT_EQ(kept_position(last), last->applied().position);
  EXPECT_EQ(kept_position(copy_of(*last, {commit::trailing_mark(Position{10})})), Position{});
}

}  // namespace
}  // namespace braid::engine
