// SPDX-License-Identifier: Apache-2.0
#include "txn/recovery/recovery.h"

#include "base/env/real.h"
#include "engine/core/graph_core.h"
#include "storage/log/memory_log.h"
#include "storage/state/keys.h"
#include "storage/state/memory_state.h"
#include "storage/state/rocks_state.h"
#include "support/graph_fixture.h"
#include "txn/maintenance/verify/verify.h"

namespace braid::engine {
namespace {

using graph_test::code_of;
using graph_test::count_of;
using graph_test::item;
using graph_test::keyed;
using graph_test::kSchema;
using graph_test::rows_of;
using graph_test::text_of;

class RecoveryTest : public testing::Test {
 protected:
  void SetUp() override {
    auto made = GraphCore::in_memory(env_, kSchema, {});
    ASSERT_GOOD(made);
    core_ = *std::move(made);
    for (int i = 0; i < 5; ++i) {
      ASSERT_GOOD(handle_of(*core_).load(rows_of(item(fmt::format("n{}", i), i)),
                                         keyed(std::to_string(i))));
    }
  }
  const log::CommitLog& log() const { return core_->log(); }
  std::string directory() const { return scratch_.path("state"); }
  /// A state on disk that claims to reflect the log up to here.
  void claim(const GraphId& graph, const state::Applied& applied) {
    auto state = state::RocksState::create(env_, directory(), graph);
    ASSERT_GOOD(state);
    if (applied.position == Position{}) return;
    ASSERT_GOOD((*state)->apply({{std::string("i\1x"), "planted"}}, applied));
    ASSERT_GOOD((*state)->flush());
    ASSERT_GOOD((*state)->close());
  }
  Result<std::unique_ptr<state::State>> open_state() {
    BRAID_ASSIGN(auto found, recovery::find_state(env_, directory(), log().graph()));
    return recovery::keep_or_replace(std::move(found.state), env_, directory(), log());
  }
  /// What is opened there knows nothing of what was planted.
  void expect_made_again() {
    const auto reading = recovery::open_state_read_only(env_, directory(), log()).state;
    EXPECT_EQ(reading->applied().position, Position{});
    const auto state = open_state();
    ASSERT_GOOD(state);
    EXPECT_EQ((*state)->applied().position, Position{});
    EXPECT_EQ(*(*state)->get("i\1x"), std::nullopt);
  }

  env::Env& env_ = env::real_env();
  graph_test::ScratchDirectory scratch_;
  std::shared_ptr<GraphCore> core_;
};

TEST_F(RecoveryTest, NoStateThenAFreshOne) {  // R1
  const auto state = open_state();
  ASSERT_GOOD(state);
  EXPECT_EQ((*state)->applied().position, Position{});
}

TEST(StateOfAGraph, AnyReadOfTheLogFailsThenItIsNotBlamed) {
  graph_test::SimMachine machine;
  const auto core = *GraphCore::init(machine.env, "/g", kSchema, {}, graph_test::manual_options());
  ASSERT_GOOD(handle_of(*core).load(rows_of(item("a", 1)), keyed("a")));
  ASSERT_GOOD(core->drain_state());
  const std::shared_ptr<const state::State> state = (*core->root())->state;
  ASSERT_TRUE(*recovery::is_believable(*state, core->log()));
  machine.files.reset_counters();
  ASSERT_TRUE(*recovery::is_believable(*state, core->log()));
  const std::uint64_t reads = machine.files.counters().of(env::FileOperation::read);
  ASSERT_GE(reads, 2U);  // its last record, and the catalog

  for (std::uint64_t good = 0; good < reads; ++good) {
    machine.files.fail({.operation = env::FileOperation::read, .after_calls = good});
    EXPECT_EQ(code_of(recovery::is_believable(*state, core->log())), ErrorCode::io_error) << good;
  }
}

TEST_F(RecoveryTest, StateAheadOfTheLogThenItProvesALoss) {  // R3
  const state::Applied present{log().tail().last, log().tail().hash};
  EXPECT_GOOD(recovery::check_for_loss(present, log()));
  EXPECT_EQ(code_of(recovery::check_for_loss({present.position.next(), present.hash}, log())),
            ErrorCode::corrupt);
}

TEST_F(RecoveryTest, StateWithAnotherHashThenMadeAgain) {  // R1
  claim(log().graph(), {Position{3}, log().tail().hash});
  expect_made_again();
}

TEST_F(RecoveryTest, StateOfAnotherGraphThenMadeAgain) {  // R1
  claim(GraphId{Ulid::make(1, {7})}, {log().tail().last, log().tail().hash});
  expect_made_again();
}

TEST_F(RecoveryTest, StateWithoutBranchesThenMadeAgain) {  // R1
  claim(log().graph(), {log().tail().last, log().tail().hash});
  expect_made_again();
}

TEST_F(RecoveryTest, EmptyStateThenTheRootOfTheWholeLog) {
  for (const recovery::ReplayInto into :
       {recovery::ReplayInto::state, recovery::ReplayInto::overlay}) {
    const auto state = std::make_shared<state::MemoryState>(log().graph());
    const auto root = recovery::recover_root(log(), state, into, core_->fragments());
    ASSERT_GOOD(root);
    EXPECT_EQ((*root)->position, log().tail().last);
    EXPECT_EQ((*root)->hash, log().tail().hash);
    EXPECT_EQ((*root)->branch("main")->version.value, 5U);
    EXPECT_EQ(state->applied().position,
              into == recovery::ReplayInto::state ? log().tail().last : Position{});
    EXPECT_EQ((*root)->branches, (*core_->root())->branches);
    EXPECT_EQ((*root)->counters, (*core_->root())->counters);
  }
}

TEST_F(RecoveryTest, LogThatDoesNotBeginWithACreationThenCorrupt) {
  const log::MemoryLog empty(log().graph(), env_.clock);
  EXPECT_EQ(
      code_of(recovery::recover_root(empty, std::make_shared<state::MemoryState>(log().graph()),
                                     recovery::ReplayInto::state, core_->fragments())),
      ErrorCode::corrupt);

  log::MemoryLog headless(log().graph(), env_.clock);
  ASSERT_GOOD(log().read({2}, {2}, [&](const log::Record& record) -> Status {
    const std::vector<log::RecordDraft> group = {{record.type, record.sections}};
    EXPECT_EQ(headless.append({1}, group, record.time_ms).outcome, log::AppendOutcome::kDone);
    return Unit{};
  }));
  EXPECT_EQ(
      code_of(recovery::recover_root(headless, std::make_shared<state::MemoryState>(log().graph()),
                                     recovery::ReplayInto::state, core_->fragments())),
      ErrorCode::corrupt);
}

/// Takes so many batches; then its process has died.
class DyingState final : public state::State {
 public:
  DyingState(std::shared_ptr<state::State> state, std::size_t batches)
      : state_(std::move(state)), batches_(batches) {}

  state::Applied applied() const override { return state_->applied(); }
  Status apply(const std::vector<state::StateWrite>& writes,
               const state::Applied& applied) override {
    if (batches_ == 0) return Error(ErrorCode::io_error, "nobody is there any more");
    batches_ -= 1;
    return state_->apply(writes, applied);
  }
  Status erase(const std::vector<std::string>& keys) override { return state_->erase(keys); }
  Result<std::optional<std::string>> get(std::string_view key) const override {
    return state_->get(key);
  }
  Result<std::optional<std::pair<std::string, std::string>>> seek(
      std::string_view from, std::string_view prefix) const override {
    return state_->seek(from, prefix);
  }
  Status scan(std::string_view from, std::string_view prefix,
              const state::EntryVisitor& visit) const override {
    return state_->scan(from, prefix, visit);
  }
  Status flush() override { return state_->flush(); }
  Status checkpoint(std::string_view directory) override { return state_->checkpoint(directory); }

 private:
  const std::shared_ptr<state::State> state_;
  std::size_t batches_;
};

/// Where every file is lost.
class LostFragments final : public table::FragmentSource {
 public:
  Result<std::shared_ptr<const table::Fragment>> fragment(
      const table::Pin& pin, const std::shared_ptr<const schema::RecordType>&,
      bool) const override {
    return lost(pin);
  }
  Status check_whole(const table::Pin& pin) const override { return lost(pin); }
  Result<std::shared_ptr<const table::DeletionVector>> deletes(
      const table::PinnedFragment& pinned) const override {
    return lost(*pinned.pin);
  }
  Result<std::shared_ptr<const table::FragmentEdges>> edges(
      const table::Pin& pin, const std::shared_ptr<const schema::RecordType>&) const override {
    return lost(pin);
  }

 private:
  static Error lost(const table::Pin& pin) {
    return Error(ErrorCode::corrupt, "gone").with("file", pin.object);
  }
};

/// A graph whose unique values are in fragments; its state is made again, batch after batch.
class RebuildTest : public testing::Test {
 protected:
  void SetUp() override {
    CoreOptions options = graph_test::manual_options();
    options.inline_budget.rows_max = 3;
    const char* const schema = "node Item { slug: String @key count: I64 @unique note: String? }";
    auto made = GraphCore::in_memory(machine_.env, schema, options);
    ASSERT_GOOD(made);
    core_ = *std::move(made);
    load(0, 5, "main");
  }
  /// Items that nobody has yet; more than three go into a fragment.
  void load(int first, int count, const std::string& branch) {
    std::string text;
    for (int i = first; i < first + count; ++i) text += item(fmt::format("i{}", i), i);
    LoadOptions options;
    options.branch = branch;
    ASSERT_GOOD(handle_of(*core_).load(rows_of(text), options));
  }
  const log::CommitLog& log() const { return core_->log(); }
  std::shared_ptr<state::State> fresh() const {
    return std::make_shared<state::MemoryState>(log().graph());
  }
  /// As whoever opens the graph finds the state.
  std::shared_ptr<state::State> reopened(const std::shared_ptr<state::State>& state) const {
    const auto is_kept = recovery::is_believable(*state, log());
    EXPECT_GOOD(is_kept);
    return *is_kept ? state : fresh();
  }

  graph_test::SimMachine machine_;
  std::shared_ptr<GraphCore> core_;
};

TEST_F(RebuildTest, StoppedAfterAnyBatchThenTheNextOneMakesItWhole) {  // R2
  ASSERT_GOOD(handle_of(*core_).create_branch("dev", {}));
  load(10, 5, "dev");
  load(20, 1, "main");
  ASSERT_GOOD(handle_of(*core_).optimize({.compact_all = true}));
  CleanupOptions keep_one;
  keep_one.keep_commits = 1;
  const auto cleaned = handle_of(*core_).cleanup(keep_one);
  ASSERT_GOOD(cleaned);
  ASSERT_GT(cleaned->files_removed, 0U);
  load(30, 1, "dev");

  std::size_t gone_on = 0;
  std::size_t begun_again = 0;
  for (std::size_t batches = 0;; ++batches) {
    SCOPED_TRACE(batches);
    const auto stopped = fresh();
    const bool is_whole =
        recovery::recover_root(log(), std::make_shared<DyingState>(stopped, batches),
                               recovery::ReplayInto::state, core_->fragments(), {.writes_max = 1})
            .ok();
    const auto state = reopened(stopped);
    (state == stopped ? gone_on : begun_again) += 1;
    const auto root = recovery::recover_root(log(), state, recovery::ReplayInto::state,
                                             core_->fragments(), {.writes_max = 1});
    ASSERT_GOOD(root);
    const auto image = verify::read_state_image(*state);
    ASSERT_GOOD(image);
    ASSERT_EQ(
        graph_test::findings_of(verify::verify_graph({log(), **root, core_->fragments()}, *image)),
        "");
    if (is_whole) break;
  }
  EXPECT_GT(gone_on, 2U);
  EXPECT_GT(begun_again, 2U);
}

TEST_F(RebuildTest, FragmentThatIsLostThenEveryAttemptSaysSo) {  // R2
  load(10, 1, "main");
  auto state = fresh();
  for (int attempt = 0; attempt < 3; ++attempt) {
    state = reopened(state);
    const auto root = recovery::recover_root(log(), state, recovery::ReplayInto::state,
                                             LostFragments(), {.writes_max = 1});
    EXPECT_EQ(code_of(root), ErrorCode::corrupt);
  }
}

}  // namespace
}  // namespace braid::engine
