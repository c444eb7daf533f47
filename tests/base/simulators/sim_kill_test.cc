// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "support/sim_file_system.h"

namespace braid::env {
namespace {

TEST(SimKill, ReadersOutliveTheWriter) {
  SimFileSystem files;
  const auto writing = *files.open("a", OpenMode::kCreateNew);
  ASSERT_TRUE(writing->write_at(0, "old"));
  const auto reading = *files.open("a", OpenMode::kRead);
  const auto shared = *files.try_share("a", Sharing::kShared);
  const auto lock = *files.try_lock("LOCK", "one");

  files.kill_writer();

  char byte = 0;
  EXPECT_FALSE(writing->read_at(0, &byte, 1));
  EXPECT_TRUE(reading->read_at(0, &byte, 1));
  EXPECT_FALSE(files.try_share("a", Sharing::kExclusive));
  EXPECT_TRUE(files.try_lock("LOCK", "two"));
  files.kill();
  EXPECT_FALSE(reading->read_at(0, &byte, 1));
}

}  // namespace
}  // namespace braid::env
