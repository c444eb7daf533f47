// SPDX-License-Identifier: Apache-2.0
// A transaction of graph rows and keys on a simulated disk that loses power at each call.
#include "txn/domain/kv_fixture.h"

namespace braid::graph_test {
namespace {

/// The parameter is the number of rows. 40 are written to a data file.
class KeyValueCrash : public testing::TestWithParam<int> {
 protected:
  static engine::CoreOptions options() {
    engine::CoreOptions options = manual_options();
    options.confirm_bytes_min = 1;
    return options;
  }
  static Transaction transaction() {
    return {{kv::cas("cursor", {.value = "1"}), kv::put("b", "2", "other")},
            insert_items("i", GetParam())};
  }
  /// Whether the transaction is there. Fails unless all of it is, or none.
  static bool is_there(engine::GraphCore& core) {
    const bool has_rows = !export_of(core).empty();
    EXPECT_EQ(count_of(core, fmt::format("i{}", GetParam() - 1)).has_value(), has_rows);
    EXPECT_EQ(entries_of(core), (has_rows ? Entries{{"cursor", "1"}} : Entries{}));
    EXPECT_EQ(entries_of(core, "other"), (has_rows ? Entries{{"b", "2"}} : Entries{}));
    return has_rows;
  }
};
INSTANTIATE_TEST_SUITE_P(Rows, KeyValueCrash, testing::Values(1, 40));

TEST_P(KeyValueCrash, APowerCutAtAnyCallLeavesRowsAndKeysBothOrNeither) {  // D4
  std::map<bool, int> outcomes;
  bool is_answered = false;
  for (std::uint64_t calls = 0; !is_answered; ++calls) {
    for (const env::CrashMode mode : {env::CrashMode::kLoseUnsynced, env::CrashMode::kRandom}) {
      SCOPED_TRACE(calls);
      SimMachine machine(calls + 1);
      auto core = *engine::GraphCore::init(machine.env, "/g", kSchema, {}, options());
      const backend::GraphDirectory directory(machine.env, "/g");
      ASSERT_GOOD(directory.write_format({backend::kFormat - 1, core->graph(), true}));
      machine.files.halt_after(calls);
      is_answered = handle_of(*core).commit(transaction(), with_key("k")).ok();
      machine.files.halt_after(0);
      core.reset();
      machine.files.crash(calls, mode);

      auto opened = engine::GraphCore::open(machine.env, "/g", options());
      ASSERT_GOOD(opened);
      core = *std::move(opened);
      ASSERT_GOOD(core->intents().end_all());
      const bool has_landed = is_there(*core);
      outcomes[has_landed] += 1;
      EXPECT_TRUE(has_landed || !is_answered);
      EXPECT_TRUE(!has_landed || directory.read_format()->format == backend::kFormat);
      const auto retried = handle_of(*core).commit(transaction(), with_key("k"));
      ASSERT_GOOD(retried);
      EXPECT_EQ(retried->replayed, has_landed);
      EXPECT_TRUE(is_there(*core));
      EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
    }
  }
  EXPECT_GT(outcomes[false], 0);
  EXPECT_GT(outcomes[true], 0);
}

TEST_P(KeyValueCrash, AFailureAtEachCommitPointIsSettledByTheRetry) {
  using enum env::Failpoint;
  for (const env::Failpoint point :
       {commit_before_append, commit_after_append, commit_after_publish}) {
    SCOPED_TRACE(name_of(point));
    SimMachine machine;
    const auto core = *engine::GraphCore::init(machine.env, "/g", kSchema, {}, options());
    core->failpoints().arm(point, [] { return Status(Error(ErrorCode::io_error, "injected")); });
    const bool is_answered = handle_of(*core).commit(transaction(), with_key("k")).ok();
    core->failpoints().disarm(point);

    EXPECT_EQ(is_there(*core), is_answered);
    const auto retried = handle_of(*core).commit(transaction(), with_key("k"));
    ASSERT_GOOD(retried);
    EXPECT_EQ(retried->replayed, is_answered);
    EXPECT_TRUE(is_there(*core));
    EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
  }
}

}  // namespace
}  // namespace braid::graph_test
