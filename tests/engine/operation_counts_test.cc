// SPDX-License-Identifier: Apache-2.0
// What each kind of change asks of the disk and of the state, on each route. The numbers follow
// from the protocol, as said beside them; docs/decisions/0013-intents.md promises those of the log.
#include "env/file_system.h"
#include "state/memory_state.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kPath = "/g";

struct Cost {
  /// One for each group, as is its sync.
  std::uint64_t log_writes = 0;
  /// Of files, the log's too.
  std::uint64_t syncs = 0;
  /// Of directories, but for those in which folders were made: once for each of 256.
  std::uint64_t name_syncs = 0;
  std::uint64_t files_made = 0;
  /// One for each key or range that is looked for.
  std::uint64_t state_reads = 0;
  friend bool operator==(const Cost&, const Cost&) = default;
  friend std::ostream& operator<<(std::ostream& out, const Cost& cost) {
    return out << cost.log_writes << " log writes, " << cost.syncs << " syncs, " << cost.name_syncs
               << " syncs of names, " << cost.files_made << " files, " << cost.state_reads
               << " state reads";
  }
};

struct Size {
  int types = 3;
  /// Of history.
  int commits = 0;
  friend std::ostream& operator<<(std::ostream& out, const Size& size) {
    return out << size.types << " types, " << size.commits << " commits";
  }
};

/// BRAID_COMMITS: how many make a long history; 1,000 otherwise.
int many_commits() {
  const char* const wanted = std::getenv("BRAID_COMMITS");
  return wanted == nullptr ? 1'000 : std::atoi(wanted);
}

/// Changes of more than three rows are staged. All that is done once only has been done, all
/// effects are in the state, and nothing runs in the background.
class OperationCounts : public testing::TestWithParam<Size> {
 protected:
  void SetUp() override {
    std::string schema = kSchema;
    for (int i = 2; i < GetParam().types; ++i) {
      schema += fmt::format("node Other{} {{ slug: String @key }}\n", i);
    }
    engine::CoreOptions options = manual_options();
    options.log = {};
    // No segment ends here.
    options.log.segment_bytes_min += 4096 * static_cast<std::uint64_t>(GetParam().commits);
    options.log.segment_bytes_max = options.log.segment_bytes_min;
    options.inline_budget.rows_max = 3;
    auto made = engine::GraphCore::init(machine_.env, kPath, schema, {}, options);
    ASSERT_GOOD(made);
    core_ = *std::move(made);
    for (int i = 0; i < GetParam().commits; ++i) {
      const auto row = fmt::format(R"({{"type":"Other2","data":{{"slug":"{}"}}}})", i);
      ASSERT_GOOD(core_->load(rows_of(row), keyed(fresh_key())));
      if (i % 1'000 == 0) ASSERT_GOOD(core_->drain_state());
    }
    ASSERT_GOOD(core_->load(rows_of(items("old", 4)), keyed("old")));
    ASSERT_GOOD(core_->load(rows_of(item("a", 1)), keyed("a")));
    machine_.files.set_hook([this](env::FileOperation operation, std::string_view path) {
      const bool is_log = path.find("/log/") != std::string_view::npos;
      if (is_log && operation == env::FileOperation::write) ++log_writes_;
    });
  }

  static std::string items(const std::string& prefix, int count, std::int64_t value = 0) {
    std::string text;
    for (int i = 0; i < count; ++i) text += item(prefix + std::to_string(i), value);
    return text;
  }

  /// Of a change that succeeds.
  template <class Change>
  Cost cost_of(const Change& change) {
    EXPECT_GOOD(core_->drain_state());
    const std::size_t files = count_files(kPath);
    const std::uint64_t reads = state_reads();
    log_writes_ = 0;
    machine_.files.reset_counters();
    EXPECT_GOOD(change());
    const env::FileCounters counters = machine_.files.counters();
    return {log_writes_, counters.of(env::FileOperation::sync),
            counters.of(env::FileOperation::sync_directory) -
                counters.of(env::FileOperation::create_directory),
            count_files(kPath) - files, state_reads() - reads};
  }
  Cost cost_of_load(const std::string& text, LoadMode mode) {
    return cost_of([&] { return core_->load(rows_of(text), keyed(fresh_key(), mode)); });
  }
  Cost cost_of_mutation(const std::string& statements) {
    MutateOptions options;
    options.key = fresh_key();
    options.actor = "tester";
    return cost_of([&] { return core_->mutate("query q() { " + statements + " }", {}, options); });
  }
  std::string fresh_key() { return "k" + std::to_string(++keys_); }

  std::uint64_t state_reads() {
    return dynamic_cast<const state::MemoryState&>(*(*core_->root())->state).reads();
  }
  std::size_t count_files(const std::string& path) {
    std::size_t count = 0;
    const std::vector<std::string> names = *machine_.files.list(path);
    for (const std::string& name : names) {
      const std::string inner = env::join(path, name);
      count += machine_.files.stat(inner)->is_directory ? count_files(inner) : 1;
    }
    return count;
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
  std::uint64_t log_writes_ = 0;
  int keys_ = 0;
};

INSTANTIATE_TEST_SUITE_P(WhateverTheSize, OperationCounts,
                         testing::Values(Size{}, Size{.types = 200},
                                         Size{.commits = many_commits()}));

// One record, by one write and one sync. A key that the client chose is looked up once; the
// committer knows what was written since.
TEST_P(OperationCounts, OfInlineChangesAreOneWriteAndOneSync) {
  const auto inlined = [](std::uint64_t state_reads) { return Cost{1, 1, 0, 0, state_reads}; };
  constexpr std::uint64_t kKey = 1;
  constexpr std::uint64_t kRow = 1;
  EXPECT_EQ(cost_of_load(item("n", 1), LoadMode::kAppend), inlined(kKey + kRow));
  EXPECT_EQ(cost_of_load(item("a", 2), LoadMode::kMerge), inlined(kKey + kRow)) << "upsert";
  EXPECT_EQ(cost_of_mutation("insert Item { slug: \"m\", count: 1 }"), inlined(kKey + kRow));
  // `where` finds the row by its key, then the statement changes it by its id.
  EXPECT_EQ(cost_of_mutation("update Item set { count: 3 } where slug = \"a\""),
            inlined(kKey + 2 * kRow));
  // Whether there ever was an edge that would go with it.
  constexpr std::uint64_t kEdges = 1;
  EXPECT_EQ(cost_of_mutation("delete Item where slug = \"a\""), inlined(kKey + 2 * kRow + kEdges));
}

// One record however large the graph is. Its key is looked up in the committer, too, which is not
// told when that was done before.
TEST_P(OperationCounts, OfBranchesAreOneWriteAndOneSync) {
  BranchOptions options;
  options.actor = "tester";
  options.key = fresh_key();
  EXPECT_EQ(cost_of([&] { return core_->create_branch("b", options); }), (Cost{1, 1, 0, 0, 2}));
  options.key = fresh_key();
  EXPECT_EQ(cost_of([&] { return core_->delete_branch("b", options); }), (Cost{1, 1, 0, 0, 2}));
}

// Two records: armed, published. One file for the rows of one type, durable with its name before
// the second. The key is looked up before, and again when it is reserved.
TEST_P(OperationCounts, OfStagedChangesAreARecordAndAFileMore) {
  const auto staged = [](std::uint64_t state_reads) { return Cost{2, 3, 1, 1, state_reads}; };
  constexpr std::uint64_t kKey = 2;
  constexpr std::uint64_t kRows = 4;
  EXPECT_EQ(cost_of_load(items("n", 4), LoadMode::kAppend), staged(kKey + kRows));
  EXPECT_EQ(cost_of_load(items("old", 4, 7), LoadMode::kMerge), staged(kKey + kRows)) << "upsert";
  std::string inserts;
  for (const char* const slug : {"m0", "m1", "m2", "m3"}) {
    inserts += fmt::format("insert Item {{ slug: \"{}\", count: 1 }} ", slug);
  }
  EXPECT_EQ(cost_of_mutation(inserts), staged(kKey + kRows));
  // `where` goes over the table, then the statement changes each row by its id.
  constexpr std::uint64_t kScan = 1;
  const std::string where = " where slug in [\"old0\", \"old1\", \"old2\", \"old3\"]";
  EXPECT_EQ(cost_of_mutation("update Item set { count: 3 }" + where), staged(kKey + kScan + kRows));
  constexpr std::uint64_t kEdges = 1;  // as inline
  EXPECT_EQ(cost_of_mutation("delete Item" + where), staged(kKey + kScan + kRows + kEdges));
}

}  // namespace
}  // namespace braid::graph_test
