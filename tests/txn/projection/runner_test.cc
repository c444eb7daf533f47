// SPDX-License-Identifier: Apache-2.0
// The background runner, and projections across crashes. tests/clients/cli/projection_test.py
// compares their content with a model.
#include "txn/projection/runner.h"

#include "braid/projections.h"
#include "engine/statements/query_run.h"
#include "support/deadline.h"
#include "support/graph_fixture.h"
#include "support/signal_fixture.h"
#include "txn/projection/audit.h"
#include "txn/projection/changes.h"
#include "txn/projection/lineage.h"
#include "txn/projection/reasoning.h"

namespace braid::graph_test {
namespace {

constexpr const char* kTransitiveSchema =
    "node Item { slug: String @key  count: I64 }\nedge Link: Item -> Item @transitive\n";
constexpr auto kAll = ProjectionEffort::kAll;

/// A chain i0 -> i1 -> ... on a simulated machine, with one commit for each node.
struct Chain {
  explicit Chain(const char* schema = kTransitiveSchema)
      : core(*engine::GraphCore::init(machine.env, "/g", schema, {}, small_options())) {}

  projection::Runner& runner() const { return core->projections(); }
  void enable() const {
    for (const char* name : {"changes", "audit", "lineage"})
      EXPECT_GOOD(runner().advance(name, kAll));
  }
  void grow(int nodes) {
    for (int i = 0; i < nodes; ++i, ++size) {
      const std::string slug = fmt::format("i{}", size);
      std::string rows = item(slug, 0);
      if (size > 0) rows += item("i0", size) + link(fmt::format("i{}", size - 1), slug);
      EXPECT_GOOD(handle_of(*core).load(rows_of(rows), keyed(slug, LoadMode::kMerge)));
    }
  }
  void run_background() {
    for (int i = 0; i < 3; ++i) {
      machine.clock.advance_ms(31'000);
      machine.workers.run_until_idle();
    }
  }
  ProjectionStatus status(const char* name) const {
    return runner().status(*core->root(), name)->front();
  }
  void crash(std::uint64_t seed) {
    machine.files.halt_after(0);
    core.reset();
    machine.files.crash(seed);
    core = *engine::GraphCore::open(machine.env, "/g", small_options());
  }

  /// Returns how many edges the queries followed.
  std::uint64_t expect_reachable() const {
    const std::uint64_t before = core->queried().edges_followed;
    const auto snapshot = *core->snapshot("main");
    EXPECT_EQ(count_in(engine::query_snapshot(
                  *snapshot,
                  R"(query q() { match { $a: Item { slug: "i0" } $a link{1,} $b } )"
                  "return { count($b) } }",
                  {})),
              size - 1);
    QueryOptions cypher;
    cypher.language = Language::kCypher;
    EXPECT_EQ(count_in(engine::query_snapshot(
                  *snapshot, "MATCH (:Item {slug: 'i0'})-[:Link*]->(b) RETURN count(DISTINCT b)",
                  {}, cypher)),
              size - 1);
    return core->queried().edges_followed - before;
  }

  /// Each of the three indexes lists every commit once, in order.
  void expect_commits() const {
    std::string expected;
    for (int i = 0; i < size; ++i) expected += fmt::format("i{}", i);
    const auto root = *core->root();
    std::string keys;
    const auto add_commit = [&](const CommitDetail& one) {
      keys += one.info.key;
      return true;
    };
    const auto is_readable = [](Position /*commit*/) { return true; };
    EXPECT_GOOD(
        runner().get<projection::ChangesProjection>().read(*root, {}, is_readable, add_commit));
    EXPECT_EQ(std::exchange(keys, {}), expected);
    const auto add_entry = [&](const AuditEntry& one) {
      keys += one.key;
      return true;
    };
    EXPECT_GOOD(runner().get<projection::AuditProjection>().read(*root, {"tester"}, add_entry));
    EXPECT_EQ(std::exchange(keys, {}), expected);
    const auto lineage = runner().get<projection::LineageProjection>().read(
        *root, *root->branch("main"), {"Item", "i0"});
    ASSERT_GOOD(lineage);
    for (const Lineage::Entry& entry : lineage->entries) keys.insert(0, entry.write.key);
    EXPECT_EQ(keys, expected);
  }

  std::map<std::string, std::string> files() {
    std::map<std::string, std::string> contents;
    for (const char* name : {"changes", "audit", "lineage", "reasoning"}) {
      const projection::Folder& folder = runner().find(name)->folder();
      const auto names = folder.list();
      for (const std::string& file : *names)
        contents[folder.path_of(file)] = (*folder.map(file))->bytes();
    }
    return contents;
  }

  /// Leaves stored data that the next advance replaces completely.
  void fall_behind() {
    grow(2);
    enable();
    EXPECT_GOOD(runner().advance({}, kAll));
    grow(3);
  }
  void expect_recovery() {
    expect_commits();
    expect_reachable();
    ASSERT_GOOD(runner().advance({}, kAll));
    const auto live = files();
    EXPECT_EQ(live.size(), 4U);
    ASSERT_GOOD(runner().rebuild({}));
    EXPECT_TRUE(files() == live);
    expect_commits();
    EXPECT_EQ(expect_reachable(), 0U);
  }

  SimMachine machine;
  std::shared_ptr<engine::GraphCore> core;
  int size = 0;
};

TEST(Projections, KillAtAFailpointThenLiveFilesEqualRebuiltOnes) {
  for (const auto point :
       {env::Failpoint::projection_before_file, env::Failpoint::projection_after_file}) {
    for (std::uint64_t fatal_hit = 1; fatal_hit <= 4; ++fatal_hit) {
      std::uint64_t hits = 0;
      Chain chain;
      chain.fall_behind();
      chain.core->failpoints().arm(point, [&]() -> Status {
        if (++hits < fatal_hit) return Unit{};
        chain.machine.files.halt_after(0);
        return Error(ErrorCode::io_error, "killed");
      });
      EXPECT_EQ(code_of(chain.runner().advance({}, kAll)), ErrorCode::io_error);
      chain.crash(fatal_hit);
      chain.expect_recovery();
    }
  }
}

TEST(Projections, PowerLossAtAnyFileOperationThenLiveFilesEqualRebuiltOnes) {
  for (std::uint64_t calls = 0;; ++calls) {
    Chain chain;
    chain.fall_behind();
    chain.machine.files.halt_after(calls);
    if (chain.runner().advance({}, kAll)) {
      EXPECT_GT(calls, 20U);
      break;
    }
    chain.crash(calls);
    chain.expect_recovery();
    ASSERT_FALSE(HasFailure()) << calls;
  }
}

TEST(Projections, BackgroundCatchesUpThenQueriesFollowNoEdges) {
  Chain chain;
  chain.enable();
  chain.grow(1'100);
  EXPECT_GT(chain.expect_reachable(), 0U);
  const Position end = chain.core->log().tail().last;
  chain.run_background();
  EXPECT_EQ(chain.core->log().tail().last, end);
  for (const char* name : {"changes", "audit", "lineage", "reasoning"})
    EXPECT_EQ(chain.status(name).progress.cursor, Sequence{1'100}) << name;
  EXPECT_GOOD(handle_of(*chain.core).load(rows_of(item("alone", 0)), {}));
  EXPECT_EQ(chain.expect_reachable(), 0U);
  chain.grow(1);
  EXPECT_GT(chain.expect_reachable(), 0U);
  chain.run_background();
  EXPECT_EQ(chain.expect_reachable(), 0U);
}

TEST(Projections, FailureInTheBackgroundThenCommitsSucceedAndItIsRetried) {
  Chain chain;
  chain.core->failpoints().arm(env::Failpoint::projection_before_file,
                               []() -> Status { return Error(ErrorCode::no_space, "full"); });
  chain.grow(2);
  chain.run_background();
  chain.grow(2);
  chain.run_background();
  EXPECT_TRUE(chain.status("reasoning").error);
  chain.core->failpoints().disarm(env::Failpoint::projection_before_file);
  chain.run_background();
  EXPECT_FALSE(chain.status("reasoning").error);
  EXPECT_EQ(chain.expect_reachable(), 0U);
}

TEST(Projections, NoneIsUsedThenNoFileIsWritten) {
  Chain chain(kSchema);
  chain.grow(3);
  chain.run_background();
  EXPECT_GOOD(handle_of(*chain.core).optimize({}));
  chain.expect_commits();
  EXPECT_EQ(code_of(chain.machine.files.stat("/g/projections")), ErrorCode::not_found);
}

TEST(Projections, FilesAheadOfAReaderThenItSeesOnlyItsOwnCommits) {
  Chain chain;
  chain.grow(3);
  chain.run_background();
  engine::CoreOptions options = small_options();
  options.open.read_only = true;
  options.open.up_to = chain.core->log().tail().last;
  auto other = *engine::GraphCore::open(chain.machine.env, "/g", options);
  chain.grow(2);
  chain.enable();
  EXPECT_GOOD(chain.runner().advance({}, kAll));
  std::swap(chain.core, other);
  chain.size = 3;
  for (int i = 0; i < 2; ++i) {  // before and after the writer's last group becomes visible
    chain.expect_commits();
    chain.expect_reachable();
    chain.run_background();
  }
}

TEST(Projections, GraphInMemoryThenTheyAreStoredInMemory) {
  auto graph = Graph::in_memory(kTransitiveSchema);
  ASSERT_GOOD(graph);
  EXPECT_GOOD(graph->load(rows_of(item("a", 0) + link("a", "a")), {}));
  EXPECT_GOOD(rebuild_projections(*graph));
  EXPECT_GT(projection_status(*graph, "reasoning")->front().bytes, 0U);
  EXPECT_GOOD(graph->close());
  EXPECT_EQ(code_of(advance_projections(*graph)), ErrorCode::unavailable);
}

TEST(Projections, WatermarkThatDoesNotAdvanceIsRejected) {
  const auto at = [](std::uint64_t version, std::uint8_t batch) {
    return projection::Watermark{.hash = {batch}, .version = Version{version}};
  };
  EXPECT_GOOD(projection::check_replacement(at(2, 1), at(3, 2)));
  EXPECT_GOOD(projection::check_replacement(at(2, 1), at(2, 1)));
  EXPECT_EQ(code_of(projection::check_replacement(at(2, 1), at(2, 2))), ErrorCode::corrupt);
  EXPECT_EQ(code_of(projection::check_replacement(at(2, 1), at(1, 1))), ErrorCode::corrupt);
  EXPECT_EQ(code_of(projection::check_replacement({}, at(0, 0))), ErrorCode::corrupt);
}

/// Works until it is interrupted.
class Endless final : public projection::Projection {
 public:
  using Projection::Projection;
  std::string_view description() const override { return {}; }
  bool applies_to(const schema::Schema& /*schema*/) const override { return true; }
  Result<ProjectionProgress> status(const projection::RootPointer& /*root*/) const override {
    return ProjectionProgress();
  }
  Status advance(const projection::RootPointer& /*root*/, ProjectionEffort /*effort*/,
                 const projection::MayGoOn& may_go_on) override {
    (runs_++ == 0 ? started : restarted).set();
    for (const Deadline deadline;; deadline.yield()) BRAID_TRY(may_go_on());
  }

  mutable env::Signal started;
  mutable env::Signal restarted;

 private:
  int runs_ = 0;
};

class EndlessProjections : public testing::Test {
 protected:
  projection::Runner make_runner() const {
    const projection::Host& host = core_->projections().find("audit")->folder().host();
    std::vector<std::unique_ptr<projection::Projection>> all;
    for (const char* name : {"first", "second"})
      all.push_back(std::make_unique<Endless>(host, name));
    return {host, std::move(all)};
  }
  const Endless& endless(const char* name) const {
    return dynamic_cast<const Endless&>(*runner_.find(name));
  }

  const std::shared_ptr<engine::GraphCore> core_ =
      *engine::GraphCore::in_memory(env::real_env(), kSchema, manual_options());
  projection::Runner runner_ = make_runner();
};

TEST_F(EndlessProjections, BlockNeitherEachOtherNorCommitsNorCleanupNorClosing) {
  runner_.start_background();
  endless("first").started.wait();
  endless("second").started.wait();
  const std::weak_ptr<const manifest::Root> held = *core_->root();
  EXPECT_GOOD(handle_of(*core_).load(rows_of(item("a", 0)), {}));
  EXPECT_GOOD(core_->drain_state());
  runner_.wake();
  EXPECT_FALSE(held.expired());
  {
    const projection::Runner::Pause pause(runner_);
    EXPECT_TRUE(held.expired());
  }
  endless("first").restarted.wait();
  runner_.stop();
  EXPECT_EQ(code_of(runner_.advance({}, kAll)), ErrorCode::unavailable);
}

TEST_F(EndlessProjections, StopWhenTheCallerYields) {
  const auto yield = [](std::string_view) -> Status { return Error(ErrorCode::busy, "yield"); };
  EXPECT_EQ(code_of(runner_.advance("first", kAll, yield)), ErrorCode::busy);
  EXPECT_FALSE(runner_.status(*core_->root(), "first")->front().error);
}

}  // namespace
}  // namespace braid::graph_test
