// SPDX-License-Identifier: Apache-2.0
// A state that is far larger than its cache: a look-up reads a few blocks, however large the files.
#include <gtest/gtest.h>
#include <rocksdb/db.h>
#include <rocksdb/perf_context.h>
#include <rocksdb/perf_level.h>

#include "state/rocks_options.h"
#include "state/rocks_state.h"
#include "state/state_fixture.h"

namespace braid::state {
namespace {

constexpr TableId kTable{7};
constexpr BranchIncarnation kBranch{1};
constexpr std::size_t kRows = 100'000;

std::string id_of(std::size_t row) { return "row-" + std::to_string(row); }

/// As time would: of the newest files, RocksDB keeps index and filter in memory whatever they cost.
void compact(const std::string& directory) {
  rocksdb::DB* opened = nullptr;
  ASSERT_TRUE(rocksdb::DB::Open(writer_options({}), directory, &opened).ok());
  const std::unique_ptr<rocksdb::DB> db(opened);
  ASSERT_TRUE(db->CompactRange({}, nullptr, nullptr).ok());
}

/// The even rows are there, at the positions 2 and 4. It is asked by a reader, which has no filter
/// in memory, as a writer's may be full.
class LargeState : public testing::Test {
 protected:
  void SetUp() override {
    const std::string directory = scratch_.path("state");
    std::vector<StateWrite> writes;
    for (std::size_t row = 0; row < kRows; row += 2) {
      for (const std::uint64_t at : {2U, 4U}) {
        writes.push_back({row_key(kTable, kBranch, id_of(row), Position{at}), std::to_string(at)});
      }
    }
    const auto writer = *RocksState::create(env::real_env(), directory, graph_of(1));
    ASSERT_TRUE(writer->apply(writes, applied_of(4)));
    ASSERT_TRUE(writer->close());
    compact(directory);
    state_ = *RocksState::open_read_only(env::real_env(), directory, graph_of(1),
                                         {.block_cache_bytes = 1 << 20});
  }

  /// The value of the newest version up to the position.
  std::string row_at(std::size_t row, std::uint64_t position) const {
    const auto found = state_->seek(row_key(kTable, kBranch, id_of(row), Position{position}),
                                    row_version_prefix(kTable, kBranch, id_of(row)));
    return !found ? to_string(found.error()) : *found ? (*found)->second : "none";
  }

  ScratchDirectory scratch_;
  std::unique_ptr<RocksState> state_;
};

TEST_F(LargeState, EveryRowIsFoundAtEveryPositionAndNoOther) {
  for (std::size_t row = 0; row < kRows; ++row) {
    const bool is_there = row % 2 == 0;
    ASSERT_EQ(row_at(row, 1), "none") << row;
    ASSERT_EQ(row_at(row, 3), is_there ? "2" : "none") << row;
    ASSERT_EQ(row_at(row, 9), is_there ? "4" : "none") << row;
    const auto exact = state_->get(row_key(kTable, kBranch, id_of(row), Position{4}));
    ASSERT_TRUE(exact && exact->has_value() == is_there) << row;
  }
}

// A part of the filter, one of the index, and the block with the key: 4 KiB each, about.
TEST_F(LargeState, ALookUpReadsThreeBlocksAtMost) {
  rocksdb::SetPerfLevel(rocksdb::kEnableCount);
  for (std::size_t row = 0; row < kRows; row += 997) {
    rocksdb::get_perf_context()->Reset();
    ASSERT_EQ(row_at(row, 9), row % 2 == 0 ? "4" : "none");
    ASSERT_LE(rocksdb::get_perf_context()->block_read_byte, 3U * 5'000) << row;
  }
}

}  // namespace
}  // namespace braid::state
