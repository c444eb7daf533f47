// SPDX-License-Identifier: Apache-2.0
// A group that fails takes the committer's memory of recent writes with it. Changes that were
// prepared before are judged as if it had not: a disk's error is no conflict, and hides none.
#include "support/interleaving.h"
#include "support/staging_graph.h"
#include "support/tiers.h"
#include "txn/commit/recent_writes.h"

namespace braid::graph_test {
namespace {

using env::FileOperation;

const std::string kUpdate = "update Item set { count: 7 } where count < 4";

/// A staged change of a StagingGraph after its load, which is refused where others touch it.
struct StrictChange {
  const char* name;
  Result<Receipt> (*make)(engine::GraphCore& core);
  std::uint64_t nodes_updated;
  /// The counts of the items i000003 and i000004 afterwards.
  std::optional<std::int64_t> third;
  std::optional<std::int64_t> fourth;
};

Result<Receipt> update_five(engine::GraphCore& core) {
  return handle_of(core).mutate("query q() { " + kUpdate + " }", {}, {});
}
Result<Receipt> delete_five(engine::GraphCore& core) {
  return handle_of(core).mutate("query q() { delete Item where count < 4 }", {}, {});
}
Result<Receipt> overwrite_all(engine::GraphCore& core) {
  return handle_of(core).load(rows_of(many_items(1, 4) + many_items(5, 9)),
                              keyed("k", LoadMode::kOverwrite));
}

constexpr StrictChange kStrictChanges[] = {{"update", update_five, 5, 7, 4},
                                           {"delete", delete_five, 0, std::nullopt, 4},
                                           {"overwrite", overwrite_all, 0, 3, std::nullopt}};

/// Each call of this kind on the log fails in turn, once, under the change.
void make_beside_each_failure(const StrictChange& change, Confirms confirms,
                              FileOperation operation, ErrorCode code) {
  const std::uint64_t records = confirms == Confirms::all ? 3 : 2;
  for (std::uint64_t call = 0; call < records; ++call) {
    SCOPED_TRACE(fmt::format("{} {} of {}: {}", name_of(operation), call, records, name_of(code)));
    StagingGraph graph(confirms);
    ASSERT_GOOD(graph.load("rows"));
    graph.machine.files.fail(
        {.operation = operation, .path_part = "log/", .after_calls = call, .code = code});

    const auto receipt = change.make(*graph.core);

    ASSERT_GOOD(receipt);
    EXPECT_EQ(receipt->nodes_updated, change.nodes_updated);
    EXPECT_EQ(count_of(*graph.core, "i000003"), change.third);
    EXPECT_EQ(count_of(*graph.core, "i000004"), change.fourth);
    EXPECT_EQ(findings_of(handle_of(*graph.core).verify()), "");
  }
}

TEST(ForgottenWrites, TheLogFailsOnceUnderALoneStagedChangeThenItIsCommitted) {  // C22
  for (const StrictChange& change : kStrictChanges) {
    SCOPED_TRACE(change.name);
    for (const Confirms confirms : {Confirms::none, Confirms::all}) {
      make_beside_each_failure(change, confirms, FileOperation::write, ErrorCode::no_space);
      make_beside_each_failure(change, confirms, FileOperation::write, ErrorCode::io_error);
      make_beside_each_failure(change, confirms, FileOperation::sync, ErrorCode::io_error);
    }
  }
}

TEST(ForgottenWrites, ALoadHadMoreRowsThanAreRememberedThenOnlyItsRowsAreRefused) {  // C22
  BRAID_EXTENDED_ONLY();
  Interleaving graph;
  ASSERT_GOOD(handle_of(graph.core()).load(rows_of(item("a", 1) + item("z", 1)), {}));
  const auto load_and_fail = [&] {
    const std::string rows = many_items(0, commit::RecentWrites::kStagedRowsMax) + item("z", 50);
    ASSERT_GOOD(handle_of(graph.core()).load(rows_of(rows), keyed("large", LoadMode::kMerge)));
    graph.fail_a_group();
  };

  const auto untouched = graph.mutate("update Item set { count: 7 } where slug = \"a\"", [&] {
    const auto touched =
        graph.mutate("update Item set { count: 7 } where slug = \"z\"", load_and_fail);
    EXPECT_EQ(code_of(touched), ErrorCode::read_set_changed) << text_of(touched);
  });

  EXPECT_GOOD(untouched);
  EXPECT_EQ(count_of(graph.core(), "a"), 7);
  EXPECT_EQ(count_of(graph.core(), "z"), 50);
}

TEST(ForgottenWrites, OthersWroteBeforeAGroupFailedThenOnlyWhatTheyTouchedIsRefused) {  // C22
  struct Case {
    const char* name;
    std::string rows;
    std::optional<ErrorCode> answer;
    std::int64_t count;
  };
  const Case cases[] = {
      {"another row", item("b", 50), std::nullopt, 7},
      {"the row that was read", item("a", 50), ErrorCode::read_set_changed, 50},
      {"a phantom", item("b", 2), ErrorCode::read_set_changed, 1},
      {"a staged phantom", many_items(0, 40), ErrorCode::read_set_changed, 1},
  };
  for (const Case& other : cases) {
    SCOPED_TRACE(other.name);
    Interleaving graph;
    ASSERT_GOOD(handle_of(graph.core()).load(rows_of(item("a", 1)), {}));

    const auto answer = graph.mutate(kUpdate, [&] {
      ASSERT_GOOD(
          handle_of(graph.core()).load(rows_of(other.rows), keyed("other", LoadMode::kMerge)));
      graph.fail_a_group();
    });

    EXPECT_EQ(code_of(answer), other.answer) << text_of(answer);
    EXPECT_EQ(count_of(graph.core(), "a"), other.count);
  }
}

TEST(ForgottenWrites, ATwinUsesTheKeyWhileTheLogIsReadThenItsReceiptComesBeforeAConflict) {  // C8
  Interleaving graph;
  ASSERT_GOOD(handle_of(graph.core()).load(rows_of(item("a", 1)), {}));
  bool is_sent = false;
  const auto send_twin = [&](FileOperation operation, std::string_view) {
    if (operation != FileOperation::read || std::exchange(is_sent, true)) return;
    EXPECT_GOOD(graph.mutate(kUpdate, [] {}, false, keyed("k")));
  };
  const auto meanwhile = [&] {
    ASSERT_GOOD(handle_of(graph.core()).load(rows_of(item("b", 2)), {}));
    graph.fail_a_group();
    graph.files().set_hook(send_twin);
  };

  const auto answer = graph.mutate(kUpdate, meanwhile, false, keyed("k"));

  graph.files().set_hook(nullptr);
  ASSERT_GOOD(answer);
  EXPECT_TRUE(answer->replayed);
  EXPECT_EQ(answer->nodes_updated, 2U);
}

TEST(ForgottenWrites, TheLogCannotBeReadThenThatIsTheError) {
  for (std::uint64_t call = 0;; ++call) {
    Interleaving graph;
    ASSERT_GOOD(handle_of(graph.core()).load(rows_of(item("a", 1)), {}));

    const auto answer = graph.mutate(kUpdate, [&] {
      ASSERT_GOOD(handle_of(graph.core()).load(rows_of(item("b", 50)), {}));
      graph.fail_a_group();
      graph.files().fail({.operation = FileOperation::read, .after_calls = call});
    });

    if (answer && call > 0) break;
    ASSERT_EQ(code_of(answer), ErrorCode::io_error) << call << ": " << text_of(answer);
    EXPECT_EQ(count_of(graph.core(), "a"), 1);
  }
}

TEST(ForgottenWrites, GroupsKeepFailingThenUnavailableAndNoConflict) {
  Interleaving graph;
  ASSERT_GOOD(handle_of(graph.core()).load(rows_of(item("a", 1)), {}));
  int others = 0;
  const auto write_and_fail = [&] {
    ASSERT_GOOD(handle_of(graph.core()).load(rows_of(item(std::to_string(++others), 50)), {}));
    graph.fail_a_group();
  };

  const auto answer = graph.mutate("update Item set { count: 7 } where slug = \"a\"", [&] {
    write_and_fail();
    graph.files().set_hook([&](FileOperation operation, std::string_view) {
      if (operation == FileOperation::read) write_and_fail();
    });
  });

  graph.files().set_hook(nullptr);
  EXPECT_EQ(code_of(answer), ErrorCode::unavailable) << text_of(answer);
  EXPECT_EQ(count_of(graph.core(), "a"), 1);
}

}  // namespace
}  // namespace braid::graph_test
