// SPDX-License-Identifier: Apache-2.0
// A lost state is made again from the newest checkpoint that is whole, and never from another.
#include <atomic>
#include <set>
#include <thread>

#include "base/env/real.h"
#include "storage/state/rocks_state.h"
#include "support/deadline.h"
#include "support/flip.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

namespace fs = std::filesystem;
using Names = std::set<std::string>;

class Checkpointed : public testing::Test {
 protected:
  Checkpointed() {
    options_.inline_budget.rows_max = 3;
    options_.maintenance.checkpoint_records = 10;
    core_ = *engine::GraphCore::init(
        env_, path_, "node Item { slug: String @key  count: I64 @unique }", {}, options_);
  }

  /// One commit; one record, if of three rows at most.
  void add(int rows = 1) {
    std::string text;
    for (int i = 0; i < rows; ++i, ++items_) text += item(fmt::format("i{:03}", items_), items_);
    ASSERT_GOOD(handle_of(*core_).load(rows_of(text), keyed(std::to_string(items_))));
    rows_ += text;
  }
  std::string checkpoint() {
    return std::to_string(handle_of(*core_).optimize({.checkpoint = true})->checkpoint->value);
  }
  Names names() const {
    Names out;
    std::error_code none_there;
    for (const auto& entry : fs::directory_iterator(folder_, none_there)) {
      out.insert(entry.path().filename());
    }
    return out;
  }
  void lose_state_and_open() {
    core_.reset();
    fs::remove_all(path_ + "/state");
    core_ = *engine::GraphCore::open(env_, path_, options_);
    EXPECT_EQ(export_of(*core_), rows_);
  }
  /// Up to where a state would come from a checkpoint; 0: from none.
  std::uint64_t restored_position() {
    const recovery::Checkpoints checkpoints(env_, path_ + "/checkpoints", core_->log());
    const auto state = checkpoints.restore(scratch_.path("restored"));
    return state == nullptr ? 0 : state->applied().position.value;
  }

  const ScratchDirectory scratch_;
  const std::string path_ = scratch_.path("graph");
  const std::string folder_ = path_ + "/checkpoints/";
  env::ManualClock clock_;
  env::ManualWorkers workers_{clock_};
  env::Env env_{env::posix_file_system(), clock_, env::system_random(), workers_};
  engine::CoreOptions options_;
  std::shared_ptr<engine::GraphCore> core_;
  int items_ = 0;
  std::string rows_;
};

TEST_F(Checkpointed, LostStateThenOnlyLaterRecordsAreReplayed) {
  add();
  add();
  checkpoint();
  add();
  core_.reset();
  const std::string segment = path_ + "/log/00000000000000000001.seg";
  const std::string bytes = *env::read_file(env_.files, segment, 1 << 20);
  flip(segment, bytes.find("i000"));  // nobody can replay the first commit any more

  lose_state_and_open();

  EXPECT_TRUE(handle_of(*core_).load(rows_of(item("i001", 1)), keyed("2"))->replayed);
  core_.reset();
  options_.open.renew_state = true;
  EXPECT_EQ(code_of(engine::GraphCore::open(env_, path_, options_)), ErrorCode::corrupt);
  EXPECT_EQ(names(), Names{});
}

TEST_F(Checkpointed, ColdStateThenNoExportFoldOrCleanupFillsItsCache) {
  add();
  options_.inline_budget.rows_max = 500;
  lose_state_and_open();
  for (int commit = 0; commit < 40; ++commit) add(500);
  ASSERT_GOOD(core_->close());
  core_.reset();
  core_ = *engine::GraphCore::open(env_, path_, options_);
  const auto& state = dynamic_cast<const state::RocksState&>(*(*core_->root())->state);
  const std::uint64_t bytes_max = state.cached_bytes() + (128 << 10);  // seeks keep their blocks

  EXPECT_EQ(export_of(*core_).size(), rows_.size());
  EXPECT_LT(state.cached_bytes(), bytes_max);

  ASSERT_GOOD(handle_of(*core_).optimize({}));
  EXPECT_LT(state.cached_bytes(), bytes_max);

  CleanupOptions all_history;
  all_history.keep_commits = 1;
  EXPECT_GE(handle_of(*core_).cleanup(all_history)->entries_erased, 20'000U);
  EXPECT_LT(state.cached_bytes(), bytes_max);
}

// R4
TEST_F(Checkpointed, AnyFileIsDamagedThenVerifySaysSoAndTheOlderOneServes) {
  add();
  const std::string older = checkpoint();
  add();
  const std::string newer = checkpoint();
  ASSERT_EQ(restored_position() + 1, std::stoull(newer));
  for (const auto& file : fs::directory_iterator(folder_ + newer)) {
    if (file.file_size() == 0) continue;
    SCOPED_TRACE(file.path());
    flip(file.path(), file.file_size() / 2);

    EXPECT_EQ(restored_position() + 1, std::stoull(older));
    EXPECT_NE(findings_of(handle_of(*core_).verify()).find("checkpoints/" + newer),
              std::string::npos);
    flip(file.path(), file.file_size() / 2);
  }
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

// R4
TEST_F(Checkpointed, NoRecordVouchesForItThenTheLogServes) {
  add();
  std::string name = checkpoint();
  for (const char* const other : {"2", "999"}) {
    fs::rename(folder_ + std::exchange(name, other), folder_ + other);
    EXPECT_EQ(restored_position(), 0U);
    lose_state_and_open();
  }
  const std::string next = checkpoint();
  EXPECT_EQ(names(), Names{next});
}

TEST_F(Checkpointed, AheadOfTheLogThenItProvesALossAsTheStateWould) {
  add();
  core_.reset();
  fs::copy(path_, scratch_.path("older"), fs::copy_options::recursive);
  lose_state_and_open();
  const std::string kept = rows_;
  add();
  const std::uint64_t copied = std::stoull(checkpoint()) - 1;
  core_.reset();
  fs::rename(folder_, scratch_.path("older/checkpoints"));
  fs::remove_all(path_);
  fs::rename(scratch_.path("older"), path_);

  for (const bool has_state : {true, false}) {
    if (!has_state) fs::resize_file(path_ + "/state/CURRENT", 0);
    for (const bool read_only : {true, false}) {
      options_.open.read_only = read_only;
      const auto refused = engine::GraphCore::open(env_, path_, options_);
      ASSERT_EQ(code_of(refused), ErrorCode::corrupt);
      EXPECT_EQ(*refused.error().detail("position"), std::to_string(copied));
    }
  }
  fs::remove_all(folder_);
  rows_ = kept;
  lose_state_and_open();
}

TEST_F(Checkpointed, OfADamagedStateThenTheStateIsNamed) {
  for (int i = 0; i < 900; ++i) add();
  ASSERT_GOOD(handle_of(*core_).optimize({}));
  core_.reset();
  for (const auto& file : fs::directory_iterator(path_ + "/state")) {
    const bool has_keys = file.path().extension() == ".sst" && file.file_size() > 20'000;
    if (has_keys) flip(file.path(), file.file_size() / 2);  // of requests: no opening reads them
  }
  core_ = *engine::GraphCore::open(env_, path_, options_);

  const auto refused = handle_of(*core_).optimize({.checkpoint = true});

  ASSERT_EQ(code_of(refused), ErrorCode::corrupt);
  EXPECT_TRUE(refused.error().detail("directory")->ends_with("/state")) << text_of(refused);
}

TEST_F(Checkpointed, WithStrangeEntriesThenTheNextOneReplacesIt) {
  const std::vector<std::function<void(const std::string&)>> spoilers = {
      [](const std::string& path) { fs::create_symlink(path, path); },
      [](const std::string& path) { fs::create_symlink("nowhere", path); },
      [](const std::string& path) { fs::create_directory(path); }};
  std::string newest = checkpoint();
  for (const auto& spoil : spoilers) {
    spoil(folder_ + newest + "/strange");
    newest = checkpoint();
    EXPECT_EQ(names(), Names{newest});
  }
}

TEST_F(Checkpointed, TheyCannotBeRemovedThenTheStateIsRenewedAllTheSame) {
  add();
  const std::string made = checkpoint();
  fs::rename(folder_, scratch_.path("elsewhere"));
  fs::create_directory_symlink(scratch_.path("elsewhere"), path_ + "/checkpoints");
  options_.open.renew_state = true;

  lose_state_and_open();

  EXPECT_EQ(names(), Names{made});
}

TEST_F(Checkpointed, AFileHasGrownBeyondAllReasonThenItIsNeitherReadNorCopied) {
  add();
  const std::string name = checkpoint();
  fs::resize_file(folder_ + name + "/CURRENT", std::uint64_t{1} << 40);  // a hole

  EXPECT_EQ(restored_position(), 0U);
  EXPECT_NE(findings_of(handle_of(*core_).verify()).find("not what the log has recorded"),
            std::string::npos);
  lose_state_and_open();

  core_.reset();
  fs::resize_file(path_ + "/state/CURRENT", std::uint64_t{1} << 40);
  const auto reopened = engine::GraphCore::open(env_, path_, options_);
  ASSERT_GOOD(reopened);
  EXPECT_EQ(export_of(**reopened), rows_);
}

TEST_F(Checkpointed, AFileOfTheOpenStateHasGrownThenItIsNamedAndNotCopied) {
  add();
  checkpoint();
  for (const auto& file : fs::directory_iterator(path_ + "/state")) {
    if (file.path().extension() != ".sst") continue;
    fs::resize_file(file.path(), (std::uint64_t{1} << 30) + 1);  // a hole
  }

  const auto refused = handle_of(*core_).optimize({.checkpoint = true});

  ASSERT_EQ(code_of(refused), ErrorCode::corrupt);
  ASSERT_NE(refused.error().detail("file"), nullptr);
  EXPECT_NE(refused.error().detail("file")->find("/state/"), std::string::npos);
  add();
}

TEST_F(Checkpointed, TheirFolderCannotBeListedThenVerifySaysSo) {
  add();
  const std::string folder = path_ + "/checkpoints";
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");  // there is none yet

  std::ofstream(folder).close();
  EXPECT_NE(findings_of(handle_of(*core_).verify()).find("checkpoints"), std::string::npos);

  fs::remove(folder);
  fs::create_symlink(folder, folder);
  EXPECT_NE(findings_of(handle_of(*core_).verify()).find("checkpoints"), std::string::npos);
}

TEST_F(Checkpointed, TheTwoNewestWholeOnesStay) {
  add();
  checkpoint();
  const std::string second = checkpoint();
  const std::string third = checkpoint();
  EXPECT_EQ(names(), (Names{second, third}));
  fs::remove(folder_ + third + "/CURRENT");

  const std::string fourth = checkpoint();

  EXPECT_EQ(names(), (Names{second, fourth}));
}

TEST_F(Checkpointed, FilesOfItsTimeAreCleanedUpThenUniqueValuesAreStillKnown) {
  add(5);
  const std::string made = checkpoint();
  add(5);
  ASSERT_GOOD(handle_of(*core_).optimize({.compact_all = true}));
  CleanupOptions cleanup;
  cleanup.keep_commits = 1;
  ASSERT_GT(handle_of(*core_).cleanup(cleanup)->files_removed, 0U);
  ASSERT_FALSE(fs::exists(folder_ + made));

  lose_state_and_open();

  for (const int count : {2, 7}) {
    EXPECT_EQ(code_of(handle_of(*core_).load(rows_of(item("x", count)), {})),
              ErrorCode::constraint_violation);
  }
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(Checkpointed, TheBackgroundMakesThemEverMoreRarely) {
  Names seen;
  while (core_->log().tail().last < Position{60}) {
    add();
    ASSERT_GOOD(core_->drain_state());
    workers_.run_due();
    seen.merge(names());
    if (items_ == 25) lose_state_and_open();
  }
  // Each is one record behind 10, 11 + 10, 22 + 11, 34 + 17.
  EXPECT_EQ(seen, (Names{"11", "22", "34", "52"}));
}

TEST_F(Checkpointed, OneFailsThenItsFilesGoAndTheNextProcessDoesNotTryAtOnce) {
  for (int i = 0; i < 12; ++i) add();
  ASSERT_GOOD(handle_of(*core_).optimize({}));
  core_->failpoints().arm(env::Failpoint::commit_before_append,
                          [] { return Status(Error(ErrorCode::no_space, "full")); });

  EXPECT_EQ(code_of(handle_of(*core_).optimize({.checkpoint = true})), ErrorCode::no_space);
  lose_state_and_open();
  workers_.run_due();
  EXPECT_EQ(names(), Names{"failed"});
}

TEST_F(Checkpointed, WhatACrashLeftGoesAtTheNextOpening) {
  fs::create_directories(folder_ + "unfinished/file");
  fs::create_directories(folder_ + "unfinished.tmp/file");

  lose_state_and_open();

  EXPECT_EQ(names(), Names{});
}

TEST_F(Checkpointed, WhatALinkLeadsToIsNotRemoved) {
  checkpoint();
  fs::create_directories(scratch_.path("elsewhere/kept"));
  fs::create_directory_symlink(scratch_.path("elsewhere"), folder_ + "1");

  checkpoint();

  EXPECT_TRUE(fs::exists(scratch_.path("elsewhere/kept")));
}

TEST(CheckpointsBesideWriters, AreEachOfOneMoment) {
  const ScratchDirectory scratch;
  auto graph = Graph::init(scratch.path("g"), kSchema);
  std::atomic<bool> is_over{false};
  std::uint64_t rows = 0;
  std::thread writer([&] {
    while (!is_over) EXPECT_GOOD(graph->load(rows_of(item(std::to_string(rows++), 1))));
  });
  for (int i = 0; i < 5; ++i) EXPECT_GOOD(graph->optimize({.checkpoint = true}));
  is_over = true;
  writer.join();
  ASSERT_GOOD(graph->close());
  fs::remove_all(scratch.path("g/state"));
  fs::copy(*fs::directory_iterator(scratch.path("g/checkpoints")), scratch.path("g/state"));

  const auto report = Graph::open(scratch.path("g"))->verify();

  EXPECT_EQ(findings_of(report), "");
  EXPECT_EQ(report->rows, rows);
}

TEST(CheckpointsBesideClose, EndBeforeTheGraphHasAnotherOwner) {
  const ScratchDirectory scratch;
  auto graph = Graph::init(scratch.path("g"), kSchema);
  std::atomic<int> made{0};
  const auto keep_making = [&] {
    std::optional<ErrorCode> refusal;
    for (; !refusal; ++made) refusal = code_of(graph->optimize({.checkpoint = true}));
    EXPECT_EQ(refusal, ErrorCode::unavailable);
  };
  const std::jthread first(keep_making);
  const std::jthread second(keep_making);
  spin_while([&] { return made < 3; });

  EXPECT_GOOD(graph->close());

  EXPECT_FALSE(fs::exists(scratch.path("g/checkpoints/unfinished")));
  EXPECT_GOOD(Graph::open(scratch.path("g")));
}

}  // namespace
}  // namespace braid::graph_test
