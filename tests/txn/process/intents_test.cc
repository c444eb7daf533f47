// SPDX-License-Identifier: Apache-2.0
// Processes that kill themselves at each step of a staged write; the next one, whatever it came
// for, finishes what was confirmed and removes what was not.
#include "base/env/failpoints.h"
#include "loop_request.h"
#include "process_support.h"

namespace braid::graph_test {
namespace {

using env::Failpoint;

class IntentsOfKilledProcesses : public testing::Test {
 protected:
  void SetUp() override {
    auto graph = Graph::init(path_, kSchema);
    ASSERT_GOOD(graph);
    ASSERT_GOOD(graph->close());
    std::ofstream(rows_path_) << rows_;
  }
  void load_and_die_at(Failpoint point) {
    const Ran killed = run({from_environment("BRAID_STAGED_LOAD"), path_, "k", rows_path_,
                            std::string(name_of(point))},
                           scratch_.path());
    ASSERT_EQ(killed.status, 128 + SIGKILL) << killed.err;
  }
  std::size_t files() const {
    std::size_t count = 0;
    const std::filesystem::path objects(path_ + "/objects");
    if (!std::filesystem::exists(objects)) return 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(objects)) {
      count += entry.is_regular_file() ? 1 : 0;
    }
    return count;
  }

  const ScratchDirectory scratch_;
  const std::string path_ = scratch_.path("graph");
  const std::string rows_path_ = scratch_.path("rows.jsonl");
  const std::string rows_ = loop_text("k", kStagedEvery - 1);
};

TEST_F(IntentsOfKilledProcesses, AreFinishedByAnyLaterCommandOnceConfirmed) {
  load_and_die_at(Failpoint::staging_after_confirm);
  const Ran other = run({binary(), "branch", "create", path_, "b"}, scratch_.path());
  ASSERT_EQ(other.status, 0) << other.err;

  const Ran listed = run({binary(), "recovery", "list", path_, "--format", "csv"}, scratch_.path());
  EXPECT_NE(listed.out.find(",published,confirmed,,"), std::string::npos) << listed.out;
  auto graph = Graph::open(path_);
  ASSERT_GOOD(graph);
  const auto commits = graph->log();
  ASSERT_GOOD(commits);
  ASSERT_EQ(commits->size(), 1U);
  EXPECT_EQ(commits->front().key, "k");
  EXPECT_EQ(commits->front().actor, "loop");
  EXPECT_EQ(graph->verify()->rows, kStagedRows);
  LoadOptions again;
  again.key = "k";
  again.actor = "loop";
  const auto receipt = graph->load(rows_of(rows_), again);
  ASSERT_GOOD(receipt);
  EXPECT_TRUE(receipt->replayed);
  EXPECT_EQ(receipt->commit, commits->front().id);
}

TEST_F(IntentsOfKilledProcesses, LeaveNoFileBehindBeforeThat) {
  for (const Failpoint point : {Failpoint::staging_after_arm, Failpoint::staging_after_files}) {
    SCOPED_TRACE(name_of(point));
    load_and_die_at(point);
    auto graph = Graph::open(path_);
    ASSERT_GOOD(graph);
    ASSERT_GOOD(graph->close());

    EXPECT_EQ(files(), 0U);
    const Ran listed =
        run({binary(), "recovery", "list", path_, "--format", "csv"}, scratch_.path());
    const char* const found =
        point == Failpoint::staging_after_arm ? ",rolled_back,no_effect," : ",rolled_back,partial,";
    EXPECT_NE(listed.out.find(found), std::string::npos) << listed.out;
    EXPECT_EQ(listed.out.find("under_way"), std::string::npos) << listed.out;
  }
}

/// Where the first of two processes is held, and whether it dies there.
class OneKeyOfTwoProcesses : public IntentsOfKilledProcesses,
                             public testing::WithParamInterface<std::tuple<Failpoint, bool>> {};

TEST_P(OneKeyOfTwoProcesses, IsAppliedOnce) {
  const auto [point, dies] = GetParam();
  const bool recovers = point == Failpoint::recovery_after_takeover;
  if (recovers) load_and_die_at(Failpoint::staging_after_confirm);
  const ScratchDirectory of_first;
  Process first({from_environment("BRAID_STAGED_LOAD"), path_, "k", rows_path_,
                 std::string(name_of(point)), "hold"},
                of_first.path());
  ASSERT_TRUE(wait_until([&] { return first.out() == "held\n"; })) << first.err();
  const auto retry = [&](const char* seconds) {
    return Words{binary(), "load", path_,  "--data", rows_path_, "--key",
                 "k",      "--as", "loop", "--wait", seconds};
  };

  const std::string refusal = run(retry("0"), scratch_.path()).err;
  EXPECT_TRUE(refusal.starts_with("error[busy]")) << refusal;
  EXPECT_NE(refusal.find("operation_id"), std::string::npos) << refusal;
  Process second(retry("120"), scratch_.path());
  if (dies) {
    first.kill();
  } else {
    ASSERT_EQ(first.finish(), 0);
  }
  ASSERT_EQ(second.finish(), 0) << second.err();

  const auto graph = Graph::open(path_);
  ASSERT_EQ(graph->log()->size(), 1U);
  EXPECT_EQ(graph->verify()->rows, kStagedRows);
  const std::string commit = graph->log()->front().id.to_string();
  EXPECT_TRUE(second.out().starts_with("commit: " + commit)) << second.out();
  EXPECT_EQ(first.out().ends_with(commit + "\n"), !dies);
  const bool is_confirmed =
      point != Failpoint::staging_after_arm && point != Failpoint::staging_after_files;
  EXPECT_EQ(second.out().ends_with("replayed: true\n"), is_confirmed || !dies);
}

INSTANTIATE_TEST_SUITE_P(AtEachStep, OneKeyOfTwoProcesses,
                         testing::Combine(testing::Values(Failpoint::staging_after_arm,
                                                          Failpoint::staging_after_files,
                                                          Failpoint::staging_after_confirm,
                                                          Failpoint::commit_after_publish,
                                                          Failpoint::recovery_after_takeover),
                                          testing::Bool()));

}  // namespace
}  // namespace braid::graph_test
