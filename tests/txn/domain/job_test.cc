// SPDX-License-Identifier: Apache-2.0
#include "braid/job.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/core/handles.h"
#include "engine/data/job/job_runner.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

using job::State;

/// 40 items, so that a result for all of them is a bulk write.
struct JobWorld {
  explicit JobWorld(std::uint64_t seed = 1)
      : machine(seed),
        core(*engine::GraphCore::init(machine.env, "/g", kSchema, {}, manual_options())),
        graph(engine::Handles::graph(core)) {
    std::string rows;
    for (int i = 10; i < 50; ++i) {
      rows += item(std::to_string(i), -1);
      counts[std::to_string(i)] = -1;
    }
    EXPECT_GOOD(graph.load(rows_of(rows)));
  }

  std::vector<job::NodeResult> results(std::int64_t value) const {
    std::vector<job::NodeResult> all;
    all.reserve(counts.size());
    for (const auto& entry : counts) all.push_back({{entry.first}, {value}});
    return all;
  }
  void remove(const std::string& id) {
    EXPECT_GOOD(graph.apply({RemoveNode{{id}}}));
    counts.erase(id);
  }
  void expect_counts() const {
    std::map<std::string, std::int64_t> actual;
    const auto found =
        graph.read()->query("query q() { match { $i: Item } return { $i.slug, $i.count } }");
    for (const auto& row : found->rows)
      actual[*row[0].as<std::string>()] = *row[1].as<std::int64_t>();
    EXPECT_EQ(actual, counts);
  }
  job::Lease claimed_job() {
    return job::claim(graph, job::submit(graph, {.external = "x", .write = {"count"}})->id)
        ->lease();
  }

  SimMachine machine;
  std::shared_ptr<engine::GraphCore> core;
  Graph graph;
  std::map<std::string, std::int64_t> counts;
};

struct ModelJob {
  job::JobId id;
  std::vector<job::NodeResult> results;
  State state = State::kSubmitted;
  std::uint64_t token = 0;
  std::int64_t until_ms = 0;
};

void random_job_step(JobWorld& world, ModelJob& model, env::Random& random) {
  const job::Lease lease{model.id, model.token - (random.u64() % 3 == 0 ? 1 : 0)};
  const bool is_running = model.state == State::kRunning;
  const bool holds = is_running && lease.token == model.token;
  const bool is_open = is_running || model.state == State::kSubmitted;
  const std::int64_t now_ms = world.machine.clock.now_ms();
  const auto check = [&](const Result<job::Outcome>& outcome, bool is_allowed, State next,
                         ErrorCode refusal) {
    EXPECT_EQ(code_of(outcome), is_allowed ? std::nullopt : std::optional(refusal))
        << text_of(outcome);
    if (is_allowed) model.state = next;
    return is_allowed;
  };
  constexpr ErrorCode kEnded = ErrorCode::precondition_failed;
  Graph& graph = world.graph;
  const std::uint64_t choice = random.u64() % 12;
  if (choice < 4) {
    const bool is_free = is_open && (!is_running || model.until_ms <= now_ms);
    if (!check(job::claim(graph, model.id, 2'000), is_free, State::kRunning,
               is_open ? ErrorCode::busy : kEnded))
      return;
    ++model.token;
    model.until_ms = now_ms + 2'000;
  } else if (choice == 4) {
    if (check(job::renew(graph, lease, 2'000), holds, State::kRunning, ErrorCode::fenced))
      model.until_ms = now_ms + 2'000;
  } else if (choice == 5) {
    check(job::fail(graph, lease, "why"), holds, State::kFailed, ErrorCode::fenced);
  } else if (choice == 6) {
    check(job::cancel(graph, model.id), is_open || model.state == State::kCancelled,
          State::kCancelled, kEnded);
  } else if (choice < 9) {
    check(job::resume(graph, model.id), model.state != State::kSucceeded, State::kSubmitted,
          kEnded);
  } else if (check(job::publish(graph, lease, model.results), holds, State::kSucceeded,
                   ErrorCode::fenced)) {
    for (auto& entry : world.counts) entry.second = static_cast<std::int64_t>(model.id.value);
    EXPECT_EQ(job::status(graph, model.id)->skipped, model.results.size() - world.counts.size());
  }
}

TEST(Jobs, RandomHistoriesMatchAModel) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    JobWorld world(seed);
    env::SeededRandom random(seed);
    std::vector<ModelJob> jobs;
    for (int step = 0; step < 200 && !HasFailure(); ++step) {
      SCOPED_TRACE(fmt::format("seed {}, step {}", seed, step));
      if (step % 20 == 0) {
        ASSERT_GOOD(job::submit(world.graph, {.external = "x", .write = {"count"}}));
        jobs.push_back({{jobs.size() + 1}, world.results(std::ssize(jobs) + 1)});
      }
      if (step % 10 == 3) world.remove(std::to_string(10 + (random.u64() % 40)));
      if (random.u64() % 2 == 0) world.machine.clock.advance_ms(1'000);
      ModelJob& model = random.u64() % 2 == 0 ? jobs.back() : jobs[random.u64() % jobs.size()];
      random_job_step(world, model, random);
      EXPECT_EQ(job::status(world.graph, model.id)->state, model.state);
      EXPECT_EQ(job::status(world.graph, model.id)->token, model.token);
      world.expect_counts();
    }
    EXPECT_GE(job::list(world.graph, {.state = State::kSucceeded})->size(), 3U);
    EXPECT_EQ(findings_of(world.graph.verify()), "");
  }
}

TEST(Jobs, CancelledWhileItsFilesAreWrittenThenPublishesNothing) {
  JobWorld world;
  const job::Lease lease = world.claimed_job();
  world.core->failpoints().arm(env::Failpoint::staging_after_files, [&]() -> Status {
    EXPECT_EQ(job::status(world.graph, lease.job)->state, State::kPublishing);
    EXPECT_GOOD(job::cancel(world.graph, lease.job));
    return Unit{};
  });

  EXPECT_EQ(code_of(job::publish(world.graph, lease, world.results(7))), ErrorCode::fenced);

  world.expect_counts();
  EXPECT_EQ(findings_of(world.graph.verify()), "");
}

TEST(Jobs, NodeDeletedWhileTheFilesAreWrittenThenStaysDeleted) {
  JobWorld world;
  const job::Lease lease = world.claimed_job();
  world.core->failpoints().arm(env::Failpoint::staging_after_files, [&]() -> Status {
    world.remove("10");
    return Unit{};
  });

  const auto outcome = job::publish(world.graph, lease, world.results(7));

  ASSERT_GOOD(outcome);
  EXPECT_EQ(outcome->skipped, 1U);
  for (auto& entry : world.counts) entry.second = 7;
  world.expect_counts();
}

TEST(Jobs, SupersededRunnerThenNeitherPublishesNorFailsTheJob) {
  JobWorld world;
  const job::JobId id = job::submit(world.graph, {.algorithm = "kcore", .write = {"count"}})->id;
  const auto read = [&]() -> Result<Graph> {
    BRAID_TRY(job::resume(world.graph, id));
    return world.graph;
  };

  const auto outcome =
      engine::run_job({read, [&](const auto& body) { return body(world.graph); }}, id, {});

  EXPECT_EQ(code_of(outcome), ErrorCode::fenced);
  world.expect_counts();
  EXPECT_EQ(job::run(world.graph, id)->written, 40U);
}

TEST(Jobs, ResumeInATransactionThenCannotBypassThePinCheck) {
  JobWorld world;
  world.claimed_job();
  Transaction transaction;
  transaction.operations.push_back({"job", "resume", "1"});

  EXPECT_EQ(code_of(world.graph.commit(transaction)), ErrorCode::unsupported);
}

TEST(Jobs, StreamInPagesThenReportsItsEnd) {
  JobWorld world;
  const job::JobId id = world.claimed_job().job;
  job::StreamOptions options{.type = "Item", .batch_rows = 10, .batches_max = 2};
  for (const bool has_more : {true, false}) {
    const auto page =
        job::stream(world.graph, id, options, [](std::string_view) { return Status(Unit{}); });
    ASSERT_GOOD(page);
    EXPECT_EQ(page->rows, 20U);
    EXPECT_EQ(page->has_more, has_more);
    options.cursor = page->cursor;
  }
}

}  // namespace
}  // namespace braid::graph_test
