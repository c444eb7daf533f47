// SPDX-License-Identifier: Apache-2.0
#include "base/env/spool.h"

#include <gtest/gtest.h>

namespace braid::env {
namespace {

TEST(Spool, AnyBufferSizeThenEveryRangeIsReadBack) {
  const std::string all = "abcdefghij";
  for (std::size_t buffer_bytes = 0; buffer_bytes <= all.size(); ++buffer_bytes) {
    Spool spool(buffer_bytes);
    for (const char* piece : {"ab", "", "cdefg", "h", "ij"}) ASSERT_TRUE(spool.append(piece).ok());

    EXPECT_LE(spool.buffer().size(), buffer_bytes);
    EXPECT_EQ(spool.file().has_value(), buffer_bytes < all.size());
    for (std::size_t offset = 0; offset <= all.size(); ++offset) {
      for (std::size_t size = 0; size < 12; ++size)
        EXPECT_EQ(*spool.read_at(offset, size), all.substr(offset, size));
    }
    std::uint64_t position = 0;
    const auto copy =
        Spool::copy_to_file([&](char* out, std::size_t) { return spool.read(position, out, 3); });
    EXPECT_EQ(*copy->read_at(0, 99), all);
  }
}

TEST(Spool, SpaceIsFullThenEachChargeGivesItsErrorAndIsReleased) {
  const std::uint64_t before = spill_space().bytes_max.exchange(5);
  {
    const auto space = std::make_shared<SpaceCharge>();
    Spool spool(4, space);
    EXPECT_TRUE(spool.append("1234").ok());
    EXPECT_EQ(spill_space().bytes_used.load(), 0U);
    EXPECT_TRUE(spool.flush().ok());
    EXPECT_TRUE(Spool().append("not counted").ok());
    EXPECT_EQ(spill_space().bytes_used.load(), 4U);

    EXPECT_EQ(SpaceCharge().grow(2).error().code(), ErrorCode::unavailable);
    EXPECT_EQ(SpaceCharge(Error(ErrorCode::no_space, "full")).grow(2).error().code(),
              ErrorCode::no_space);
    EXPECT_EQ(Spool(0, space).append("56").error().code(), ErrorCode::resource_limit);
  }
  EXPECT_EQ(spill_space().bytes_used.load(), 0U);
  spill_space().bytes_max = before;
}

}  // namespace
}  // namespace braid::env
