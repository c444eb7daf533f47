// SPDX-License-Identifier: Apache-2.0
#include "storage/table/commit_footprint.h"

#include <gtest/gtest.h>

#include "base/util/coding.h"
#include "storage/table/footprint_builder.h"
#include "storage/table/row_naming.h"

namespace braid::table {
namespace {

constexpr std::uint64_t kFootprintSalt = 7;

CommitFootprint sample_footprint() {
  return {.finder = 0x01020304,
          .rows = {{TableId{2}, {RowUse::kAsserted, {{0x0A, RowUse::kSkipped}}}, {5}}},
          .patterns = {{{PatternShape::kCounted, {{0, {0x0B}, {0x0C}, {}}}}, {0x060504030201}}},
          .idle_after = Position{9}};
}

TEST(CommitFootprint, IsEncodedThenItHasTheDocumentedBytes) {
  const std::string bytes = encode(sample_footprint());

  EXPECT_EQ(base::hex_of(bytes),
            "04030201"
            "01"
            "02"
            "01"
            "01"
            "0a000000"
            "8002"
            "01"
            "0500000000000000"
            "01"
            "01"
            "01"
            "00"
            "01"
            "0b000000"
            "01"
            "0c000000"
            "00"
            "01"
            "010203040506"
            "09");
  EXPECT_EQ(*decode_footprint(bytes), sample_footprint());
}

TEST(CommitFootprint, IsCutShortThenItIsRefused) {
  const std::string bytes = encode(sample_footprint());
  for (std::size_t size = 0; size + 1 < bytes.size(); ++size)
    EXPECT_FALSE(decode_footprint(bytes.substr(0, size)).ok()) << size;
}

TEST(RowUse, CellIsReadAfterItWasAssignedThenThatIsNoRead) {
  RowUse use;
  use.add_later(1, RowUse::kAssigned);
  use.add_later(1, RowUse::kRelative | RowUse::kUsed);
  use.add_later(2, RowUse::kRead | RowUse::kUsed);
  use.add_later(2, RowUse::kAssigned);

  EXPECT_FALSE(use.has_computed(1));
  EXPECT_TRUE(use.has_computed(2));
}

TEST(LookupKey, ValuesCompareEqualThenTheirKeysAreEqual) {
  const auto key_of = [](const Value& value) {
    LookupKey key(kFootprintSalt);
    key.add(9, value);
    return key.value();
  };
  EXPECT_EQ(key_of(std::int64_t{3}), key_of(3.0));
  EXPECT_EQ(key_of(0.1), key_of(0.1F));
  EXPECT_NE(key_of(std::int64_t{3}), key_of("3"));
}

TEST(FootprintBuilder, WriteReadsManyRowsThenTheyWidenToTheirTable) {
  const auto rows_after = [](int count) {
    FootprintBuilder builder(kFootprintSalt);
    for (int i = 0; i < count; ++i)
      builder.add(TableId{1}, std::to_string(i), {0, {{8, RowUse::kRead}}});
    return std::move(builder).finish({}, FootprintBuilder::Need::kAll).rows.at(0).rows.size();
  };
  EXPECT_EQ(rows_after(4'096), 4'096U);
  EXPECT_EQ(rows_after(4'097), 0U);
}

TEST(FootprintBuilder, GraphHasOneBranchThenOnlyFindingsAreKept) {
  FootprintBuilder builder(kFootprintSalt);
  builder.add(TableId{1}, "read", {0, {{8, RowUse::kRead}}});
  builder.add(TableId{1}, "found", {RowUse::kAsserted, {{8, RowUse::kPattern}}});

  const CommitFootprint footprint =
      std::move(builder).finish({}, FootprintBuilder::Need::kFindings);

  ASSERT_EQ(footprint.rows.size(), 1U);
  EXPECT_TRUE(footprint.rows[0].use.has(RowUse::kFound));
  EXPECT_TRUE(footprint.rows[0].use.cell(8).has(RowUse::kSame));
}

}  // namespace
}  // namespace braid::table
