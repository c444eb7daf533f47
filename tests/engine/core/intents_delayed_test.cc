// SPDX-License-Identifier: Apache-2.0
// A confirmed load that cannot be published at once: it is not given up for what passes or can be
// made again, and does not wait for what it does not depend on.
#include "storage/state/registry.h"
#include "support/staging_graph.h"
#include "txn/commit/intent_change.h"
#include "txn/commit/past_writes.h"
#include "txn/write/intent_recovery.h"

namespace braid::graph_test {
namespace {

using env::Failpoint;

constexpr const char* kTwoTypes = R"(
node Item { slug: String @key  count: I64 }
node Other { slug: String @key }
edge Link: Item -> Item
)";

std::string others(int from, int to) {
  std::string text;
  for (int i = from; i < to; ++i) {
    text += fmt::format(R"({{"type":"Other","data":{{"slug":"{}"}}}})", i) + "\n";
  }
  return text;
}

class DelayedIntent : public testing::Test {
 protected:
  DelayedIntent() { graph_.die_after_confirming("k"); }

  void expect_published() {
    ASSERT_GOOD(graph_.core->intents().end_all());
    const auto again = graph_.load("k");
    ASSERT_GOOD(again);
    EXPECT_TRUE(again->replayed);
  }
  /// Published, or rolled back and sent again: appended twice, it would be refused.
  void expect_applied_once() {
    ASSERT_GOOD(graph_.load("k"));
    EXPECT_TRUE(graph_.intents().empty());
    EXPECT_EQ(count_of(*graph_.core, "i000004"), 4);
    EXPECT_EQ(findings_of(handle_of(*graph_.core).verify()), "");
  }
  /// Others write, and all history before that is to be given up. How many floors rose.
  std::uint64_t write_and_clean_up(const std::string& rows) {
    EXPECT_GOOD(handle_of(*graph_.core).load(rows_of(rows), {}));
    EXPECT_GOOD(handle_of(*graph_.core).optimize({}));
    EXPECT_GOOD(handle_of(*graph_.core).load(rows_of(others(next_, next_ + 1)), {}));
    next_ += 1;
    CleanupOptions retention;
    retention.keep_commits = 1;
    const auto cleaned = handle_of(*graph_.core).cleanup(retention);
    EXPECT_GOOD(cleaned);
    return cleaned ? cleaned->tables_cleaned : 0;
  }

  StagingGraph graph_{Confirms::all, kTwoTypes};
  int next_ = 100;
};

// G7
TEST_F(DelayedIntent, KeepsTheHistorySinceItWasPreparedFromCleanup) {
  graph_.core->failpoints().arm(Failpoint::recovery_after_takeover,
                                [] { return Status(Error(ErrorCode::io_error, "not now")); });
  EXPECT_EQ(write_and_clean_up(others(0, 5) + many_items(10, 15)), 1U);  // before the write
  graph_.core->failpoints().disarm(Failpoint::recovery_after_takeover);

  expect_published();
  EXPECT_GT(write_and_clean_up(others(5, 10)), 0U);
}

// G7
TEST_F(DelayedIntent, IsGivenUpWhereNothingElseMakesRoomForIt) {
  graph_.core->failpoints().arm(Failpoint::recovery_after_takeover,
                                [] { return Status(Error(ErrorCode::no_space, "no room")); });
  EXPECT_EQ(write_and_clean_up(others(0, 5) + many_items(10, 15)), 3U);
  graph_.core->failpoints().disarm(Failpoint::recovery_after_takeover);

  expect_applied_once();
}

TEST(TwoDelayedIntents, AreGivenUpIfEitherWaitsForRoom) {
  for (const bool first_lacks_room : {false, true}) {
    StagingGraph graph(Confirms::all, kTwoTypes);
    graph.die_after_confirming("k");
    graph.die_at(Failpoint::staging_after_confirm);
    EXPECT_FALSE(handle_of(*graph.core).load(rows_of(others(0, 5)), keyed("l")).ok());
    graph.crash_and_open();
    ASSERT_EQ(graph.intents().size(), 2U);
    bool lacks_room = !first_lacks_room;
    graph.core->failpoints().arm(Failpoint::recovery_after_takeover, [&] {
      lacks_room = !lacks_room;
      return Status(Error(lacks_room ? ErrorCode::no_space : ErrorCode::io_error, "not now"));
    });
    ASSERT_GOOD(handle_of(*graph.core).load(rows_of(many_items(10, 15)), {}));
    ASSERT_GOOD(handle_of(*graph.core).optimize({.compact_all = true}));

    CleanupOptions retention;
    retention.keep_commits = 1;
    const auto cleaned = handle_of(*graph.core).cleanup(retention);

    graph.core->failpoints().disarm(Failpoint::recovery_after_takeover);
    ASSERT_GOOD(cleaned);
    EXPECT_EQ(cleaned->tables_cleaned, 2U) << first_lacks_room;
  }
}

TEST_F(DelayedIntent, IsPublishedByACleanupThatMadeRoomWithoutItsHistory) {
  graph_.core->failpoints().arm(Failpoint::recovery_after_takeover, [&] {
    graph_.core->failpoints().disarm(Failpoint::recovery_after_takeover);
    return Status(Error(ErrorCode::no_space, "no room yet"));
  });
  EXPECT_EQ(write_and_clean_up(others(0, 5)), 1U);  // before the write

  EXPECT_TRUE(graph_.intents().empty());
  expect_published();
}

TEST_F(DelayedIntent, ThatWaitsForRoomSaysSoToWhoSendsItsKey) {
  graph_.core->failpoints().arm(Failpoint::recovery_after_takeover,
                                [] { return Status(Error(ErrorCode::no_space, "no room")); });

  const auto again = graph_.load("k");

  ASSERT_EQ(code_of(again), ErrorCode::busy);
  ASSERT_NE(again.error().detail("remedy"), nullptr);
  EXPECT_TRUE(again.error().detail("remedy")->starts_with("make room"));
  graph_.core->failpoints().disarm(Failpoint::recovery_after_takeover);
  expect_published();
}

TEST_F(DelayedIntent, WhoseConfirmationIsDamagedKeepsNoHistory) {
  graph_.damage_log_at(".arrow");
  ASSERT_GOOD(handle_of(*graph_.core).load(rows_of(others(0, 5)), {}));
  ASSERT_GOOD(handle_of(*graph_.core).load(rows_of(others(5, 6)), {}));
  // History expires, but a damaged log is not truncated.
  EXPECT_EQ(code_of(handle_of(*graph_.core).cleanup({.keep_commits = 1, .older_than_ms = {}})),
            ErrorCode::corrupt);
  ReadAt earlier;
  earlier.revision = "main~1";
  EXPECT_EQ(export_of(*graph_.core, earlier), "history_reclaimed");
  graph_.damage_log_at(",arrow");  // the same bit

  expect_applied_once();
}

TEST_F(DelayedIntent, DoesNotWaitForUnreadableFilesOfOtherTablesOrBranches) {
  LoadOptions aside;
  aside.branch = "aside";
  aside.from = "main";
  ASSERT_GOOD(handle_of(*graph_.core).load(rows_of(many_items(0, 5)), aside));
  ASSERT_GOOD(handle_of(*graph_.core).load(rows_of(others(0, 5)), {}));
  graph_.crash_and_open();  // nothing of them is in memory
  const auto layers = (*graph_.core->root())->layers;
  ASSERT_EQ(layers->all().size(), 2U);
  for (const table::PinnedFragment& pinned : layers->all()) {
    graph_.machine.files.fail({{}, pinned.pin->object, 0, UINT64_MAX});
  }

  expect_published();
}

// Taking it over would need room, which only its files can make.
TEST(IntentThatCanNeverBePublished, IsRolledBackWithoutATakeover) {
  using Others = std::function<void(engine::GraphCore&)>;
  const std::map<std::string, Others> ends = {
      {"not_found",
       [](engine::GraphCore& core) { EXPECT_GOOD(handle_of(core).delete_branch("aside", {})); }},
      {"precondition_failed",
       [](engine::GraphCore& core) {
         LoadOptions options;
         options.branch = "aside";
         EXPECT_GOOD(handle_of(core).load(rows_of(item("moved", 1)), options));
       }},
      {"stale_fence", [](engine::GraphCore& core) {
         LoadOptions options;
         options.branch = "aside";
         options.fence = Fence{};
         EXPECT_GOOD(handle_of(core).load(rows_of(item("fenced", 1)), options));
       }}};
  for (const auto& [reason, others_come] : ends) {
    StagingGraph graph(Confirms::all);
    ASSERT_GOOD(handle_of(*graph.core).create_branch("aside", {}));
    LoadOptions options = keyed("k");
    options.branch = "aside";
    options.if_commit = (*graph.core->root())->branch("aside")->head->id;
    graph.die_at(Failpoint::staging_after_confirm);
    EXPECT_FALSE(handle_of(*graph.core).load(rows_of(many_items(0, 5)), options).ok());
    graph.crash_and_open();
    others_come(*graph.core);
    const Position before = graph.last();

    ASSERT_GOOD(graph.core->intents().end_all());

    EXPECT_EQ(graph.types_after(before).size(), 2U);  // rolling back, rolled back
    EXPECT_EQ(handle_of(*graph.core).recoveries()->at(0).reason, reason);
    EXPECT_EQ(graph.files(), std::vector<std::string>());
  }
}

/// Nothing can be read of it.
class FailingState final : public state::State {
 public:
  explicit FailingState(ErrorCode code) : error_(code, "the state cannot be read") {}

  state::Applied applied() const override { return {}; }
  Status apply(const std::vector<state::StateWrite>&, const state::Applied&) override {
    return error_;
  }
  Status erase(const std::vector<std::string>&) override { return error_; }
  Result<std::optional<std::string>> get(std::string_view) const override { return error_; }
  Result<std::optional<std::pair<std::string, std::string>>> seek(std::string_view,
                                                                  std::string_view) const override {
    return error_;
  }
  Status scan(std::string_view, std::string_view, const state::EntryVisitor&) const override {
    return error_;
  }
  Status flush() override { return error_; }
  Status checkpoint(std::string_view) override { return error_; }

 private:
  const Error error_;
};

// Not even damage of the state is a loss: it is made again from the log.
TEST_F(DelayedIntent, IsNotJudgedByAStateThatCannotBeRead) {
  engine::GraphCore& core = *graph_.core;
  ASSERT_GOOD(handle_of(core).load(rows_of(item("i000003", 7)), {}));  // so the state is asked
  manifest::Root root = **core.root();
  const auto change = commit::read_confirmed(core.log(), graph_.intents().at(0),
                                             root.catalogs->schema_at(manifest::kFirstCatalog),
                                             graph_.machine.random);
  ASSERT_GOOD(change);
  const auto touched = [&] {
    return commit::touched_since(*change, core.log(), root, core.fragments());
  };
  ASSERT_TRUE(touched()->starts_with("key "));

  root.overlay = state::Overlay::empty();
  for (const ErrorCode code : {ErrorCode::corrupt, ErrorCode::io_error}) {
    root.state = std::make_shared<FailingState>(code);
    EXPECT_EQ(code_of(touched()), code);
  }
}

TEST(IntentWhoseConfirmationIsWholeAndSenseless, IsListedAsCorrupt) {
  StagingGraph graph(Confirms::all);
  graph.die_at(Failpoint::staging_after_files);
  EXPECT_FALSE(graph.load("k").ok());
  graph.crash_and_open();
  const manifest::Intent intent = graph.intents().at(0);
  commit::PreparedChange nothing;
  nothing.intent = commit::IntentHolder{intent.operation, intent.epoch};
  nothing.pins.emplace_back();
  commit::IntentRequest request = commit::confirm_request(nothing, graph.machine.random);
  request.draft.sections.back() =
      commit::make_section(state::SectionTag::prepared, "no change", graph.machine.random);
  ASSERT_GOOD((*graph.core->enter(write::Method::load, {}))->take_step(std::move(request)));

  EXPECT_EQ(code_of(graph.load("k")), ErrorCode::corrupt);
  const RecoveryInfo listed = handle_of(*graph.core).recoveries()->at(0);
  EXPECT_EQ(listed.state + " " + listed.reason, "confirmed corrupt");
}

}  // namespace
}  // namespace braid::graph_test
