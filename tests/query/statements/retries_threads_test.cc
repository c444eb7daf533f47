// SPDX-License-Identifier: Apache-2.0
// A statement that meets a conflict runs again, and keeps nobody waiting but on its own branch.
#include <atomic>
#include <functional>
#include <future>
#include <thread>

#include "braid/kv.h"
#include "engine/core/handles.h"
#include "engine/statements/statement_write.h"
#include "query/statements/fixture.h"
#include "support/deadline.h"
#include "support/mutation_fixture.h"

namespace braid::graph_test {
namespace {

using write::WhenTouched;

struct Increment {
  Language language;
  const char* text;
};
constexpr const char* kAddOne = "MATCH (a:Account {k: 1}) SET a.balance = a.balance + 1";

void in_eight_threads(const std::function<void(int)>& work) {
  std::vector<std::thread> threads;
  threads.reserve(8);
  for (int i = 0; i < 8; ++i) threads.emplace_back(work, i);
  for (std::thread& thread : threads) thread.join();
}

Graph one_account(const char* schema = kAccounts, const OpenOptions& options = {}) {
  Graph graph = *Graph::in_memory(schema, options);
  EXPECT_EQ(run(graph, "CREATE (:Account {k: 1, balance: 0})"), "");
  return graph;
}

TEST(ContendedStatements, EveryIncrementCommitsAndReturnsItsOwnValue) {
  for (const char* schema : {kAccounts, "schemaless"}) {
    Graph graph = one_account(schema);
    std::vector<std::string> returned(200);

    in_eight_threads([&](int thread) {
      for (int i = thread; i < 200; i += 8)
        returned[static_cast<std::size_t>(i)] =
            run(graph, fmt::format("{} RETURN a.balance", kAddOne));
    });

    for (int i = 1; i <= 200; ++i)
      EXPECT_EQ(std::ranges::count(returned, fmt::format("[{}]", i)), 1) << i;
    EXPECT_EQ(run(graph, "MATCH (a) RETURN a.balance"), "[200]");
  }
}

TEST(ContendedStatements, InEveryLanguageAllCommit) {
  const std::vector<Increment> increments = {
      {Language::kGq, "query q() { update Account set { balance: balance + 1 } where k = 1 }"},
      {Language::kSparql,
       "DELETE { ?a ?p ?old } INSERT { ?a ?p ?new } WHERE { ?a ?p ?old "
       "FILTER(STRENDS(STR(?p), 'balance')) BIND(?old + 1 AS ?new) }"}};
  for (const Increment& increment : increments) {
    SCOPED_TRACE(increment.text);
    Graph graph = one_account();
    MutateOptions options;
    options.language = increment.language;

    in_eight_threads([&](int) {
      for (int i = 0; i < 5; ++i) EXPECT_GOOD(graph.mutate(increment.text, {}, options));
    });

    EXPECT_EQ(run(graph, "MATCH (a) RETURN a.balance"), "[40]");
  }
}

TEST(ContendedStatements, GraphqlUpdatesOfOneRowAllCommit) {
  Graph graph = one_account();
  MutateOptions options;
  options.language = Language::kGraphql;

  in_eight_threads([&](int thread) {
    for (int i = 1; i <= 5; ++i) {
      const std::string text = fmt::format(
          "mutation {{ updateAccount(where: {{k: {{eq: 1}}}}, set: {{balance: {}}}) {{ k }} }}",
          thread * 5 + i);
      EXPECT_GOOD(graph.mutate(text, {}, options));
    }
  });

  EXPECT_EQ(graph.read()->version(), Version{41});
}

TEST(ContendedStatements, AKeyThatAllThreadsSendIsAppliedOnce) {
  Graph graph = one_account();

  in_eight_threads([&](int thread) {
    auto options = in_cypher<MutateOptions>();
    for (int i = 0; i < 16; ++i) {
      options.key = std::to_string((i + thread / 2) % 16);
      EXPECT_EQ(run(graph, kAddOne, {}, options), "");
    }
  });

  EXPECT_EQ(run(graph, "MATCH (a) RETURN a.balance"), "[16]");
}

TEST(ContendedStatements, DomainOperationsCommitOnceWithTheirMutation) {
  Graph graph = one_account();

  in_eight_threads([&](int thread) {
    for (int i = 0; i < 5; ++i) {
      const Transaction both{{kv::put(fmt::format("{}.{}", thread, i), "v")}, kAddOne};
      EXPECT_GOOD(graph.commit(both, in_cypher<MutateOptions>()));
    }
  });

  EXPECT_EQ(run(graph, "MATCH (a) RETURN a.balance"), "[40]");
}

TEST(ContendedStatements, AProcedureRunsOutsideTheSequencerAndAPreconditionStillFails) {
  for (const bool is_conditional : {false, true}) {
    std::optional<Graph> graph;
    int runs = 0;
    OpenOptions opened;
    // In the sequencer, its write would wait for itself.
    opened.procedures.push_back({"rival", {}, {}, [&](const std::vector<Value>&) {
                                   if (++runs <= 2) {
                                     EXPECT_EQ(run(*graph, kAddOne), "");
                                   }
                                   return Procedure::Rows();
                                 }});
    graph = one_account(kAccounts, opened);
    auto options = in_cypher<MutateOptions>();
    if (is_conditional) options.if_version = Version{1};

    EXPECT_EQ(
        run(*graph, fmt::format("{} WITH a CALL rival() RETURN a.balance", kAddOne), {}, options),
        is_conditional ? "stale_version" : "[3]");
    EXPECT_EQ(runs, is_conditional ? 1 : 3);
  }
}

/// A statement on main that sets item "a", and whose runs the test scripts.
class ScriptedRuns : public testing::Test {
 protected:
  using Script = std::function<Status(int run, const write::Allowance& allowance)>;

  ScriptedRuns() {
    EXPECT_GOOD(put_item(*core_, "a", 0));
    EXPECT_GOOD(graph_.create_branch("dev", {}));
  }

  Result<Receipt> execute(const Script& script, const MutateOptions& options = {},
                          WhenTouched when_touched = WhenTouched::kPreparedOutside) {
    int runs = 0;
    auto plan = engine::repeatable_plan(options, when_touched);
    plan.build = [&](const table::Image& image) -> Result<table::BuiltChanges> {
      table::MutationBuilder builder(image, {table::content_hash_salt(core_->graph())});
      BRAID_TRY(builder.update(table_named(image, "Item"), "a", {{1, std::int64_t{-1}}}));
      BRAID_TRY(script(++runs, *plan.allowance));
      return std::move(builder).finish();
    };
    write::WriteRequest request;
    request.plan = [&](const auto&) -> Result<write::WriteRequest::Plan> { return plan; };
    return write::commit_request(**core_->writer(), request, options);
  }
  Status disturb() {
    BRAID_TRY(put_item(*core_, "a", ++rivals_));
    return Unit{};
  }
  /// Disturbs the statement twice, and calls `work` in its third run.
  Result<Receipt> behind_barrier(const std::function<Status()>& work,
                                 const MutateOptions& options = {}) {
    return execute([&](int run, const auto&) { return run < 3 ? disturb() : work(); }, options);
  }
  /// Starts a write of "a" in another thread, and returns when it waits.
  std::future<Result<Receipt>> waiting_write(const MutateOptions& options = {}) {
    auto answer = std::async(std::launch::async, [this, options] {
      return execute([](int, const auto&) { return Status(Unit{}); }, options);
    });
    const write::Gateway gateway = *(*core_->writer())->enter(write::Method::mutate, {});
    spin_while([&] { return gateway->waiting() == 0; });
    return answer;
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_ =
      *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, manual_options());
  Graph graph_ = engine::Handles::graph(core_);
  std::int64_t rivals_ = 0;
};

// C14
TEST_F(ScriptedRuns, BehindItsBarrierOtherBranchesDomainsAndMaintenanceGoOn) {
  const auto receipt = behind_barrier([&]() -> Status {
    int runs = 0;
    const Steps contended = [&](table::MutationBuilder& builder, const table::Image& image) {
      if (++runs < 3) {  // so that it needs a barrier of its own
        EXPECT_GOOD(put_item(*core_, "a", runs, on_branch("dev")));
      }
      return builder.insert(item_row(image, "a", 9));
    };
    BRAID_TRY(write::commit_request(
        **core_->writer(), request_of(*core_, "q", contended, WhenTouched::kPreparedOutside),
        on_branch("dev")));
    EXPECT_EQ(runs, 3);
    BRAID_TRY(graph_.commit({{kv::put("k", "v")}}));
    BRAID_TRY(graph_.optimize({}));
    BRAID_TRY(put_item(*core_, "unrelated", 1));
    return Unit{};
  });

  EXPECT_GOOD(receipt);
  EXPECT_EQ(count_of(*core_, "a"), -1);
}

TEST_F(ScriptedRuns, AWaitingWriterEndsAtItsOwnTimeLimitOrCancellation) {
  EXPECT_GOOD(behind_barrier([&]() -> Status {
    MutateOptions limited;
    limited.time_ms_max = 50;
    auto late = waiting_write(limited);
    machine_.clock.advance_ms(50);
    EXPECT_EQ(code_of(late.get()), ErrorCode::deadline_exceeded);
    MutateOptions cancellable;
    cancellable.cancellation.emplace();
    auto cancelled = waiting_write(cancellable);
    cancellable.cancellation->cancel();
    EXPECT_EQ(code_of(cancelled.get()), ErrorCode::cancelled);
    return Unit{};
  }));
}

TEST_F(ScriptedRuns, AFailureBehindTheBarrierReleasesIt) {
  std::future<Result<Receipt>> waiting;

  const auto failed = behind_barrier([&]() -> Status {
    waiting = waiting_write();
    return Error(ErrorCode::cancelled, "stop");
  });

  EXPECT_EQ(code_of(failed), ErrorCode::cancelled);
  EXPECT_GOOD(waiting.get());
}

TEST_F(ScriptedRuns, ClosingTheGraphEndsTheOwnerAndWhoWaits) {
  const auto closed = behind_barrier([&] {
    auto waiting = waiting_write();
    Status done = core_->close();
    EXPECT_EQ(code_of(waiting.get()), ErrorCode::unavailable);
    return done;
  });

  EXPECT_EQ(code_of(closed), ErrorCode::unavailable);
}

// C14
TEST_F(ScriptedRuns, OneThatReadsOtherRowsEachTimeGetsItsWholeBranch) {
  int runs = 0;
  std::future<Result<Receipt>> waiting;
  const Steps wandering = [&](table::MutationBuilder& builder, const table::Image& image) {
    const std::string slug = fmt::format("w{}", ++runs);
    if (runs < 4) {
      EXPECT_GOOD(put_item(*core_, slug, 1));
    } else {
      waiting = waiting_write();
    }
    return builder.insert(item_row(image, slug, 2));
  };

  EXPECT_GOOD(write::commit_request(
      **core_->writer(), request_of(*core_, "q", wandering, WhenTouched::kPreparedOutside), {}));

  EXPECT_EQ(runs, 4);
  EXPECT_GOOD(waiting.get());
}

TEST_F(ScriptedRuns, AllRunsShareOneTimeLimit) {
  MutateOptions options;
  options.time_ms_max = 100;
  std::vector<std::uint64_t> limits;

  const auto late = execute(
      [&](int, const write::Allowance& allowance) {
        limits.push_back(engine::limits_of_run(allowance, {.time_ms = 100}).time_ms);
        machine_.clock.advance_ms(60);
        return disturb();
      },
      options);

  EXPECT_EQ(code_of(late), ErrorCode::deadline_exceeded);
  EXPECT_EQ(limits, (std::vector<std::uint64_t>{100, 40}));
}

TEST_F(ScriptedRuns, TheTimeLimitEndsTheWritingOfDataFiles) {
  const std::string text = "UNWIND range(1, 3000) AS i CREATE (:Item {slug: '" +
                           std::string(500, 's') + "' + i, count: i})";
  MutateOptions options;
  options.language = Language::kCypher;
  options.key = "large";
  options.time_ms_max = 100;
  core_->failpoints().arm(env::Failpoint::staging_after_arm, [&]() -> Status {
    machine_.clock.advance_ms(100);
    return Unit{};
  });

  EXPECT_EQ(code_of(graph_.mutate(text, {}, options)), ErrorCode::deadline_exceeded);
  EXPECT_EQ(run(graph_, "MATCH (i:Item) RETURN count(*)"), "[1]");

  options.time_ms_max = 101;
  EXPECT_GOOD(graph_.mutate(text, {}, options));
  EXPECT_EQ(run(graph_, "MATCH (i:Item) RETURN count(*)"), "[3001]");
}

TEST_F(ScriptedRuns, TheCallersTimeLimitCountsFromItsBeginning) {
  MutateOptions options;
  options.caller = std::make_shared<const Caller>(
      Caller{.time_ms_max = 100, .began_ns = machine_.clock.steady_ns()});
  machine_.clock.advance_ms(50);
  int runs = 0;

  const auto late = execute(
      [&](int, const write::Allowance&) {
        ++runs;
        machine_.clock.advance_ms(60);
        return disturb();
      },
      options);

  ASSERT_EQ(code_of(late), ErrorCode::deadline_exceeded);
  EXPECT_EQ(runs, 1);
  EXPECT_EQ(late.error().details().back(), Error::Detail("limit", "100"));
}

TEST_F(ScriptedRuns, OnlyAQuickOneAfterSmallCommitsRunsInTheSequencer) {
  struct Case {
    std::int64_t first_run_ms;
    int rows_loaded;
    bool fails_inside;
    const char* places;
  };
  for (const Case& each : {Case{0, 0, false, "out in "}, Case{2, 0, false, "out out "},
                           Case{0, 40, false, "out out "}, Case{0, 0, true, "out in out "}}) {
    std::string places;
    const Script script = [&](int run, const write::Allowance& allowance) -> Status {
      places += allowance.is_in_sequencer ? "in " : "out ";
      EXPECT_EQ(engine::limits_of_run(allowance, {}).time_ms, allowance.is_in_sequencer ? 3U : 0U);
      if (allowance.is_in_sequencer && each.fails_inside)
        return Error(ErrorCode::deadline_exceeded, "too slow");
      if (run > 1) return Unit{};
      machine_.clock.advance_ms(each.first_run_ms);
      std::string rows;
      for (int i = 0; i < each.rows_loaded; ++i) rows += item(fmt::format("m{}", i), i);
      if (!rows.empty()) BRAID_TRY(graph_.load(rows_of(rows), {}));
      return disturb();
    };

    EXPECT_GOOD(execute(script, {}, WhenTouched::kPreparedAgain));
    EXPECT_EQ(places, each.places);
  }
}

}  // namespace
}  // namespace braid::graph_test
