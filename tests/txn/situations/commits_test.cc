// SPDX-License-Identifier: Apache-2.0
// Situations in which other databases lost or undid what was committed, because a cleanup, another
// writer or an error came at the wrong moment.
#include "situation_fixture.h"
#include "txn/write/intent_recovery.h"

namespace braid::graph_test {
namespace {

namespace fs = std::filesystem;
using env::Failpoint;

/// Changes of more than three rows go into files, and are confirmed however small these are.
engine::CoreOptions staging_options() {
  engine::CoreOptions options = manual_options();
  options.inline_budget.rows_max = 3;
  options.confirm_bytes_min = 1;
  return options;
}

CleanupOptions last_only() {
  CleanupOptions options;
  options.keep_commits = 1;
  return options;
}

std::shared_ptr<engine::GraphCore> make_graph(SimMachine& machine) {
  auto core = *engine::GraphCore::init(machine.env, kPath, kSchema, {}, staging_options());
  EXPECT_GOOD(handle_of(*core).load(rows_of(items(0, 10)), keyed("first")));
  return core;
}

void reopen(SimMachine& machine, std::shared_ptr<engine::GraphCore>& core) {
  core.reset();
  auto opened = engine::GraphCore::open(machine.env, kPath, staging_options());
  ASSERT_GOOD(opened);
  core = *std::move(opened);
}

/// The same now, after all that tidies up, and for whoever opens it next.
void expect_lasting(SimMachine& machine, std::shared_ptr<engine::GraphCore>& core,
                    const std::string& rows) {
  EXPECT_EQ(export_of(*core), rows);
  EXPECT_GOOD(handle_of(*core).optimize({.compact_all = true}));
  EXPECT_GOOD(handle_of(*core).cleanup(last_only()));
  EXPECT_EQ(export_of(*core), rows);
  ASSERT_NO_FATAL_FAILURE(reopen(machine, core));
  EXPECT_EQ(export_of(*core), rows);
  EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
}

// 9: a cleanup removed the files that a writer had written and not published yet.
TEST(Situation9, ACleanupKeepsTheFilesOfAWriteUnderWay) {
  for (const Failpoint point : {Failpoint::staging_after_arm, Failpoint::staging_after_files,
                                Failpoint::staging_after_confirm}) {
    SCOPED_TRACE(name_of(point));
    SimMachine machine;
    auto core = make_graph(machine);
    int cleanups = 0;
    core->failpoints().arm(point, [&] {
      cleanups += 1;
      EXPECT_GOOD(handle_of(*core).optimize({.compact_all = true}));
      EXPECT_GOOD(handle_of(*core).cleanup(last_only()));
      return Status(Unit{});
    });
    ASSERT_GOOD(handle_of(*core).load(rows_of(items(10, 20)), keyed("second")));
    core->failpoints().disarm(point);

    EXPECT_GT(cleanups, 0);
    expect_lasting(machine, core, items(0, 20));
  }
}

// 9: nor those of a writer that died, as long as its write may still be published.
TEST(Situation9, ACleanupKeepsTheFilesOfAWriteThatOthersWillFinish) {
  SimMachine machine;
  auto core = make_graph(machine);
  core->failpoints().arm(Failpoint::staging_after_confirm, [&] {
    machine.files.halt_after(0);
    return Status(Error(ErrorCode::io_error, "the process is gone"));
  });
  EXPECT_EQ(code_of(handle_of(*core).load(rows_of(items(10, 20)), keyed("second"))),
            ErrorCode::outcome_unknown);
  core.reset();
  machine.files.crash(1, env::CrashMode::kLoseUnsynced);
  ASSERT_NO_FATAL_FAILURE(reopen(machine, core));
  core->failpoints().arm(Failpoint::recovery_before_look,
                         [] { return Status(Error(ErrorCode::io_error, "not now")); });
  for (int i = 0; i < 2; ++i) {
    ASSERT_GOOD(handle_of(*core).optimize({.compact_all = true}));
    ASSERT_GOOD(handle_of(*core).cleanup(last_only()));
  }
  EXPECT_EQ(export_of(*core), items(0, 10));
  core->failpoints().disarm(Failpoint::recovery_before_look);

  ASSERT_GOOD(core->intents().end_all());
  expect_lasting(machine, core, items(0, 20));
}

/// Rows that are asked for before, and come after, something else has happened.
std::vector<LoadSource> slow_rows(const std::string& text, const std::function<void()>& meanwhile) {
  std::vector<LoadSource> slow = rows_of(text);
  slow[0].read = [=, read = slow[0].read, is_first = true](char* out, std::size_t size) mutable {
    if (std::exchange(is_first, false)) meanwhile();
    return read(out, size);
  };
  return slow;
}

// 10: two overwrites were prepared from one version; the second one removed the first one's files.
TEST(Situation10, TheSecondOverwriteOfAVersionIsRefusedAndTheFirstStays) {
  for (const int rows : {3, 20}) {  // in the record; in files
    SCOPED_TRACE(rows);
    SimMachine machine;
    auto core = make_graph(machine);
    const auto overtake = [&] {
      EXPECT_GOOD(handle_of(*core).load(rows_of(items(30, 30 + rows)),
                                        keyed("fast", LoadMode::kOverwrite)));
    };
    std::vector<LoadSource> slow = rows_of(items(60, 60 + rows));
    if (rows == 3) {
      slow = slow_rows(items(60, 60 + rows), overtake);
    } else {
      core->failpoints().arm(Failpoint::staging_after_files, [&] {
        core->failpoints().disarm(Failpoint::staging_after_files);
        overtake();
        return Status(Unit{});
      });
    }

    EXPECT_EQ(code_of(handle_of(*core).load(std::move(slow), keyed("slow", LoadMode::kOverwrite))),
              ErrorCode::read_set_changed);
    expect_lasting(machine, core, items(30, 30 + rows));
  }
}

/// Something that is asked of a graph with the items 0 to 9, and what it has afterwards.
struct Work {
  const char* name;
  std::function<std::optional<Error>(engine::GraphCore&)> run;
  std::string after;
};

template <class T>
std::optional<Error> error_of(const Result<T>& result) {
  return result ? std::nullopt : std::optional(result.error());
}

Work load_work(const char* name, const std::string& text, LoadMode mode, std::string after) {
  const auto run = [=](engine::GraphCore& core) {
    return error_of(handle_of(core).load(rows_of(text), keyed("work", mode)));
  };
  return {name, run, std::move(after)};
}

/// The disk fails at the `calls`-th call of the work, and `times` in all; false if it did not need
/// so many.
bool fail_within(const Work& work, std::uint64_t calls, std::uint64_t times) {
  const std::string before = items(0, 10);
  SimMachine machine(calls + 1);
  auto core = make_graph(machine);
  machine.files.reset_counters();
  machine.files.fail({.after_calls = calls, .times = times});
  const std::optional<Error> error = work.run(*core);
  const bool was_hit = machine.files.counters().total() > calls;
  machine.files.clear_faults();
  reopen(machine, core);
  if (testing::Test::HasFatalFailure()) return false;
  EXPECT_GOOD(core->intents().end_all());

  const std::string text = export_of(*core);
  const bool may_be_there = !error || error->code() == ErrorCode::outcome_unknown;
  const bool may_be_absent = error.has_value();
  EXPECT_TRUE((may_be_there && text == work.after) || (may_be_absent && text == before))
      << (error ? to_string(*error) : "success") << "\n"
      << text;
  const std::optional<Error> again = work.run(*core);
  EXPECT_FALSE(again) << to_string(*again);
  expect_lasting(machine, core, work.after);
  return was_hit;
}

// 14: an error raised behind the commit point set off the undoing, which took a whole store along.
TEST(Situation14, AnErrorAtAnyCallLeavesAllOfAChangeOrNothing) {
  const auto tidy = [](engine::GraphCore& core) {
    const auto optimized = handle_of(core).optimize({.compact_all = true});
    return optimized ? error_of(handle_of(core).cleanup(last_only())) : error_of(optimized);
  };
  const std::vector<Work> works = {
      load_work("a record", items(10, 12), LoadMode::kAppend, items(0, 12)),
      load_work("files", items(10, 20), LoadMode::kAppend, items(0, 20)),
      load_work("an overwrite", items(5, 15, 2), LoadMode::kOverwrite, items(5, 15, 2)),
      {"optimize and cleanup", tidy, items(0, 10)}};
  for (const Work& work : works) {
    for (const std::uint64_t times : {std::uint64_t{1}, UINT64_MAX}) {
      std::uint64_t calls = 0;
      bool was_hit = true;
      for (; was_hit && !testing::Test::HasFailure(); ++calls) {
        SCOPED_TRACE(fmt::format("{}: {} calls, then {} errors", work.name, calls, times));
        was_hit = fail_within(work, calls, times);
      }
      EXPECT_GT(calls, 2U) << work.name;
    }
  }
}

// 19: a writer was paused, another took over and cleaned up, the first woke and "succeeded". Here
// nobody takes over a graph that is held, but its directory can be replaced by a copy.
TEST(Situation19, AWriterThatWasReplacedWhileItSleptChangesNothing) {
  const ScratchDirectory scratch;
  const std::string path = scratch.path("g");
  const std::string aside = scratch.path("aside");
  OpenOptions at_once;
  at_once.lock_wait_ms = 0;
  auto sleeper = Graph::init(path, kSchema);
  ASSERT_GOOD(sleeper);
  ASSERT_GOOD(sleeper->load(rows_of(items(0, 10)), keyed("first")));
  fs::remove(path + "/LOCK");  // as people do who think that it was left behind
  EXPECT_EQ(code_of(Graph::open(path, at_once)), ErrorCode::locked);
  fs::rename(path, aside);
  fs::copy(aside, path, fs::copy_options::recursive);

  auto next = Graph::open(path, at_once);
  ASSERT_GOOD(next);
  ASSERT_GOOD(next->load(rows_of(items(10, 20)), keyed("second")));
  ASSERT_GOOD(next->optimize({.compact_all = true}));
  ASSERT_GOOD(next->cleanup(last_only()));
  EXPECT_EQ(code_of(sleeper->load(rows_of(items(20, 30)), keyed("late"))), ErrorCode::fenced);
  static_cast<void>(sleeper->cleanup(last_only()).ok());  // if at all, then where it began
  ASSERT_GOOD(sleeper->close());
  ASSERT_GOOD(next->load(rows_of(items(30, 40)), keyed("third")));
  ASSERT_GOOD(next->close());

  const auto graph = Graph::open(path, at_once);
  ASSERT_GOOD(graph);
  for (const char* const slug : {"i00", "i09", "i10", "i19", "i30", "i39"}) {
    EXPECT_EQ(count_of(*graph, slug), 1) << slug;
  }
  EXPECT_EQ(count_of(*graph, "i20"), std::nullopt);
  EXPECT_EQ(findings_of(graph->verify()), "");
}

// 20: a refused change had taken a number; whoever waited for the commit with it waited for ever.
TEST(Situation20, RefusedChangesTakeNoNumberThatACommitIsKnownBy) {
  SimMachine machine;
  const auto core = make_graph(machine);
  engine::CoreOptions reading = staging_options();
  reading.open.read_only = true;
  const auto reader = *engine::GraphCore::open(machine.env, kPath, reading);
  LoadOptions elsewhere = keyed("elsewhere");
  elsewhere.if_commit = CommitId{};
  std::uint64_t number = 1;  // of the first load
  const auto put_next = [&] {
    number += 1;
    const auto receipt = handle_of(*core).load(rows_of(item(fmt::format("x{}", number), 1)), {});
    ASSERT_GOOD(receipt);
    EXPECT_EQ(receipt->version.value, number);
    EXPECT_EQ(receipt->sequence.value, number);
  };
  const std::vector<std::pair<ErrorCode, std::function<Result<Receipt>()>>> refusals = {
      {ErrorCode::key_conflict,
       [&] { return handle_of(*core).load(rows_of(items(9, 11)), keyed("r1")); }},
      {ErrorCode::key_conflict,
       [&] { return handle_of(*core).load(rows_of(items(5, 95)), keyed("r2")); }},
      {ErrorCode::precondition_failed,
       [&] { return handle_of(*core).load(rows_of(items(98, 99)), elsewhere); }},
      {ErrorCode::idempotency_conflict,
       [&] { return handle_of(*core).load(rows_of(items(98, 99)), keyed("first")); }},
      {ErrorCode::constraint_violation,
       [&] { return handle_of(*core).load(rows_of(link("i00", "nobody")), keyed("r3")); }},
      {ErrorCode::read_set_changed, [&] {  // by the committer itself
         return handle_of(*core).load(slow_rows(items(60, 62), put_next),
                                      keyed("r4", LoadMode::kOverwrite));
       }}};

  for (const auto& [code, refused] : refusals) {
    EXPECT_EQ(code_of(refused()), code);
    put_next();
    for (int i = 0; i < 3; ++i) {  // an idle log shows its last commit to those who follow it
      machine.workers.run_due();
      machine.clock.advance_ms(30);
    }
    EXPECT_EQ(count_of(*reader, fmt::format("x{}", number)), 1);
  }
}

}  // namespace
}  // namespace braid::graph_test
