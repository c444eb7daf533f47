// SPDX-License-Identifier: Apache-2.0
#include "txn/load/row_numbers.h"

#include <gtest/gtest.h>

namespace braid::write {
namespace {

TEST(RowNumbers, AnyNumberOfRowsThenEachHasItsNumber) {
  for (const std::uint64_t count : {0U, 1U, 2U, 3U, 10U, 100U, 5'000U}) {
    std::vector<std::pair<std::uint64_t, std::uint8_t>> rows;
    rows.reserve(count);
    for (std::uint64_t i = 0; i < count; ++i) rows.emplace_back(i * i, i % 256);
    const std::string bytes = encode_row_numbers(rows);
    EXPECT_LE(bytes.size(), count * 3 / 2 + 30);
    for (const auto& [hash, number] : rows) ASSERT_EQ(row_number_of(bytes, hash), number);
  }
}

TEST(RowNumbers, RepeatedHashThenOnlyAnAgreedNumberStays) {
  const std::string bytes = encode_row_numbers({{7, 1}, {8, 3}, {7, 2}, {8, 3}});
  EXPECT_EQ(row_number_of(bytes, 7), 0);
  EXPECT_EQ(row_number_of(bytes, 8), 3);
}

}  // namespace
}  // namespace braid::write
