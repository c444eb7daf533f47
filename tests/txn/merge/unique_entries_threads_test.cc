// SPDX-License-Identifier: Apache-2.0
// The unique values of large loads and merges: before they are applied, meanwhile, and after a
// crash.
#include <thread>

#include "base/env/real.h"
#include "txn/merge/bulk_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kAccounts = "node Account { id: String @key  code: String @unique }";

std::string account(std::string_view id, std::string_view code) {
  return fmt::format(R"({{"type":"Account","data":{{"id":"{}","code":"{}"}}}})", id, code) + "\n";
}

/// The account `a<i>` gets the code `i + shift`.
std::string accounts(int count, int shift = 0, const std::string& prefix = "") {
  std::string text;
  for (int i = 0; i < count; ++i)
    text += account(fmt::format("a{}", i), prefix + std::to_string(i + shift));
  return text;
}

struct AccountGraph {
  explicit AccountGraph(std::size_t keys_max = 1) {
    options.inline_budget.rows_max = 3;
    options.confirm_bytes_min = 1;
    options.load = {.rows_bytes = 1, .piece_rows = 4, .keys_max = keys_max};
    core = *engine::GraphCore::init(machine.env, "/g", kAccounts, {}, options);
  }
  std::optional<ErrorCode> put(const std::string& text, const std::string& branch = "main") const {
    return code_of(put_rows(handle_of(*core), branch, text));
  }
  bool holds(const char* id, const char* code) const {
    return count_matches(
               handle_of(*core),
               fmt::format("(a:Account {{code: '{}'}}) WHERE a.id + '' = '{}'", code, id)) == 1;
  }
  std::string findings() const { return findings_of(handle_of(*core).verify()); }

  SimMachine machine;
  engine::CoreOptions options = manual_options();
  std::shared_ptr<engine::GraphCore> core;
};

TEST(UniqueEntries, NotYetAppliedThenTheyAreFoundWithoutBeingInMemory) {
  const AccountGraph graph;
  ASSERT_FALSE(graph.put(accounts(400)));
  ASSERT_GOOD(handle_of(*graph.core).create_branch("side"));
  ASSERT_FALSE(graph.put(accounts(400, 1), "side"));
  EXPECT_TRUE(graph.holds("a7", "7"));
  ASSERT_GOOD(handle_of(*graph.core).merge("side"));

  // Each load has recorded a finder for each row. The unique entries would be 400 more.
  EXPECT_LT((*graph.core->root())->overlay->entries(), (2 * 400U) + 100U);
  EXPECT_TRUE(graph.holds("a7", "8"));
  EXPECT_EQ(graph.put(account("other", "400")), ErrorCode::constraint_violation);
  EXPECT_FALSE(graph.put(account("other", "0")));
  EXPECT_TRUE(graph.holds("other", "0"));
  EXPECT_EQ(graph.findings(), "");
}

TEST(UniqueEntries, LongValuesThatDifferAtTheirEndsThenEachIsFound) {
  const AccountGraph graph;
  const std::string prefix(3'000, 'x');
  ASSERT_FALSE(graph.put(accounts(20, 10, prefix)));

  for (const char* const end : {"10", "17", "29"})
    EXPECT_EQ(graph.put(account("other", prefix + end)), ErrorCode::constraint_violation);
  EXPECT_FALSE(graph.put(account("other", prefix + "1a")));
}

TEST(UniqueEntries, TwoWritersTakeOneValueThenTheLaterIsRefused) {
  const std::string few =
      account("b", "b") + account("c", "c") + account("d", "d") + account("e", "7");
  for (const std::size_t keys_max : {1U, 1'000U}) {
    for (const bool is_large_first : {false, true}) {
      const AccountGraph graph(keys_max);
      graph.core->failpoints().arm(env::Failpoint::staging_after_files, [&]() -> Status {
        graph.core->failpoints().disarm(env::Failpoint::staging_after_files);
        EXPECT_FALSE(graph.put(is_large_first ? accounts(20) : few));
        return Unit{};
      });

      EXPECT_EQ(graph.put(is_large_first ? few : accounts(20)), ErrorCode::constraint_violation);
      EXPECT_EQ(graph.findings(), "");
    }
  }
}

TEST(UniqueEntries, PowerCutAtAnyCallThenAllValuesAreTakenOrNone) {
  bool is_acknowledged = false;
  for (std::uint64_t calls = 0; !is_acknowledged && !HasFailure(); ++calls) {
    SCOPED_TRACE(calls);
    AccountGraph graph;
    graph.machine.files.halt_after(calls);
    is_acknowledged = !graph.put(accounts(6));
    graph.machine.files.halt_after(0);
    graph.core.reset();
    graph.machine.files.crash(calls, env::CrashMode::kLoseUnsynced);
    graph.core = *engine::GraphCore::open(graph.machine.env, "/g", graph.options);
    ASSERT_GOOD(graph.core->intents().end_all());

    const bool is_loaded = count_matches(handle_of(*graph.core), "(:Account)") > 0;
    EXPECT_TRUE(is_loaded || !is_acknowledged);
    EXPECT_EQ(graph.put(account("other", "5")).has_value(), is_loaded);
    EXPECT_EQ(graph.findings(), "");
  }
}

TEST(UniqueEntries, AppliedWhileAnotherThreadReadsThenNoValueIsMissed) {
  SimMachine machine;
  env::Env env{machine.files, env::real_env().clock, env::real_env().random, env::thread_workers()};
  engine::CoreOptions options = manual_options();
  options.load = {.rows_bytes = 1, .piece_rows = 4};
  const auto core = *engine::GraphCore::init(env, "/g", kAccounts, {}, options);
  for (int shift = 0; shift < 800; shift += 200) {
    ASSERT_GOOD(put_rows(handle_of(*core), "main", accounts(200, shift)));
    const std::jthread applier([&] { EXPECT_GOOD(core->drain_state()); });
    for (int i = 0; i < 200; i += 9)
      EXPECT_EQ(
          count_matches(handle_of(*core), fmt::format("(:Account {{code: '{}'}})", shift + i)), 1);
  }
}

}  // namespace
}  // namespace braid::graph_test
