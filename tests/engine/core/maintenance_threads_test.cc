// SPDX-License-Identifier: Apache-2.0
// Writers, readers, folds and cleanups at the same time: no snapshot ever changes, the end is what
// the writers wrote, and nothing is left that nobody needs.
#include <array>
#include <atomic>
#include <map>
#include <thread>

#include "base/env/real.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr int kWriters = 3;
constexpr int kItems = 20;

std::string slug_of(int writer, int number) { return fmt::format("w{}-{}", writer, number); }

engine::CoreOptions options_of_test() {
  engine::CoreOptions options = small_options();
  options.inline_budget.rows_max = 6;
  options.maintenance.fold_bytes = 4'000;
  options.maintenance.fold_fragments = 4;
  options.maintenance.fold.small_fragments_max = 3;
  options.maintenance.fold.fragment_rows_max = 40;
  return options;
}

/// Each node's links as its edges say it, against a look at every link.
void expect_edges_agree(const engine::SnapshotCore& snapshot) {
  const table::Image& image = snapshot.image();
  const TableId links = image.schema().edge_type("Link")->id;
  std::map<std::string, std::uint64_t> scanned;
  ASSERT_GOOD(image.scan(links, [&](const table::StoredRow& row) -> Status {
    scanned[row.row.src] += 1;
    return Unit{};
  }));
  for (int number = 0; number < kItems; ++number) {
    const std::string node = slug_of(0, number);
    const auto found = scanned.find(node);
    const auto degree = image.degree(links, node, state::Direction::kOut);
    ASSERT_GOOD(degree);
    EXPECT_EQ(*degree, found == scanned.end() ? 0 : found->second) << node;
  }
}

class Churn {
 public:
  explicit Churn(engine::GraphCore& core) : core_(core) {}

  /// Merges items of its own, some more than a record carries; now and then with a link.
  void write(int writer, int commits) {
    env::Xoshiro256 chance(static_cast<std::uint64_t>(writer) + 1);
    for (int i = 0; i < commits; ++i) {
      std::string text;
      std::map<std::string, std::int64_t> written;
      const std::uint64_t rows = chance.one_in(8) ? 10 : 1 + chance.below(3);
      for (std::uint64_t row = 0; row < rows; ++row) {
        written[slug_of(writer, static_cast<int>(chance.below(kItems)))] = i;
      }
      for (const auto& [slug, count] : written) text += item(slug, count);
      if (chance.one_in(4)) text += link(written.begin()->first, written.rbegin()->first);
      const auto receipt = handle_of(core_).load(
          rows_of(text), keyed(fmt::format("{}-{}", writer, i), LoadMode::kMerge));
      ASSERT_GOOD(receipt);
      for (const auto& [slug, count] : written)
        last_[static_cast<std::size_t>(writer)][slug] = count;
    }
  }
  void read() { read(core_); }
  void read(engine::GraphCore& handle) {
    while (!done_) {
      const auto snapshot = handle.snapshot("main");
      ASSERT_GOOD(snapshot);
      const std::string before = export_of(**snapshot);
      expect_edges_agree(**snapshot);
      std::this_thread::yield();
      ASSERT_EQ(export_of(**snapshot), before);
    }
  }
  void maintain() {
    CleanupOptions retention;
    for (std::uint64_t i = 0; !done_; ++i) {
      retention.keep_commits = 1 + i % 4;
      ASSERT_GOOD(handle_of(core_).optimize({.compact_all = i % 3 == 0}));
      ASSERT_GOOD(handle_of(core_).cleanup(retention));
      cleanups_ += 1;
    }
  }
  void finish() { done_ = true; }
  int cleanups() const { return cleanups_; }
  void expect_last_writes() const {
    for (const auto& written : last_) {
      for (const auto& [slug, count] : written) EXPECT_EQ(count_of(core_, slug), count) << slug;
    }
  }

 private:
  engine::GraphCore& core_;
  std::atomic<bool> done_{false};
  std::atomic<int> cleanups_{0};
  std::array<std::map<std::string, std::int64_t>, kWriters> last_;
};

// T4 T15 G6 G7 G8
TEST(MaintenanceThreads, NoSnapshotChangesAndNothingIsLost) {
  auto made = engine::GraphCore::in_memory(env::real_env(), kSchema, options_of_test());
  ASSERT_GOOD(made);
  engine::GraphCore& core = **made;
  Churn churn(core);
  std::vector<std::thread> writers;
  for (int writer = 0; writer < kWriters; ++writer) {
    writers.emplace_back([&, writer] { churn.write(writer, 150); });
  }
  std::vector<std::thread> others;
  others.emplace_back([&] { churn.read(); });
  others.emplace_back([&] { churn.read(); });
  others.emplace_back([&] { churn.maintain(); });
  for (std::thread& writer : writers) writer.join();
  churn.finish();
  for (std::thread& other : others) other.join();

  EXPECT_GT(churn.cleanups(), 0);
  churn.expect_last_writes();
  EXPECT_EQ(findings_of(handle_of(core).verify()), "");
  CleanupOptions last_only;
  last_only.keep_commits = 1;
  ASSERT_GOOD(handle_of(core).optimize({.compact_all = true}));
  ASSERT_GOOD(handle_of(core).cleanup(last_only));
  EXPECT_EQ(handle_of(core).cleanup(last_only)->files_removed, 0U);
  churn.expect_last_writes();
  expect_edges_agree(**core.snapshot("main"));
  EXPECT_EQ(findings_of(handle_of(core).verify()), "");
}

TEST(MaintenanceThreads, WritersAndOtherHandlesContinueAcrossTruncations) {
  const ScratchDirectory scratch;
  engine::CoreOptions options = options_of_test();
  options.memory_state = false;
  options.open.lock_wait_ms = 60'000;
  options.maintenance.archive_file_bytes = 4'000;
  const auto made =
      engine::GraphCore::init(env::real_env(), scratch.path("g"), kSchema, {}, options);
  ASSERT_GOOD(made);
  options.open.read_only = true;
  const auto open = [&] {
    return engine::GraphCore::open(env::real_env(), scratch.path("g"), options);
  };
  const auto idle = open();
  const auto follower = open();
  ASSERT_TRUE(idle && follower);
  Churn churn(**made);
  const auto goes_on = [&] { return churn.cleanups() < 8 && !HasFailure(); };
  std::thread reader([&] { churn.read(**follower); });
  std::thread cleaner([&] { churn.maintain(); });
  std::thread verifier([&] {
    while (goes_on()) {
      const auto handle = open();
      ASSERT_GOOD(handle);
      EXPECT_EQ(findings_of(handle_of(**handle).verify()), "");
    }
  });
  int commits = 0;
  for (; goes_on(); ++commits) {
    EXPECT_GOOD(handle_of(**made).load(rows_of(item(slug_of(0, commits % kItems), commits)),
                                       keyed(std::to_string(commits), LoadMode::kMerge)));
  }
  churn.finish();
  for (std::thread* const thread : {&reader, &cleaner, &verifier}) thread->join();

  ASSERT_GOOD(handle_of(**made).cleanup({.keep_commits = 1, .older_than_ms = {}}));
  for (int i = std::max(0, commits - kItems); i < commits; ++i)
    EXPECT_EQ(count_of(**idle, slug_of(0, i % kItems)), i);
  EXPECT_EQ(handle_of(**follower).log("main", 0)->size(), static_cast<std::size_t>(commits));
  EXPECT_EQ(findings_of(handle_of(**made).verify()), "");
}

std::string items(int count, int value) {
  std::string text;
  for (int i = 0; i < count; ++i) text += item(fmt::format("n{}", i), value);
  return text;
}

// After the opening, the background looks at all of the state for what is to be folded.
TEST(MaintenanceThreads, OpenGraphKeepsNoFileFromACleanup) {  // G4
  const ScratchDirectory scratch;
  const std::string path = env::join(scratch.path(), "g");
  engine::CoreOptions options;
  options.memory_state = true;
  options.maintenance.in_background = false;
  auto core = engine::GraphCore::init(env::real_env(), path, kSchema, {}, options);
  ASSERT_GOOD(core);
  for (int round = 0; round < 2; ++round) {
    ASSERT_GOOD(handle_of(**core).load(rows_of(items(1'000, round)), keyed("", LoadMode::kMerge)));
    ASSERT_GOOD(handle_of(**core).optimize({.compact_all = true}));
  }
  for (int round = 0; round < 30; ++round) {
    ASSERT_GOOD(handle_of(**core).load(rows_of(items(1'000, round)), keyed("", LoadMode::kMerge)));
  }
  ASSERT_GOOD((*core)->close());
  core->reset();

  options.maintenance.in_background = true;
  core = engine::GraphCore::open(env::real_env(), path, options);
  ASSERT_GOOD(core);
  CleanupOptions last_only;
  last_only.keep_commits = 1;
  const auto cleaned = handle_of(**core).cleanup(last_only);
  ASSERT_GOOD(cleaned);
  EXPECT_EQ(cleaned->tables_cleaned, 1U);
  EXPECT_GT(cleaned->files_removed, 0U);
}

}  // namespace
}  // namespace braid::graph_test
