// SPDX-License-Identifier: Apache-2.0
#include "storage/table/spill_map.h"

#include <map>
#include <random>
#include <tuple>

#include <gtest/gtest.h>

namespace braid::table {
namespace {

TEST(SpillMap, EqualsAnOrderedMapWithinAnyMemory) {
  for (const std::uint64_t limit : {0U, 20'000U, 4'000'000U}) {
    SpillMap map(limit, limit);
    std::map<std::tuple<TableId, std::string, std::uint32_t>, std::optional<std::string>> model;
    std::mt19937_64 random(limit);
    for (int i = 0; i < 12'000; ++i) {
      const std::string id = std::to_string(random() % 2'000);
      const SpillMap::Key key{TableId{random() % 2}, id, static_cast<std::uint32_t>(random() % 3)};
      std::optional<std::string>& expected = model[{key.table, id, key.space}];

      ASSERT_EQ(*map.get_text(key), expected);

      expected = std::to_string(i).substr(1);
      ASSERT_TRUE(map.set_text(key, *expected).ok());
      ASSERT_LE(map.memory_bytes(), limit);
    }
  }
}

}  // namespace
}  // namespace braid::table
