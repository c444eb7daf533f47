// SPDX-License-Identifier: Apache-2.0
// A writer that was superseded changes nothing any more, on either route and after any restart; and
// a change may demand a version.
#include "braid/caller.h"
#include "braid/fence.h"
#include "support/graph_fixture.h"
#include "txn/write/intent_recovery.h"

namespace braid::graph_test {
namespace {

using env::Failpoint;

constexpr int kStaged = 40;  // rows: more than a record of manual_options() takes

class Fences : public testing::Test {
 protected:
  static engine::CoreOptions options() {
    engine::CoreOptions out = manual_options();
    out.confirm_bytes_min = 1;
    return out;
  }
  /// Items `key`0, `key`1, …
  Result<Receipt> load(const std::string& key, std::optional<Fence> fence, int rows = 1,
                       const std::string& branch = "main") {
    LoadOptions how = keyed(key);
    how.fence = fence;
    how.branch = branch;
    how.caller = caller_;
    how.if_version = std::exchange(next_if_version_, std::nullopt);
    std::string text;
    for (int i = 0; i < rows; ++i) text += item(key + std::to_string(i), i);
    return handle_of(*core_).load(rows_of(text), how);
  }
  Status clear(const FenceTarget& target = {"main"}) {
    Graph graph = handle_of(*core_);
    BRAID_TRY(clear_fence(graph, target));
    return Unit{};
  }
  /// Calls `meanwhile` when it is asked about a first fence.
  void deny_first_fences(const std::function<Status()>& meanwhile = {}) {
    const auto authorise = [meanwhile](const ActionRequest& request) -> Status {
      if (!request.sets_first_fence) return Unit{};
      if (meanwhile) BRAID_TRY(meanwhile());
      return Error(ErrorCode::denied, "no");
    };
    caller_ = std::make_shared<const Caller>(Caller{.authorise = authorise});
  }
  std::size_t fence_count() { return list_fences(handle_of(*core_))->size(); }
  void crash_and_open() {
    machine_.files.halt_after(0);
    core_.reset();
    machine_.files.crash(1, env::CrashMode::kLoseUnsynced);
    core_ = *engine::GraphCore::open(machine_.env, "/g", options());
  }
  void TearDown() override { EXPECT_EQ(findings_of(handle_of(*core_).verify()), ""); }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_ =
      *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, options());
  std::optional<Version> next_if_version_;
  std::shared_ptr<const Caller> caller_;
};

// C16
TEST_F(Fences, AreComparedByEpochThenByToken) {
  const std::vector<std::optional<Fence>> ascending = {
      std::nullopt,         Fence{1, 0}, Fence{1, 9}, Fence{1, 10},
      Fence{1, UINT64_MAX}, Fence{2, 0}, Fence{10, 0}};
  for (std::size_t owner = 0; owner < ascending.size(); ++owner) {
    ASSERT_GOOD(load(fmt::format("first{}-", owner), ascending[owner]));
    ASSERT_GOOD(load(fmt::format("second{}-", owner), ascending[owner]));
    const Position last = core_->log().tail().last;
    for (std::size_t earlier = 0; earlier < owner; ++earlier) {
      EXPECT_EQ(code_of(load("late", ascending[earlier])), ErrorCode::stale_fence) << earlier;
    }
    EXPECT_EQ(core_->log().tail().last, last);
  }
}

TEST_F(Fences, HoldAfterACrash) {
  ASSERT_GOOD(load("new", Fence{2, 5}, kStaged));
  crash_and_open();

  const auto refused = load("old", Fence{2, 4});

  ASSERT_EQ(code_of(refused), ErrorCode::stale_fence);
  EXPECT_EQ(*refused.error().detail("expected"), "2:4");
  EXPECT_EQ(*refused.error().detail("actual"), "2:5");
}

TEST_F(Fences, AreRaisedByAChangeOfNothing) {
  ASSERT_GOOD(handle_of(*core_).create_branch("b", {}));
  ASSERT_GOOD(core_->drain_state());
  LoadOptions how;
  how.branch = "b";
  how.fence = Fence{1, 2};
  const auto receipt = handle_of(*core_).load(rows_of(""), how);
  ASSERT_GOOD(receipt);
  EXPECT_EQ(receipt->commit, std::nullopt);
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");  // the state has it, too
  crash_and_open();

  EXPECT_EQ(code_of(load("old", Fence{1, 1}, 1, "b")), ErrorCode::stale_fence);
}

TEST_F(Fences, AreNotRaisedByARefusalOrAReplay) {
  ASSERT_GOOD(load("a", Fence{1, 1}));
  next_if_version_ = Version{7};
  ASSERT_EQ(code_of(load("b", Fence{1, 2})), ErrorCode::stale_version);
  ASSERT_TRUE(load("a", Fence{1, 2})->replayed);

  EXPECT_GOOD(load("b", Fence{1, 1}));
}

TEST_F(Fences, DoNotKeepASupersededWriterFromItsReceipt) {
  const auto first = load("old", Fence{1, 1});
  ASSERT_GOOD(load("new", Fence{1, 2}));

  const auto again = load("old", Fence{1, 1});

  ASSERT_GOOD(again);
  EXPECT_EQ(again->commit, first->commit);
}

// C16
TEST_F(Fences, StopALoadThatWasOvertakenWhileItWroteItsFiles) {
  core_->failpoints().arm(Failpoint::staging_after_confirm, [this]() -> Status {
    BRAID_TRY(load("new", Fence{1, 2}));
    return Unit{};
  });

  EXPECT_EQ(code_of(load("old", Fence{1, 1}, kStaged)), ErrorCode::stale_fence);
  EXPECT_EQ(export_of(*core_), item("new0", 0));
}

TEST_F(Fences, HaveAConfirmedLoadOfADeadWriterRolledBack) {
  core_->failpoints().arm(Failpoint::staging_after_confirm, [this]() -> Status {
    BRAID_TRY(load("new", Fence{1, 2}));
    machine_.files.halt_after(0);
    return Unit{};
  });
  ASSERT_FALSE(load("old", Fence{1, 1}, kStaged).ok());
  crash_and_open();

  ASSERT_GOOD(core_->intents().end_all());

  EXPECT_EQ(export_of(*core_), item("new0", 0));
  EXPECT_EQ(handle_of(*core_).recoveries()->at(0).reason, "stale_fence");
}

// C16
TEST_F(Fences, BelongToOneLifeOfOneBranch) {
  ASSERT_GOOD(load("main", Fence{9, 9}));
  ASSERT_GOOD(handle_of(*core_).create_branch("b", {}));
  ASSERT_GOOD(load("fork", Fence{1, 2}, 1, "b"));

  EXPECT_EQ(code_of(handle_of(*core_).delete_branch("b", {.fence = Fence{1, 1}})),
            ErrorCode::stale_fence);
  ASSERT_GOOD(handle_of(*core_).delete_branch("b", {.fence = Fence{1, 2}}));
  ASSERT_GOOD(handle_of(*core_).create_branch("b", {}));
  EXPECT_GOOD(load("anew", std::nullopt, 1, "b"));
}

TEST_F(Fences, ThatWouldMeanNothingAreRefused) {
  EXPECT_EQ(code_of(load("a", Fence{0, 1})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(handle_of(*core_).create_branch("b", {.fence = Fence{}})),
            ErrorCode::bad_request);
}

TEST_F(Fences, StayClearedAfterACrash) {
  ASSERT_GOOD(load("a", Fence{9, 9}));
  ASSERT_GOOD(clear());
  crash_and_open();

  EXPECT_GOOD(load("b", std::nullopt));
  EXPECT_GOOD(load("c", Fence{1, 1}));
}

TEST_F(Fences, AreNotSetAgainByADeniedWriterThatAClearOvertakes) {
  for (const int rows : {1, kStaged}) {
    caller_ = nullptr;
    ASSERT_GOOD(load(fmt::format("a{}", rows), Fence{1, 1}, 0));
    deny_first_fences([this] { return clear(); });

    EXPECT_EQ(code_of(load("b", Fence{1, 1}, rows)), ErrorCode::denied);
    EXPECT_EQ(fence_count(), 0U);
  }
}

TEST_F(Fences, AreNotSetAgainByADeniedLoadThatWasWritingItsFiles) {
  ASSERT_GOOD(load("a", Fence{1, 1}));
  deny_first_fences();
  core_->failpoints().arm(Failpoint::staging_after_confirm, [this] { return clear(); });

  EXPECT_EQ(code_of(load("b", Fence{1, 1}, kStaged)), ErrorCode::denied);
  EXPECT_EQ(fence_count(), 0U);
}

TEST_F(Fences, AreNotSetAgainByRecovery) {
  ASSERT_GOOD(load("a", Fence{1, 1}));
  core_->failpoints().arm(Failpoint::staging_after_confirm, [this]() -> Status {
    BRAID_TRY(clear());
    machine_.files.halt_after(0);
    return Unit{};
  });
  ASSERT_FALSE(load("b", Fence{1, 1}, kStaged).ok());
  crash_and_open();

  ASSERT_GOOD(core_->intents().end_all());

  EXPECT_EQ(fence_count(), 0U);
  EXPECT_EQ(handle_of(*core_).recoveries()->at(0).reason, "stale_fence");
}

TEST_F(Fences, AreAllowedByACallbackThatIgnoresTheFlag) {
  ASSERT_GOOD(handle_of(*core_).create_branch("b", {}));
  ASSERT_GOOD(load("a", std::nullopt, 1, "b"));
  const auto only_merges_b = [](const ActionRequest& request) -> Status {
    if (request.action == Action::kRead || request.branch == "b") return Unit{};
    return Error(ErrorCode::denied, "no");
  };
  MergeOptions how;
  how.fence = Fence{1, 1};

  ASSERT_GOOD(handle_of(*core_)
                  .as(std::make_shared<const Caller>(Caller{"", only_merges_b}))
                  ->merge("b", how));

  EXPECT_EQ(fence_count(), 1U);
}

TEST_F(Fences, CannotBeClearedByATransaction) {
  ASSERT_GOOD(load("a", Fence{1, 1}));
  const DomainRequest request{
      "fence", "clear", "log", {{"branch", "domain", "scope"}, {"main", "", ""}}};

  EXPECT_EQ(code_of(handle_of(*core_).commit({{request}}, {})), ErrorCode::denied);
}

using ExpectedVersions = Fences;

TEST_F(ExpectedVersions, AreThoseOfTheBranchsHead) {
  next_if_version_ = Version{0};
  ASSERT_GOOD(load("a", {}));
  ASSERT_GOOD(handle_of(*core_).create_branch("b", {}));
  ASSERT_GOOD(load("b", {}));

  next_if_version_ = Version{2};
  EXPECT_EQ(code_of(load("c", {}, 1, "b")), ErrorCode::stale_version);
  next_if_version_ = Version{1};
  EXPECT_GOOD(load("c", {}, 1, "b"));
}

TEST_F(ExpectedVersions, AreAskedAgainAtTheCommit) {
  core_->failpoints().arm(Failpoint::staging_after_files, [this]() -> Status {
    BRAID_TRY(load("other", {}));
    return Unit{};
  });
  next_if_version_ = Version{0};

  EXPECT_EQ(code_of(load("a", {}, kStaged)), ErrorCode::stale_version);
}

}  // namespace
}  // namespace braid::graph_test
