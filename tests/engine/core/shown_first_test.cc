// SPDX-License-Identifier: Apache-2.0
// What a process that follows may see, and when, whatever fails at the log: never more than the
// writer's own process shows (C15), and in the end all that was acknowledged.
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

using env::FileOperation;
constexpr const char* kPath = "/g";

/// A writer and a follower of one graph on a disk that fails.
class Pair {
 public:
  explicit Pair(std::uint64_t seed) : machine_(seed) {
    core_ = *engine::GraphCore::init(machine_.env, kPath, kSchema, {}, manual_options());
    follow();
  }
  engine::GraphCore& core() { return *core_; }
  engine::GraphCore& follower() { return *follower_; }
  env::SimFileSystem& files() { return machine_.files; }

  void follow() {
    engine::CoreOptions options = manual_options();
    options.open.read_only = true;
    follower_ = *engine::GraphCore::open(machine_.env, kPath, options);
  }
  void stop_following() { follower_.reset(); }
  Result<Receipt> load(const std::string& slug) {
    return handle_of(*core_).load(rows_of(item(slug, 1)), keyed("load " + slug, LoadMode::kMerge));
  }
  /// Whatever runs in the background, a look each 25 ms.
  void idle(int looks) {
    for (int i = 0; i < looks; ++i) {
      machine_.workers.run_due();
      machine_.clock.advance_ms(25);
    }
  }
  /// The next sync of the log fails, and the call `then` after it has been synced twice more: in
  /// its recovery these are a copy of the group, and the end of the old segment.
  void fail_sync_and_later(FileOperation then) {
    files().fail({.operation = FileOperation::sync, .path_part = "/log/"});
    files().set_hook([this, then, syncs = 0](FileOperation called, std::string_view path) mutable {
      if (called != FileOperation::sync || path.find("/log/") == path.npos) return;
      if (++syncs == 3) files().fail({.operation = then, .path_part = "/log/"});
    });
  }
  void mend_disk() {
    files().set_hook({});
    files().clear_faults();
  }
  /// The graph as it is after a power cut.
  void cut_power(std::uint64_t seed) {
    follower_.reset();
    core_.reset();
    files().crash(seed);
    core_ = *engine::GraphCore::open(machine_.env, kPath, manual_options());
  }

 private:
  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
  std::shared_ptr<engine::GraphCore> follower_;
};

std::uint64_t position_of(engine::GraphCore& core) { return (*core.root())->position.value; }

/// The seed decides how much of a write that fails is there.
class ShownFirst : public testing::TestWithParam<std::uint64_t> {
 protected:
  Pair pair_{GetParam()};
};

TEST_P(ShownFirst, HereAlthoughTheThreadThatAppendedSleepsBeforeItPublishes) {  // C15, L16
  ASSERT_GOOD(pair_.load("a"));
  std::uint64_t here = 0;
  std::uint64_t there = 0;
  pair_.core().failpoints().arm(env::Failpoint::commit_after_append, [&] {
    pair_.idle(8);
    here = position_of(pair_.core());
    there = position_of(pair_.follower());
    return Status(Unit{});
  });
  ASSERT_GOOD(pair_.load("b"));
  pair_.core().failpoints().disarm(env::Failpoint::commit_after_append);
  EXPECT_EQ(here, 2U);
  EXPECT_EQ(there, 2U);
  pair_.idle(8);
  EXPECT_EQ(position_of(pair_.follower()), 3U);
}

TEST_P(ShownFirst, HereWhereWhatARecoveryFoundCouldNotBeRead) {  // C15, L16
  ASSERT_GOOD(pair_.load("a"));
  pair_.idle(8);
  pair_.fail_sync_and_later(FileOperation::read);
  EXPECT_EQ(code_of(pair_.load("b")), ErrorCode::outcome_unknown);
  pair_.mend_disk();

  pair_.stop_following();  // readers keep a cleanup out
  ASSERT_GOOD(handle_of(pair_.core()).cleanup({}));
  pair_.idle(400);
  pair_.follow();
  EXPECT_LE(position_of(pair_.follower()), position_of(pair_.core()));
  ASSERT_GOOD(pair_.load("b"));
  pair_.idle(8);
  EXPECT_EQ(position_of(pair_.follower()), position_of(pair_.core()));
}

TEST_P(ShownFirst, AndThenToFollowersAlthoughTheSealFailedOnce) {
  ASSERT_GOOD(pair_.load("a"));
  pair_.files().fail({.operation = FileOperation::write, .path_part = "/log/0"});
  pair_.idle(400);
  EXPECT_EQ(position_of(pair_.follower()), 2U);
  EXPECT_GOOD(pair_.core().close());
}

TEST_P(ShownFirst, AndThenToFollowersAlthoughTheSealAfterARecoveryFailed) {
  ASSERT_GOOD(pair_.load("a"));
  pair_.idle(8);
  pair_.fail_sync_and_later(FileOperation::write);
  ASSERT_GOOD(pair_.load("b"));
  pair_.mend_disk();
  pair_.idle(400);
  EXPECT_EQ(count_of(pair_.follower(), "b"), 1);
  EXPECT_GOOD(pair_.core().close());
}

INSTANTIATE_TEST_SUITE_P(Seeds, ShownFirst, testing::Range<std::uint64_t>(1, 21));

/// Whether the follower was ever ahead, seen at each call that changes the log.
class Watch {
 public:
  explicit Watch(Pair& pair) {
    pair.files().set_hook([&pair, this](FileOperation called, std::string_view path) {
      const bool is_change = called == FileOperation::write || called == FileOperation::sync ||
                             called == FileOperation::rename;
      if (is_looking_ || !is_change || path.find("/log/") == path.npos) return;
      is_looking_ = true;
      const auto there = pair.follower().root();
      const auto here = pair.core().root();
      if (there && here && (*there)->position > (*here)->position) was_ahead_ = true;
      is_looking_ = false;
    });
  }
  bool was_ahead() const { return was_ahead_; }

 private:
  bool is_looking_ = false;
  bool was_ahead_ = false;
};

/// A sync of a group fails, and `times` calls of that operation later.
void fail_and_go_on(FileOperation operation, std::uint64_t after, std::uint64_t times,
                    int looks = 0) {
  Pair pair(after + 1);
  ASSERT_GOOD(pair.load("a"));
  std::vector<std::string> done;
  {
    // A look would use the fault up.
    const bool is_of_readers = operation == FileOperation::open ||
                               operation == FileOperation::read ||
                               operation == FileOperation::list || operation == FileOperation::stat;
    std::optional<Watch> watch;
    if (!is_of_readers) watch.emplace(pair);
    pair.files().fail({.operation = FileOperation::sync, .path_part = "/log/"});
    pair.files().fail(
        {.operation = operation, .path_part = "/log", .after_calls = after, .times = times});
    for (const std::string slug : {"b", "c", "d"}) {
      if (pair.load(slug)) done.push_back(slug);
      pair.idle(looks);
      const auto there = pair.follower().root();
      const auto here = pair.core().root();
      EXPECT_FALSE(there && here && (*there)->position > (*here)->position);
    }
    pair.mend_disk();
    EXPECT_FALSE(watch && watch->was_ahead());
  }
  for (const std::string& slug : done) EXPECT_EQ(count_of(pair.core(), slug), 1) << slug;
  for (const std::string slug : {"b", "c", "d", "e"}) ASSERT_GOOD(pair.load(slug));
  pair.idle(looks == 0 ? 8 : 60);
  EXPECT_EQ(position_of(pair.follower()), position_of(pair.core()));
  const std::string rows = export_of(pair.core());
  EXPECT_EQ(export_of(pair.follower()), rows);
  EXPECT_EQ(handle_of(pair.core()).log("main", 0)->size(), 5U);  // each load once
  pair.cut_power(after);
  EXPECT_EQ(export_of(pair.core()), rows);
}

TEST(ShownFirstWhere, AnyCallOfARecoveryFails) {  // C15
  for (const FileOperation operation :
       {FileOperation::sync, FileOperation::write, FileOperation::rename, FileOperation::truncate,
        FileOperation::sync_directory, FileOperation::open, FileOperation::read,
        FileOperation::list, FileOperation::stat, FileOperation::remove}) {
    for (std::uint64_t after = 0; after < 14; ++after) {
      for (const std::uint64_t times : {1U, 3U}) {
        SCOPED_TRACE(fmt::format("{} after {}, {} times", env::name_of(operation), after, times));
        fail_and_go_on(operation, after, times);
        // The log recovers by itself between the loads.
        fail_and_go_on(operation, after, times, 45);
        if (testing::Test::HasFailure()) return;
      }
    }
  }
}

}  // namespace
}  // namespace braid::graph_test
