// SPDX-License-Identifier: Apache-2.0
// Erasure beside open handles, concurrent writers and a failing log.
#include <atomic>
#include <thread>

#include "braid/caller.h"
#include "braid/erase.h"
#include "braid/job.h"
#include "engine/core/handles.h"
#include "engine/data/job/job_runner.h"
#include "support/deadline.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

class Erase : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_GOOD(graph_.load(rows_of(item("ada", 1) + item("bob", 2) + link("ada", "bob")), {}));
    ASSERT_GOOD(graph_.optimize({}));
    ASSERT_GOOD(graph_.mutate(R"(query q() { update Item set { count: 3 } where count > 0 })", {}));
  }
  static Result<EraseReport> erase_ada(Graph& graph) {
    return erase(graph, {.row = RowName{"Item", "ada"}});
  }
  static void expect_only_bob(const Graph& graph) {
    EXPECT_EQ(export_of(*engine::Handles::core(graph)), item("bob", 3));
    EXPECT_EQ(findings_of(graph.verify()), "");
  }
  static std::size_t triples_of(const Graph& graph) {
    QueryOptions options;
    options.language = Language::kSparql;
    const auto result = graph.read()->query("SELECT ?s WHERE { ?s a ?t }", {}, options);
    return result ? result->rows.size() : 0;
  }

  ScratchDirectory scratch_;
  Graph graph_ = *Graph::init(scratch_.path("g"), kSchema);
};

TEST_F(Erase, FollowerAndCachesStopShowingTheRow) {
  ASSERT_GOOD(graph_.close());  // the follower's state store is then at the image's position
  graph_ = *Graph::open(scratch_.path("g"));
  OpenOptions reading;
  reading.read_only = true;
  const Graph follower = *Graph::open(scratch_.path("g"), reading);
  for (const Graph& handle : {graph_, follower}) {
    EXPECT_EQ(count_of(handle, "ada"), 3);
    EXPECT_EQ(triples_of(handle), 2U);
  }

  ASSERT_GOOD(erase_ada(graph_));

  for (const Graph& handle : {graph_, follower}) {
    EXPECT_EQ(count_of(handle, "ada"), std::nullopt);
    EXPECT_EQ(triples_of(handle), 1U);
    expect_only_bob(handle);
  }
}

TEST_F(Erase, EarlierSnapshotIsRefusedAndDelaysTheDeletion) {
  {
    const Snapshot earlier = *graph_.read();
    EXPECT_TRUE(erase_ada(graph_)->unfinished.has_value());
    EXPECT_EQ(code_of(earlier.query(kCountOf, {{"slug", "ada"}})), ErrorCode::history_reclaimed);
  }
  EXPECT_FALSE(erase_ada(graph_)->unfinished.has_value());
}

TEST_F(Erase, ConcurrentUpdatesDoNotBringTheRowBack) {
  std::atomic<bool> is_done{false};
  std::thread writer([&] {
    for (std::int64_t count = 4; !is_done; ++count) {
      const auto updated =
          graph_.mutate(R"(query q($n: I64) { update Item set { count: $n } where slug = "ada" })",
                        {{"n", count}});
      EXPECT_TRUE(updated.ok()) << text_of(updated);
    }
  });
  spin_while([&] { return count_of(graph_, "ada") == 3 && !HasFailure(); });
  const auto erased = erase_ada(graph_);
  is_done = true;
  writer.join();

  ASSERT_GOOD(erased);
  expect_only_bob(graph_);
}

TEST_F(Erase, FailureAfterTheAppendIsRecovered) {
  engine::Handles::core(graph_)->failpoints().arm(
      env::Failpoint::commit_after_append,
      []() -> Status { return Error(ErrorCode::io_error, "injected"); });

  ASSERT_GOOD(erase_ada(graph_));

  expect_only_bob(graph_);
}

TEST_F(Erase, JobThatComputedBeforeTheErasureComputesAgain) {
  const job::JobId id = job::submit(graph_, {.algorithm = "kcore", .write = {"count"}})->id;
  job::RunOptions options;
  options.lease_ms = job::kLeaseMsMax;
  int writes = 0;
  const auto write = [&](const auto& body) -> Status {
    if (++writes == 2) BRAID_TRY(erase_ada(graph_));  // between the claim and the publication
    return body(graph_);
  };

  const auto outcome =
      engine::run_job({[&]() -> Result<Graph> { return graph_; }, write}, id, options);

  ASSERT_GOOD(outcome);
  EXPECT_EQ(outcome->written, 1U);
  EXPECT_EQ(count_of(graph_, "bob"), 0);
}

TEST_F(Erase, JobDeletedWhileItComputesPublishesNothing) {
  const job::JobId id = job::submit(graph_, {.algorithm = "kcore", .write = {"count"}})->id;
  const auto read = [&]() -> Result<Graph> {
    BRAID_TRY(job::remove(graph_, id));
    return graph_;
  };

  const auto outcome =
      engine::run_job({read, [&](const auto& body) { return body(graph_); }}, id, {});

  EXPECT_EQ(code_of(outcome), ErrorCode::fenced);
  EXPECT_EQ(count_of(graph_, "bob"), 3);
  EXPECT_EQ(code_of(job::status(graph_, id)), ErrorCode::not_found);
}

TEST_F(Erase, OpenHandleThenSeesTheJobAsItWasLastWithoutTheKey) {
  const job::JobId id = job::submit(graph_, {.external = "x"})->id;
  ASSERT_GOOD(job::cancel(graph_, id, "ada asked for it"));
  ASSERT_GOOD(job::resume(graph_, id));

  const auto report =
      erase(graph_, {.rows = {{"Item", "ada"}, {"Item", "eve"}}, .if_exists = true});

  ASSERT_GOOD(report);
  EXPECT_EQ(report->jobs, std::vector{id});
  ASSERT_EQ(report->unmatched.size(), 1U);
  EXPECT_EQ(report->unmatched.front().id, "eve");
  EXPECT_EQ(job::status(graph_, id)->state, job::State::kSubmitted);
  expect_only_bob(graph_);
}

TEST_F(Erase, CallerNeedsBothActions) {
  for (const Action lacking : {Action::kReclaim, Action::kAdmin}) {
    const auto caller = std::make_shared<Caller>();
    caller->authorise = [lacking](const ActionRequest& request) -> Status {
      if (request.action == lacking) return Error(ErrorCode::denied, "not allowed");
      return Unit{};
    };
    Graph handle = *graph_.as(caller);
    EXPECT_EQ(code_of(erase_ada(handle)), ErrorCode::denied);
  }
  EXPECT_EQ(count_of(graph_, "ada"), 3);
}

}  // namespace
}  // namespace braid::graph_test
