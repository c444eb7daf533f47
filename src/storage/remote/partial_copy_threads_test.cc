// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <cstdlib>
#include <string>
#include <thread>
#include <tuple>
#include <vector>

#include <gtest/gtest.h>

#include "base/env/env.h"
#include "base/env/memory_file_system.h"
#include "base/env/real.h"
#include "storage/remote/partial_copy.h"

namespace braid::shared {
namespace {

constexpr std::size_t kTestBlockBytes = PartialCopy::kBlockBytes;

class PartialCopies : public testing::Test {
 protected:
  PartialCopies() : directory_(testing::TempDir() + "braid-partial-XXXXXX") {
    EXPECT_NE(::mkdtemp(directory_.data()), nullptr);
    for (std::size_t i = 0; i < (100 * kTestBlockBytes) + 77; ++i)
      stored_.push_back(static_cast<char>(1 + (i % 251)));
  }
  void TearDown() override { std::ignore = env::remove_tree(files_, directory_); }

  std::string path() const { return directory_ + "/file.part"; }
  PartialCopy::Origin origin() {
    const auto download = [this](std::uint64_t offset, std::uint64_t size) {
      downloaded_bytes_ += size;
      return Result<store::ObjectRange>({stored_.size(), offset, stored_.substr(offset, size)});
    };
    return {download, nullptr, [](std::uint64_t) {}, [] {}};
  }
  std::shared_ptr<PartialCopy> open() {
    return *PartialCopy::open(files_, env::thread_workers(), path(), stored_.size(), origin());
  }
  bool reads_right(const PartialCopy& copy, std::size_t offset, std::size_t size) const {
    const std::string_view range = copy.bytes().substr(offset, size);
    return copy.load(range).ok() && range == std::string_view(stored_).substr(offset, size);
  }

  env::FileSystem& files_ = env::real_env().files;
  std::string directory_;
  std::string stored_;
  std::atomic<std::uint64_t> downloaded_bytes_{0};
};

TEST_F(PartialCopies, ThreadsReadTheSameBlocksThenEachIsDownloadedOnce) {
  const auto copy = open();
  std::atomic<int> wrong = 0;

  std::vector<std::jthread> threads;
  threads.reserve(4);
  for (int i = 0; i < 4; ++i) {
    threads.emplace_back([&] {
      for (std::size_t offset = 0; offset < stored_.size(); offset += 1000)
        wrong += reads_right(*copy, offset, 1500) ? 0 : 1;
    });
  }
  threads.clear();

  EXPECT_EQ(wrong, 0);
  EXPECT_EQ(downloaded_bytes_, stored_.size());
}

TEST_F(PartialCopies, OneBlockIsDamagedOnDiskThenALaterProcessDownloadsOnlyThatOne) {
  ASSERT_TRUE(reads_right(*open(), 0, 10 * kTestBlockBytes));
  ASSERT_TRUE((*files_.open(path(), env::OpenMode::kReadWrite))->write_at(5000, "damage").ok());
  downloaded_bytes_ = 0;

  EXPECT_TRUE(reads_right(*open(), 0, 10 * kTestBlockBytes));
  EXPECT_EQ(downloaded_bytes_, kTestBlockBytes);
}

TEST_F(PartialCopies, ItIsDetachedAndDeletedThenItGoesOnLoading) {
  const auto copy = open();

  copy->detach();
  ASSERT_TRUE(files_.remove(path()).ok());

  EXPECT_TRUE(reads_right(*copy, stored_.size() - 5000, 5000));
}

TEST_F(PartialCopies, ItsFileIsReplacedUnderItThenALoadFails) {
  const auto copy = open();
  ASSERT_TRUE(files_.remove(path()).ok());
  const auto other = open();

  const Status loaded = copy->load(copy->bytes().substr(0, 10));

  ASSERT_FALSE(loaded.ok());
  EXPECT_EQ(loaded.error().code(), ErrorCode::unavailable);
  EXPECT_FALSE(copy->is_in_cache());
}

TEST_F(PartialCopies, TheStoredFileHasAnotherSizeThenNoByteOfItIsKept) {
  const auto copy = open();
  stored_ += "more";

  const Status loaded = copy->load(copy->bytes().substr(0, 10));

  ASSERT_FALSE(loaded.ok());
  EXPECT_EQ(loaded.error().code(), ErrorCode::corrupt);
  EXPECT_FALSE(copy->has(copy->bytes().substr(0, 10)));
}

TEST_F(PartialCopies, MappingsDoNotShowWritesThenThereIsNoPartialCopy) {
  env::MemoryFileSystem memory;

  EXPECT_EQ(*PartialCopy::open(memory, env::thread_workers(), "/file.part", 9000, origin()),
            nullptr);
}

}  // namespace
}  // namespace braid::shared
