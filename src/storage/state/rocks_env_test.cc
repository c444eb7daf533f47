// SPDX-License-Identifier: Apache-2.0
#include "storage/state/rocks_env.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <sys/stat.h>
#include <unistd.h>

#include <gtest/gtest.h>
#include <rocksdb/file_system.h>

namespace braid::state {
namespace {

namespace fs = std::filesystem;

constexpr uid_t kNobody = 65534;

/// Root at work in a directory of somebody else's.
class RocksEnvOfRoot : public testing::Test {
 protected:
  void SetUp() override {
    if (::geteuid() != 0) GTEST_SKIP() << "only root works as others";
    std::string pattern = testing::TempDir() + "/braid-rocks-env-XXXXXX";
    root_ = mkdtemp(pattern.data());
    ASSERT_EQ(::chmod(root_.c_str(), 0755), 0);
    directory_ = root_ + "/theirs";
    fs::create_directory(directory_);
    ASSERT_EQ(::chown(directory_.c_str(), kNobody, kNobody), 0);
  }
  void TearDown() override {
    if (!root_.empty()) fs::remove_all(root_);
  }
  static bool make_file(const std::string& path) {
    std::unique_ptr<rocksdb::FSWritableFile> file;
    return rocks_env()->GetFileSystem()->NewWritableFile(path, {}, &file, nullptr).ok();
  }
  static uid_t owner_of(const std::string& path) {
    struct stat status{};
    EXPECT_EQ(::lstat(path.c_str(), &status), 0);
    return status.st_uid;
  }

  std::string root_;
  std::string directory_;
};

TEST_F(RocksEnvOfRoot, MakesFilesAsTheOwner) {
  ASSERT_TRUE(make_file(directory_ + "/a"));
  EXPECT_EQ(owner_of(directory_ + "/a"), kNobody);
}

TEST_F(RocksEnvOfRoot, MakesFilesAlsoWhereTheOwnerCannotGo) {
  ASSERT_EQ(::chmod(root_.c_str(), 0700), 0);
  EXPECT_TRUE(make_file(directory_ + "/a"));
}

TEST_F(RocksEnvOfRoot, IsLedNowhereByAPlantedLink) {
  const std::string secret = root_ + "/secret";
  std::ofstream(secret) << "kept";
  ASSERT_EQ(::chmod(secret.c_str(), 0600), 0);
  fs::create_symlink(secret, directory_ + "/000012.sst");
  fs::create_symlink(root_ + "/made", directory_ + "/000013.sst");

  for (const mode_t mode : {0755U, 0700U}) {
    ASSERT_EQ(::chmod(root_.c_str(), mode), 0);
    EXPECT_FALSE(make_file(directory_ + "/000012.sst"));
    EXPECT_FALSE(make_file(directory_ + "/000013.sst"));
  }
  std::ifstream left(secret);
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(left), {}), "kept");
  EXPECT_FALSE(fs::exists(root_ + "/made"));
}

}  // namespace
}  // namespace braid::state
