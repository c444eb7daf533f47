// SPDX-License-Identifier: Apache-2.0
#include "storage/table/id_set.h"

#include <set>
#include <string>

#include <gtest/gtest.h>

namespace braid::table {
namespace {

TEST(IdSet, ContainsExactlyWhatFitsIntoItsMemory) {
  for (const std::uint64_t limit : {0U, 100U, 3'000U, 1'000'000U}) {
    IdSet ids(limit, 0);
    std::uint64_t left = limit;
    std::set<std::string> all = {"9223372036854775807", "9223372036854775808"};
    for (int i = 0; i < 500; ++i) {
      for (const char* prefix : {"", "0", "-", "x"}) all.insert(prefix + std::to_string(i * 7));
    }
    std::set<std::string> added;
    int turn = 0;
    for (const std::string& id : all) {
      if (++turn % 3 != 0 && ids.add(ids.key_of(id), left)) added.insert(id);
    }

    for (const std::string& id : all) EXPECT_EQ(ids.contains(ids.key_of(id)), added.contains(id));
    EXPECT_LE(ids.size_bytes(), limit);
    EXPECT_EQ(added.size() == all.size() - all.size() / 3, limit == 1'000'000);
  }
}

TEST(IdSet, DenseIntegersTakeLessThanAByteEach) {
  IdSet ids(1, 20'000);
  std::uint64_t left = 20'000;
  for (int i = 0; i < 20'000; ++i) ASSERT_TRUE(ids.add(ids.key_of(std::to_string(i)), left));
}

}  // namespace
}  // namespace braid::table
