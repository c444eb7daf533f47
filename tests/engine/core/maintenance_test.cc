// SPDX-License-Identifier: Apache-2.0
// Folds, compaction and cleanup of a whole graph: content never changes, readers never notice, what
// nobody needs goes.
#include "engine/core/maintenance.h"

#include <set>

#include "base/env/file_system.h"
#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "support/graph_fixture.h"
#include "txn/commit/record.h"

namespace braid::graph_test {
namespace {

constexpr const char* kPath = "/g";

CleanupOptions keeping(std::uint64_t commits) {
  CleanupOptions options;
  options.keep_commits = commits;
  return options;
}

CleanupOptions since(std::int64_t duration_ms) {
  CleanupOptions options;
  options.older_than_ms = duration_ms;
  return options;
}

class MaintenanceTest : public testing::Test {
 protected:
  Graph graph() { return handle_of(*core_); }
  void SetUp() override {
    core_ = *engine::GraphCore::init(machine_.env, kPath, kSchema, {}, manual_options());
  }
  void reopen(const engine::CoreOptions& options = manual_options()) {
    if (core_ != nullptr) ASSERT_GOOD(core_->close());
    core_.reset();
    auto opened = engine::GraphCore::open(machine_.env, kPath, options);
    ASSERT_GOOD(opened);
    core_ = *std::move(opened);
  }
  void load(std::string text, const std::string& key, LoadMode mode = LoadMode::kMerge) {
    const auto loaded = graph().load(rows_of(std::move(text)), keyed(key, mode));
    ASSERT_GOOD(loaded);
  }
  /// Loads of several sizes, updates, and types that lose rows.
  void make_history() {
    std::string many;
    for (int i = 0; i < 40; ++i) many += item(fmt::format("i{:02}", i), i);
    for (int i = 0; i < 20; ++i)
      many += link(fmt::format("i{:02}", i), fmt::format("i{:02}", i + 1));
    load(many, "load");
    for (int i = 0; i < 10; ++i)
      load(item(fmt::format("i{:02}", 3 * i), 100 + i), fmt::format("u{}", i));
    load(item("x", 1) + link("x", "i00") + link("i00", "x"), "x");
    // Only these two links stay.
    load(link("i05", "i06") + link("x", "i00"), "cut", LoadMode::kOverwrite);
  }
  std::string exported() const { return export_of(*core_); }
  std::vector<std::string> paths_below(const std::string& root) {
    std::vector<std::string> out;
    const auto shards = machine_.files.list(root);
    if (!shards) return out;
    for (const std::string& shard : *shards) {
      const auto names = machine_.files.list(env::join(root, shard));
      if (!names) continue;
      for (const std::string& name : *names) out.push_back(env::join(env::join(root, shard), name));
    }
    return out;
  }
  std::set<std::string> files(const std::string& kind) {
    std::set<std::string> out;
    const std::string root = env::join(env::join(kPath, "objects"), kind);
    for (const std::string& path : paths_below(root)) {
      out.insert(path.substr(path.rfind('/') + 1));
    }
    return out;
  }
  /// Entries of the state that are versions of rows and edges.
  std::size_t versions() {
    EXPECT_GOOD(core_->drain_state());
    std::size_t count = 0;
    const auto root = *core_->root();
    for (const char* family : {"r", "o", "n"}) {
      EXPECT_GOOD(root->state->scan(family, family, [&](std::string_view, std::string_view) {
        ++count;
        return true;
      }));
    }
    return count;
  }
  /// More than a record carries.
  static std::string noted_items() {
    std::string text;
    for (int i = 0; i < 40; ++i) {
      text += fmt::format(
          R"({{"type":"Item","data":{{"slug":"i{:02}","count":{},"note":"a telling note"}}}})"
          "\n",
          i, i);
    }
    return text;
  }
  void spoil_a_note(const std::string& path);
  void expect_whole() { EXPECT_EQ(findings_of(graph().verify()), ""); }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
};

// T15
TEST_F(MaintenanceTest, OptimizeChangesNoContentAndNoCommit) {
  make_history();
  const std::string before = exported();
  const auto commits = graph().log("main", 0);

  const auto report = graph().optimize({});

  ASSERT_GOOD(report);
  EXPECT_EQ(report->tables_folded, 2U);
  EXPECT_EQ(exported(), before);
  EXPECT_EQ(graph().log("main", 0)->size(), commits->size());
  EXPECT_EQ(graph().log("main", 1)->front().content_hash, commits->front().content_hash);
  expect_whole();
  reopen();
  EXPECT_EQ(exported(), before);
  expect_whole();
  const auto again = graph().optimize({});
  ASSERT_GOOD(again);
  EXPECT_EQ(again->tables_folded, 0U);
}

TEST_F(MaintenanceTest, FoldedRowsThatAreNoNumbersAreNoDamage) {
  const auto core = engine::GraphCore::in_memory(machine_.env, "node Point { x: F64 y: [F32] }",
                                                 manual_options());
  ASSERT_GOOD(core);
  ASSERT_GOOD(handle_of(**core).load(
      rows_of(R"({"type":"Point","data":{"x":"NaN","y":["NaN",-0.0]}})"), keyed("load")));
  ASSERT_GOOD(handle_of(**core).optimize({}));
  EXPECT_EQ(findings_of(handle_of(**core).verify()), "");
}

// G8
TEST_F(MaintenanceTest, CleanupGivesHistoryUpAndRemovesWhatNobodyReads) {
  make_history();
  const std::string before = exported();
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  const auto fragments = files("fragments");
  ASSERT_GT(versions(), 0U);

  const auto nothing = graph().cleanup({});
  ASSERT_GOOD(nothing);
  EXPECT_EQ(nothing->tables_cleaned, 0U);
  EXPECT_EQ(nothing->files_removed, 0U);
  EXPECT_GT(versions(), 0U);

  const auto report = graph().cleanup(keeping(1));
  ASSERT_GOOD(report);
  EXPECT_EQ(report->tables_cleaned, 2U);
  EXPECT_EQ(versions(), 0U);
  EXPECT_EQ(files("fragments").size(), 2U);
  EXPECT_EQ(files("index").size(), 1U);
  EXPECT_EQ(report->files_removed, fragments.size() - 2 + 1);
  EXPECT_EQ(exported(), before);
  expect_whole();
  reopen();
  EXPECT_EQ(exported(), before);
  expect_whole();
}

TEST_F(MaintenanceTest, RowsRemovedByFragmentsThatAreGoneAreNotMissed) {
  for (int i = 0; i < 40; ++i) load(item(fmt::format("i{:02}", i), i), fmt::format("k{}", i));
  ASSERT_GOOD(graph().mutate("query q() { delete Item where count < 35 }", {}, {}));
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  ASSERT_GOOD(graph().cleanup(keeping(1)));

  ASSERT_EQ(files("fragments").size(), 1U);
  expect_whole();
}

TEST_F(MaintenanceTest, CommitsGoOnAboveTheFloor) {
  make_history();
  ASSERT_GOOD(graph().optimize({}));
  ASSERT_GOOD(graph().cleanup(keeping(1)));
  load(item("i00", 7) + item("new", 8), "after");
  load(link("i05", "new"), "cut again", LoadMode::kOverwrite);
  EXPECT_EQ(count_of(*core_, "i00"), 7);
  EXPECT_EQ(count_of(*core_, "i03"), 101);
  const std::string before = exported();
  ASSERT_GOOD(graph().optimize({}));
  ASSERT_GOOD(graph().cleanup(keeping(1)));

  EXPECT_EQ(exported(), before);
  EXPECT_EQ(versions(), 0U);
  expect_whole();
  // A key that is there is still a conflict, a receipt still the answer.
  EXPECT_EQ(code_of(graph().load(rows_of(item("new", 1)), keyed("again", LoadMode::kAppend))),
            ErrorCode::key_conflict);
  const std::string same = item("i00", 7) + item("new", 8);
  EXPECT_TRUE(graph().load(rows_of(same), keyed("after", LoadMode::kMerge))->replayed);
}

// G7
TEST_F(MaintenanceTest, SnapshotKeepsWhatItShows) {
  make_history();
  const auto early = *core_->snapshot("main");
  const std::string was = export_of(*early);
  load(item("i00", 500) + item("i01", 501), "later");
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  const auto held = graph().cleanup(keeping(1));
  ASSERT_GOOD(held);
  EXPECT_EQ(held->tables_cleaned, 0U);
  EXPECT_EQ(export_of(*early), was);

  const auto late = *core_->snapshot("main");
  load(item("i02", 502), "latest");
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  EXPECT_EQ(export_of(*early), was);
  EXPECT_EQ(count_of(*late, "i02"), 2);
  expect_whole();
}

TEST_F(MaintenanceTest, SnapshotThatIsLetGoOpensTheWay) {
  make_history();
  auto early = *core_->snapshot("main");
  load(item("i00", 500), "later");
  ASSERT_GOOD(graph().optimize({}));
  ASSERT_GOOD(graph().cleanup(keeping(1)));
  EXPECT_GT(versions(), 0U);
  early.reset();
  ASSERT_GOOD(graph().cleanup(keeping(1)));
  EXPECT_EQ(versions(), 0U);
}

// G7
TEST_F(MaintenanceTest, RetentionKeepsTheCommitsThatItNames) {
  make_history();
  ASSERT_GOOD(graph().optimize({}));
  load(item("i00", 500), "later");
  const auto kept = graph().cleanup(keeping(3));
  ASSERT_GOOD(kept);
  ReadAt at;
  at.revision = "main~2";
  EXPECT_GOOD(core_->snapshot(at));
  at.revision = "main~3";
  EXPECT_EQ(code_of(core_->snapshot(at)), ErrorCode::history_reclaimed);
  const auto raised = graph().cleanup(keeping(2));
  ASSERT_GOOD(raised);
  EXPECT_EQ(raised->tables_cleaned, 2U);
  expect_whole();
}

TEST_F(MaintenanceTest, OfOneCommitTheOnlyOneIsKept) {
  load(item("a", 1), "one");
  ASSERT_GOOD(graph().optimize({}));
  EXPECT_EQ(graph().cleanup(keeping(2))->tables_cleaned, 0U);
  EXPECT_EQ(graph().cleanup(keeping(1))->tables_cleaned, 1U);
  EXPECT_EQ(count_of(*core_, "a"), 1);
  EXPECT_EQ(versions(), 0U);
  expect_whole();
}

TEST_F(MaintenanceTest, RetentionByTimeKeepsWhatTheGraphWasThen) {
  make_history();
  ASSERT_GOOD(graph().optimize({}));
  machine_.clock.advance_ms(10'000);
  load(item("i00", 500), "later");
  machine_.clock.advance_ms(10'000);
  EXPECT_EQ(graph().cleanup(since(60'000))->tables_cleaned, 0U);
  // Fifteen seconds ago the graph was as the fold has it.
  EXPECT_EQ(graph().cleanup(since(15'000))->tables_cleaned, 2U);
  expect_whole();
}

TEST_F(MaintenanceTest, OptionsOutOfBoundsAreRefused) {
  EXPECT_EQ(code_of(graph().cleanup(keeping(0))), ErrorCode::bad_request);
  EXPECT_EQ(code_of(graph().cleanup(since(-1))), ErrorCode::bad_request);
  engine::CoreOptions reading = manual_options();
  reading.open.read_only = true;
  const auto reader = engine::GraphCore::open(machine_.env, kPath, reading);
  ASSERT_GOOD(reader);
  EXPECT_EQ(code_of(handle_of(**reader).optimize({})), ErrorCode::read_only);
  EXPECT_EQ(code_of(handle_of(**reader).cleanup({})), ErrorCode::read_only);
}

// No commit has to come first.
TEST_F(MaintenanceTest, CleanupMendsWhatAFailedOneLeftOfTheLog) {
  load(item("a", 1), "a");
  machine_.files.fail(
      {.operation = env::FileOperation::write, .path_part = "/log/", .times = 1'000});
  EXPECT_EQ(code_of(graph().cleanup({})), ErrorCode::unavailable);
  machine_.files.clear_faults();

  const auto again = graph().cleanup({});

  ASSERT_GOOD(again);
  load(item("b", 2), "b");
  reopen();
  EXPECT_EQ(exported(), item("a", 1) + item("b", 2));
  expect_whole();
}

// What one could not remove keeps the next from nothing.
TEST_F(MaintenanceTest, CleanupGoesOnWhereAFileCannotBeRemovedAtFirst) {
  make_history();
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  const env::FileFault stays{.operation = env::FileOperation::remove, .path_part = "/fragments/"};
  env::FileFault always = stays;
  always.times = 1'000;
  machine_.files.fail(always);
  EXPECT_EQ(code_of(graph().cleanup(keeping(1))), ErrorCode::io_error);
  machine_.files.clear_faults();

  machine_.files.fail(stays);
  const auto cleaned = graph().cleanup(keeping(1));
  ASSERT_GOOD(cleaned);
  EXPECT_GT(cleaned->entries_erased, 0U);
  EXPECT_EQ(files("fragments").size(), 2U);
  expect_whole();
}

TEST_F(MaintenanceTest, ReadOnlyHandleRetainsFilesOnlyWhileItHasASnapshot) {  // G2
  make_history();
  ASSERT_GOOD(graph().optimize({}));
  engine::CoreOptions reading = manual_options();
  reading.open.read_only = true;
  auto reader = *engine::GraphCore::open(machine_.env, kPath, reading);
  EXPECT_EQ(export_of(*reader), exported());
  EXPECT_EQ(run_cleanup(*core_, keeping(1), [] { return true; })->entries_erased, 0U);  // it yields
  EXPECT_FALSE(graph().cleanup(keeping(1))->kept_for_reader);
  load(item("i00", 500), "later");
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  EXPECT_EQ(export_of(*reader), exported());  // it follows folds, too
  EXPECT_EQ(findings_of(handle_of(*reader).verify()), "");
  auto snapshot = *reader->snapshot("main");
  ASSERT_GOOD(reader->close());
  reader.reset();
  EXPECT_TRUE(graph().cleanup(keeping(1))->kept_for_reader);
  snapshot.reset();
  EXPECT_GT(graph().cleanup(keeping(1))->files_removed, 0U);
}

// The state is made again from the log although fragments of the log's commits are gone.
TEST_F(MaintenanceTest, StateIsMadeAgainAfterCleanup) {
  make_history();
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  ASSERT_GOOD(graph().cleanup(keeping(1)));
  load(item("i00", 500), "later");
  const std::string before = exported();
  ASSERT_GOOD(core_->close());
  core_.reset();
  // The memory state of these tests is always made again.
  reopen();
  EXPECT_EQ(exported(), before);
  expect_whole();
  ASSERT_GOOD(graph().cleanup(keeping(2)));
  EXPECT_EQ(exported(), before);
  expect_whole();
}

TEST_F(MaintenanceTest, RowsOfACommitThatWasCleanedUpAreReclaimedHistory) {
  make_history();
  const auto commits = *graph().log("main", 0);
  const std::string load = commits.back().id.to_string();
  ASSERT_EQ(graph().show(load)->rows.size(), 60U);
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  EXPECT_EQ(graph().show(load)->rows.size(), 60U);
  ASSERT_GOOD(graph().cleanup(keeping(1)));

  EXPECT_EQ(code_of(graph().show(load)), ErrorCode::history_reclaimed);
  EXPECT_EQ(graph().log("main", 0)->size(), commits.size());
  EXPECT_GOOD(graph().show(commits.front().id.to_string()));
}

// ---- damage -------------------------------------------------------------------------------------

TEST_F(MaintenanceTest, DamagedOrMissingDeletionVectorIsCorruptAndFound) {
  std::string many;
  for (int i = 0; i < 40; ++i) many += item(fmt::format("i{:02}", i), i);
  load(many, "load");
  load(item("i07", 100), "one");
  ASSERT_GOOD(graph().optimize({}));
  const auto paths = paths_below("/g/objects/deletes");
  ASSERT_EQ(paths.size(), 1U);
  const std::string& path = paths.front();
  const std::string bytes = *env::read_file(machine_.files, path, 1 << 20);
  for (const std::size_t at : {std::size_t{0}, std::size_t{9}, bytes.size() - 1}) {
    std::string spoilt = bytes;
    spoilt[at] = static_cast<char>(spoilt[at] ^ 1);
    ASSERT_GOOD(env::replace_file(machine_.files, path, spoilt));
    reopen();
    const auto snapshot = *core_->snapshot("main");
    EXPECT_EQ(code_of(engine::export_jsonl(*snapshot, {},
                                           [](std::string_view) -> Status { return Unit{}; })),
              ErrorCode::corrupt);
    EXPECT_NE(findings_of(graph().verify()), "");
  }
  ASSERT_GOOD(machine_.files.remove(path));
  reopen();
  EXPECT_NE(findings_of(graph().verify()), "");
  ASSERT_GOOD(env::replace_file(machine_.files, path, bytes));
  reopen();
  expect_whole();
}

/// One changed byte in the middle of a value that no other row depends on.
void MaintenanceTest::spoil_a_note(const std::string& path) {
  std::string bytes = *env::read_file(machine_.files, path, 1 << 20);
  const std::size_t at = bytes.find("a telling note");
  ASSERT_NE(at, std::string::npos);
  bytes[at] = 'A';
  ASSERT_GOOD(env::replace_file(machine_.files, path, bytes));
}

// G7
TEST_F(MaintenanceTest, CleanupKeepsWhatADamagedFoldWasMadeFrom) {
  load(noted_items(), "load");
  const std::string before = exported();
  ASSERT_GOOD(graph().optimize({}));
  load(item("i07", 100), "one");
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  const std::string after = exported();
  ASSERT_NE(after, before);
  const auto root = *core_->root();
  const auto& folds = root->layers->tables().begin()->second->folds;
  ASSERT_FALSE(folds.empty());
  const std::string& object = folds.back()->fragments.at(0).pin->object;
  const auto paths = paths_below("/g/objects/fragments");
  const auto found = std::find_if(paths.begin(), paths.end(), [&](const std::string& path) {
    return path.find(object) != std::string::npos;
  });
  ASSERT_NE(found, paths.end());
  const std::string folded = *found;
  const std::string bytes = *env::read_file(machine_.files, folded, 1 << 20);
  spoil_a_note(folded);
  reopen();

  const auto refused = graph().cleanup(keeping(1));
  EXPECT_EQ(code_of(refused), ErrorCode::corrupt);
  EXPECT_EQ(*refused.error().detail("file"), folded);
  EXPECT_EQ(paths_below("/g/objects/fragments").size(), 2U);

  ASSERT_GOOD(env::replace_file(machine_.files, folded, bytes));
  reopen();
  ASSERT_GOOD(graph().cleanup(keeping(1)));
  EXPECT_EQ(exported(), after);
  expect_whole();
}

TEST_F(MaintenanceTest, WrongValueOfADamagedFragmentIsNotWrittenAgain) {
  load(noted_items(), "load");
  const std::string before = exported();
  const auto paths = paths_below("/g/objects/fragments");
  ASSERT_EQ(paths.size(), 1U);
  const std::string bytes = *env::read_file(machine_.files, paths[0], 1 << 20);
  spoil_a_note(paths[0]);
  reopen();

  ASSERT_GOOD(graph().load(rows_of(item("fresh", 1)), keyed("fresh")));
  EXPECT_EQ(code_of(graph().optimize({.compact_all = true})), ErrorCode::corrupt);
  EXPECT_EQ(code_of(graph().load(rows_of(item("i07", 9)), keyed("m", LoadMode::kMerge))),
            ErrorCode::corrupt);
  EXPECT_EQ(code_of(graph().load(rows_of(item("i07", 9)), keyed("o", LoadMode::kOverwrite))),
            ErrorCode::corrupt);
  // Nothing was made worse: the file put back, all is well.
  ASSERT_GOOD(env::replace_file(machine_.files, paths[0], bytes));
  reopen();
  EXPECT_EQ(exported(), item("fresh", 1) + before);
  expect_whole();
}

TEST_F(MaintenanceTest, DirectoryWithTheNameOfAFileStopsNoSweep) {
  make_history();
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  const std::string shard = env::parent_of(paths_below("/g/objects/fragments").front());
  const std::string odd = env::join(shard, "01ARZ3NDEKTSV4RRFFQ69G5FAV-0.arrow");
  ASSERT_GOOD(machine_.files.create_directory(odd));
  ASSERT_GOOD(graph().cleanup(keeping(1)));
  EXPECT_EQ(files("fragments").size(), 3U);  // two, and the odd one
}

// ---- in the background --------------------------------------------------------------------------

TEST_F(MaintenanceTest, BackgroundFoldsWhatHasComeTogether) {
  engine::CoreOptions options = manual_options();
  options.maintenance.in_background = true;
  options.maintenance.fold_bytes = 200;
  reopen(options);
  make_history();
  const std::string before = exported();
  ASSERT_GOOD(core_->drain_state());
  machine_.workers.run_until_idle();

  const auto& tables = (*core_->root())->layers->tables();
  const auto folds = std::count_if(tables.begin(), tables.end(),
                                   [](const auto& table) { return !table.second->folds.empty(); });
  EXPECT_GE(folds, 1);
  EXPECT_EQ(exported(), before);
  expect_whole();
}

// Fragments that no look-up asks together are not folded for their number, until there are many.
TEST_F(MaintenanceTest, BackgroundLetsFragmentsBeThatAreApart) {
  engine::CoreOptions options = manual_options();
  options.maintenance.in_background = true;
  options.maintenance.fold_fragments = 3;
  options.maintenance.fold_fragments_apart = 5;
  options.inline_budget.rows_max = 0;  // each load is a fragment
  reopen(options);
  const auto folds = [&] {
    EXPECT_GOOD(core_->drain_state());
    machine_.workers.run_until_idle();
    std::size_t count = 0;
    for (const auto& table : (*core_->root())->layers->tables())
      count += table.second->folds.size();
    return count;
  };
  for (int i = 0; i < 4; ++i) load(item(fmt::format("i{}", i), i), fmt::format("load {}", i));
  EXPECT_EQ(folds(), 0U);
  load(item("i4", 4), "load 4");
  EXPECT_EQ(folds(), 1U);  // five of them
  for (int i = 0; i < 2; ++i) load(item("i1", 10 + i), fmt::format("again {}", i));
  EXPECT_EQ(folds(), 1U);
  load(item("i1", 12), "again 2");
  EXPECT_EQ(folds(), 2U);  // three that may have i1
  expect_whole();
}

// Damage to one table is no reason for the rows of the others to pile up.
TEST_F(MaintenanceTest, TableThatCannotBeFoldedKeepsNoOtherFromIt) {
  engine::CoreOptions options = manual_options();
  options.inline_budget.rows_max = 0;  // each load is fragments
  reopen(options);
  load(item("i0", 0) + link("i0", "i0"), "a");
  load(item("i0", 1), "b");
  load(link("i0", "i0"), "c");
  const auto& tables = (*core_->root())->layers->tables();
  ASSERT_EQ(tables.size(), 2U);
  const std::string damaged = tables.begin()->second->pinned.front().pin->object;
  const TableId other = tables.rbegin()->first.first;
  for (const std::string& file : paths_below("/g/objects/fragments")) {
    if (file.ends_with(damaged)) {
      ASSERT_GOOD(machine_.env.files.remove(file));
    }
  }
  options.maintenance.in_background = true;
  options.maintenance.fold_fragments = 1;
  reopen(options);
  machine_.workers.run_until_idle();
  for (const auto& [key, layers] : (*core_->root())->layers->tables()) {
    EXPECT_EQ(layers->folds.size(), key.first == other ? 1U : 0U);
  }
}

// Under a clock that the log refuses, or in a directory that was moved away.
TEST_F(MaintenanceTest, BackgroundWritesNoFoldThatCannotBePublished) {
  make_history();
  engine::CoreOptions options = manual_options();
  options.maintenance.in_background = true;
  options.maintenance.fold_bytes = 500;
  const std::int64_t now_ms = machine_.clock.now_ms();
  machine_.clock.set_ms(0);
  reopen(options);
  std::size_t touched = 0;
  machine_.files.set_hook([&](env::FileOperation, std::string_view path) {
    touched += path.find("/objects/fragments/") != std::string_view::npos ? 1 : 0;
  });
  machine_.workers.run_until_idle();
  machine_.files.set_hook(nullptr);
  EXPECT_EQ(touched, 0U);

  machine_.clock.set_ms(now_ms);
  constexpr std::int64_t kLaterMs = 60'000;
  machine_.clock.advance_ms(kLaterMs);
  machine_.workers.run_until_idle();
  const auto& tables = (*core_->root())->layers->tables();
  EXPECT_TRUE(std::any_of(tables.begin(), tables.end(),
                          [](const auto& table) { return !table.second->folds.empty(); }));
}

// What had come together before the graph was opened counts, too.
TEST_F(MaintenanceTest, BackgroundFoldsWhatWasThereWhenTheGraphWasOpened) {
  make_history();
  const std::string before = exported();
  engine::CoreOptions options = manual_options();
  options.maintenance.in_background = true;
  options.maintenance.fold_bytes = 500;
  reopen(options);
  machine_.workers.run_until_idle();

  const auto& tables = (*core_->root())->layers->tables();
  EXPECT_TRUE(std::any_of(tables.begin(), tables.end(),
                          [](const auto& table) { return !table.second->folds.empty(); }));
  EXPECT_EQ(exported(), before);
  expect_whole();
}

}  // namespace
}  // namespace braid::graph_test
