// SPDX-License-Identifier: Apache-2.0
// A state that is far larger than its cache, or has many files in one level: a look-up reads a few
// blocks, and damage is never taken for the absence of a key.
#include <algorithm>
#include <chrono>
#include <future>
#include <mutex>

#include <gtest/gtest.h>
#include <rocksdb/db.h>
#include <rocksdb/listener.h>
#include <rocksdb/perf_context.h>
#include <rocksdb/perf_level.h>

#include "base/env/real.h"
#include "storage/state/rocks_options.h"
#include "storage/state/rocks_releases.h"
#include "storage/state/rocks_state.h"
#include "storage/state/state_files.h"
#include "storage/state/state_fixture.h"
#include "storage/state/state_view.h"
#include "support/sim_time.h"

namespace braid::state {
namespace {

rocksdb::Status open_raw(const rocksdb::Options& options, const std::string& directory,
                         std::unique_ptr<rocksdb::DB>& db) {
  return open_database(db,
                       [&](auto* place) { return rocksdb::DB::Open(options, directory, place); });
}

constexpr TableId kTable{7};
constexpr BranchIncarnation kBranch{1};
constexpr std::size_t kRows = 100'000;

std::string id_of(std::size_t row) { return "row-" + std::to_string(row); }

std::string key_of(std::size_t row, std::uint64_t position) {
  return row_key(kTable, kBranch, id_of(row), Position{position});
}

/// As time would: of the newest files, RocksDB keeps index and filter in memory whatever they cost.
rocksdb::Status compact(const std::string& directory, std::uint64_t file_bytes) {
  rocksdb::Options options = writer_options({});
  options.target_file_size_base = file_bytes;
  std::unique_ptr<rocksdb::DB> db;
  if (rocksdb::Status status = open_raw(options, directory, db); !status.ok()) return status;
  rocksdb::CompactRangeOptions all;
  all.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
  const rocksdb::Status moved = db->CompactRange(all, nullptr, nullptr);  // a lone file as it is
  return moved.ok() ? db->CompactRange(all, nullptr, nullptr) : moved;
}

/// The even rows are there, at the positions 2 and 4.
void make_state(const std::string& directory, std::size_t rows, std::uint64_t file_bytes) {
  std::vector<StateWrite> writes;
  for (std::size_t row = 0; row < rows; row += 2) {
    for (const std::uint64_t at : {2U, 4U}) writes.push_back({key_of(row, at), std::to_string(at)});
  }
  const auto writer = *RocksState::create(env::real_env(), directory, graph_of(1));
  ASSERT_TRUE(writer->apply(writes, applied_of(4)));
  ASSERT_TRUE(writer->close());
  ASSERT_TRUE(compact(directory, file_bytes).ok());
}

/// The value of the newest version up to the position, "none", or the code of the error.
std::string row_at(const State& state, std::size_t row, std::uint64_t position) {
  const auto found =
      state.seek(key_of(row, position), row_version_prefix(kTable, kBranch, id_of(row)));
  if (!found) return std::string(name_of(found.error().code()));
  return *found ? (*found)->second : "none";
}

/// It is asked by a reader, which has no filter in memory, as a writer's may be full.
class LargeState : public testing::Test {
 protected:
  void SetUp() override {
    make_state(scratch_.path("state"), kRows, 16 << 20);
    state_ = *RocksState::open_read_only(env::real_env(), scratch_.path("state"), graph_of(1),
                                         {.cache_bytes = 1 << 20});
  }

  ScratchDirectory scratch_;
  std::shared_ptr<RocksState> state_;
};

TEST_F(LargeState, EveryRowIsFoundAtEveryPositionAndNoOther) {
  for (std::size_t row = 0; row < kRows; ++row) {
    const bool is_there = row % 2 == 0;
    ASSERT_EQ(row_at(*state_, row, 1), "none") << row;
    ASSERT_EQ(row_at(*state_, row, 3), is_there ? "2" : "none") << row;
    ASSERT_EQ(row_at(*state_, row, 9), is_there ? "4" : "none") << row;
    const auto exact = state_->get(key_of(row, 4));
    ASSERT_TRUE(exact && exact->has_value() == is_there) << row;
  }
}

// A part of the filter, one of the index, and the block with the key: 4 KiB each, about.
TEST_F(LargeState, ALookUpReadsThreeBlocksAtMost) {
  rocksdb::SetPerfLevel(rocksdb::kEnableCount);
  std::uint64_t all_bytes = 0;
  for (std::size_t row = 0; row < kRows; row += 997) {
    rocksdb::get_perf_context()->Reset();
    ASSERT_EQ(row_at(*state_, row, 9), row % 2 == 0 ? "4" : "none");
    ASSERT_LE(rocksdb::get_perf_context()->block_read_byte, 3U * 5'000) << row;
    all_bytes += rocksdb::get_perf_context()->block_read_byte;
  }
  EXPECT_GT(all_bytes, 0U);
}

TEST_F(LargeState, UncachedScanSeesEveryVersionAndKeepsNoBlock) {
  const auto versions_in = [](const StateView& view) {
    const std::string rows = row_prefix(kTable, kBranch);
    std::size_t versions = 0;
    EXPECT_TRUE(view.scan(rows, rows, [&](auto, auto) { return ++versions > 0; }));
    return versions;
  };
  const std::uint64_t before = state_->cached_bytes();

  EXPECT_EQ(versions_in(StateView(state_).uncached()), kRows);
  EXPECT_LT(state_->cached_bytes(), before + (64 << 10));  // parts of the index at most

  EXPECT_EQ(versions_in(StateView(state_)), kRows);
  EXPECT_GT(state_->cached_bytes(), before + (512 << 10));
}

TEST(StateOfAWriter, MoreKeysAndBlocksThanFitThenTheyShareOneLimit) {  // S14
  constexpr std::uint64_t kCacheBytes = 2 << 20;
  const ScratchDirectory scratch;
  make_state(scratch.path("state"), 4 * kRows, 16 << 20);
  env::ManualClock clock;
  env::ManualWorkers workers(clock);
  env::Env machine{env::posix_file_system(), clock, env::system_random(), workers};
  const auto state =
      *RocksState::open(machine, scratch.path("state"), graph_of(1), {.cache_bytes = kCacheBytes});
  const auto cached_after_reading = [&] {
    for (std::size_t row = 0; row < 4 * kRows; row += 50) EXPECT_EQ(row_at(*state, row, 9), "4");
    return state->cached_bytes();
  };

  while (workers.next_due_ns()) workers.run_due();  // the filter learns the keys that are there
  EXPECT_LE(cached_after_reading(), kCacheBytes);

  std::vector<StateWrite> writes;
  for (std::size_t row = 0; row < kRows; ++row) writes.push_back({key_of(4 * kRows + row, 5), ""});
  ASSERT_TRUE(state->apply(writes, applied_of(5)));
  EXPECT_LE(cached_after_reading(), kCacheBytes);
  EXPECT_GT(state->cached_bytes(), kCacheBytes * 3 / 4);
}

TEST(StateOfAWriter, FilesThatAreCompactedAwayThenTheirBlocksLeaveTheCache) {  // S14
  const ScratchDirectory scratch;
  make_state(scratch.path("state"), kRows, 16 << 20);
  const rocksdb::Options options = writer_options({});
  std::unique_ptr<rocksdb::DB> db;
  ASSERT_TRUE(open_raw(options, scratch.path("state"), db).ok());
  std::string value;
  for (std::size_t row = 0; row < kRows; row += 50) {
    ASSERT_TRUE(db->Get({}, key_of(row, 4), &value).ok());
  }
  ASSERT_GT(block_cache_of(options).GetUsage(), 1U << 20);

  rocksdb::CompactRangeOptions all;
  all.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
  ASSERT_TRUE(db->CompactRange(all, nullptr, nullptr).ok());

  EXPECT_LT(block_cache_of(options).GetUsage(), 64U << 10);
}

/// RocksDB compacts on a thread of its own.
class CompactionWatcher final : public rocksdb::EventListener {
 public:
  void OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override {
    std::call_once(once_, [this] { compacted_.set_value(); });
  }
  bool await_first() {
    return compacted_.get_future().wait_for(std::chrono::minutes(1)) == std::future_status::ready;
  }

 private:
  std::once_flag once_;
  std::promise<void> compacted_;
};

TEST(StateOfAWriter, ManyVersionsAreErasedThenScansSoonPassNoTombstones) {  // S14
  const ScratchDirectory scratch;
  make_state(scratch.path("state"), kRows, 16 << 20);
  const auto watcher = std::make_shared<CompactionWatcher>();
  rocksdb::Options options = writer_options({});
  options.listeners.push_back(watcher);
  std::unique_ptr<rocksdb::DB> db;
  ASSERT_TRUE(open_raw(options, scratch.path("state"), db).ok());
  for (std::size_t row = 0; row < kRows; row += 2) ASSERT_TRUE(db->Delete({}, key_of(row, 2)).ok());
  rocksdb::SetPerfLevel(rocksdb::kEnableCount);
  const auto tombstones_passed = [&] {
    rocksdb::get_perf_context()->Reset();
    const std::unique_ptr<rocksdb::Iterator> all(db->NewIterator({}));
    for (all->SeekToFirst(); all->Valid();) all->Next();
    return rocksdb::get_perf_context()->internal_delete_skipped_count;
  };
  ASSERT_EQ(tombstones_passed(), kRows / 2);

  ASSERT_TRUE(db->Flush({}).ok());

  ASSERT_TRUE(watcher->await_first());
  EXPECT_EQ(tombstones_passed(), 0U);
}

TEST(StateOfAWriter, WithoutItsSumThenCorrupt) {  // S13
  const ScratchDirectory scratch;
  const std::string directory = scratch.path("state");
  make_state(directory, 10, 1 << 20);
  std::unique_ptr<rocksdb::DB> db;
  ASSERT_TRUE(open_raw(writer_options({}), directory, db).ok());
  rocksdb::WriteOptions without_log;
  without_log.disableWAL = true;
  EXPECT_TRUE(db->Delete(without_log, kCoveredKey).ok());
  db.reset();

  const auto state = RocksState::open(env::real_env(), directory, graph_of(1));

  ASSERT_FALSE(state);
  EXPECT_EQ(state.error().code(), ErrorCode::corrupt);
}

TEST(FileToCopy, TableOfMoreThanAGibibyteThenRefusedUnlessItEndsAsOne) {  // S15
  const ScratchDirectory scratch;
  env::FileSystem& files = env::real_env().files;
  make_state(scratch.path("state"), 10, 1 << 20);
  const auto names = *files.list(scratch.path("state"));
  const auto name = std::ranges::find_if(names, [](auto& one) { return one.ends_with(".sst"); });
  ASSERT_NE(name, names.end());
  const std::string path = env::join(scratch.path("state"), *name);
  const std::string table = *env::read_file(files, path, 1 << 20);
  const auto file = *files.open(path, env::OpenMode::kReadWrite);

  ASSERT_TRUE(file->write_at(1 << 30, table));  // behind a hole
  EXPECT_TRUE(check_file_to_copy(files, path));

  ASSERT_TRUE(file->write_at((1 << 30) + table.size(), "x"));
  const Status grown = check_file_to_copy(files, path);
  ASSERT_FALSE(grown);
  EXPECT_EQ(grown.error().code(), ErrorCode::corrupt);
}

TEST(FileToCopy, NameThatIsTooLongThenNotTakenForALoopOfLinks) {
  const ScratchDirectory scratch;
  const std::string path = scratch.path(std::string(300, 'x'));
  EXPECT_EQ(check_file_to_copy(env::real_env().files, path).error().code(), ErrorCode::bad_request);
  EXPECT_EQ(list_state(env::real_env().files, path).error().code(), ErrorCode::bad_request);
}

/// One level of several files, one of which is damaged in one place.
class DamagedLevel : public testing::Test {
 protected:
  static constexpr std::size_t kFewRows = 4'000;

  /// With one byte in so many of each table file flipped in turn, in a copy that may be changed.
  void for_each_damage(std::size_t step,
                       const std::function<void(const std::string& directory)>& check) {
    env::FileSystem& files = env::real_env().files;
    make_state(scratch_.path("origin"), kFewRows, 1 << 10);
    std::map<std::string, std::string> whole;
    const auto names = files.list(scratch_.path("origin"));
    for (const std::string& name : *names) {
      whole[name] = *env::read_file(files, env::join(scratch_.path("origin"), name), 1 << 30);
    }
    int tables = 0;
    for (const auto& [name, bytes] : whole) {
      if (!name.ends_with(".sst")) continue;
      ++tables;
      for (std::size_t offset = 9; offset < bytes.size() && !HasFailure(); offset += step) {
        SCOPED_TRACE(name + " " + std::to_string(offset));
        auto damaged = whole;
        damaged[name][offset] ^= 1;
        const std::string directory = scratch_.path("damaged");
        ASSERT_TRUE(files.create_directory(directory));
        for (const auto& [file, content] : damaged) {
          ASSERT_TRUE(env::replace_file(files, env::join(directory, file), content));
        }
        check(directory);
        ASSERT_TRUE(RocksState::destroy(env::real_env(), directory));
      }
    }
    EXPECT_GE(tables, 3);
  }

  static void expect_all_or_corrupt(const State& state) {
    std::size_t entries = 0;
    const Status scanned = state.scan("", "", [&](std::string_view key, std::string_view) {
      entries += is_meta_key(key) ? 0 : 1;
      return true;
    });
    EXPECT_TRUE(scanned ? entries == kFewRows : scanned.error().code() == ErrorCode::corrupt)
        << entries;
    for (std::size_t row = 0; row < kFewRows; row += 14) {
      const std::string found = row_at(state, row, 9);
      ASSERT_TRUE(found == "4" || found == "corrupt") << row << ": " << found;
      const auto exact = state.get(key_of(row, 2));
      ASSERT_TRUE(exact ? *exact == "2" : exact.error().code() == ErrorCode::corrupt) << row;
    }
  }

  ScratchDirectory scratch_;
};

// S12: a writer fills its filter by a scan.
TEST_F(DamagedLevel, IsNotTakenForAbsence) {
  for_each_damage(300, [](const std::string& directory) {
    env::Env& real = env::real_env();
    env::ManualClock clock;
    env::ManualWorkers workers(clock);
    env::Env machine{real.files, clock, real.random, workers};
    const auto opened = RocksState::open(machine, directory, graph_of(1));
    if (!opened) {
      EXPECT_EQ(opened.error().kind(), ErrorKind::kCorrupt);
      return;
    }
    workers.run_until_idle();
    expect_all_or_corrupt(**opened);
  });
}

TEST_F(DamagedLevel, IsNotCompactedIntoAbsence) {
  for_each_damage(4'000, [](const std::string& directory) {
    static_cast<void>(compact(directory, 1 << 20).ok());
    const auto opened = RocksState::open_read_only(env::real_env(), directory, graph_of(1));
    if (opened) return expect_all_or_corrupt(**opened);
    EXPECT_EQ(opened.error().kind(), ErrorKind::kCorrupt);
  });
}

}  // namespace
}  // namespace braid::state
