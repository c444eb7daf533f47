// SPDX-License-Identifier: Apache-2.0
#include "storage/table/marks.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "storage/state/keys.h"

namespace braid::table {
namespace {

using std::string_literals::operator""s;  // NOLINT(misc-unused-using-decls): it is used

constexpr CommitPlace kMarkedCommit{{5}, {9}};

TEST(Marks, SectionHasTheDocumentedBytes) {
  const std::vector<Mark> marks{{MarkKind::kDeleted, {2}, 300, {{3}, {4}}, "d", "id"}};
  const std::string bytes =
      "\x01\x01\x02\x02\xAC\x02\x03\x04\x01"
      "d"
      "\x02"
      "id"
      "\x00\x00"s;
  EXPECT_EQ(encode(marks), bytes);
  const auto decoded = decode_marks(bytes);
  ASSERT_TRUE(decoded.ok());
  EXPECT_EQ(*decoded, marks);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(decode_marks(bytes.substr(0, size)).ok()) << size;
  EXPECT_FALSE(decode_marks(bytes + '\0').ok());
  EXPECT_FALSE(decode_marks("\x01\x01\x7F" + bytes.substr(3)).ok());
}

TEST(Marks, MarksOfOneRowShareAnEntry) {
  std::vector<state::StateWrite> writes;
  append_mark_effects({{MarkKind::kConfirmed, {2}, 7, {}, "a"},
                       {MarkKind::kConfirmed, {2}, 7, {{3}, {4}}, "b", "not indexed"}},
                      kMarkedCommit, writes);
  ASSERT_EQ(writes.size(), 1U);
  EXPECT_EQ(writes[0].key,
            "t\0\0\0\0\0\0\0\x02\0\0\0\0\0\0\0\x05\x05\0\0\0\0\0\0\0\x07"
            "\xFF\xFF\xFF\xFF\xFF\xFF\xFF\xF6"s);
  EXPECT_EQ(writes[0].value,
            "\x05\x09\x01"
            "a"
            "\x03\x04\x01"
            "b"s);
  EXPECT_EQ(state::version_prefix_of(writes[0].key),
            mark_version_prefix({2}, {5}, MarkKind::kConfirmed, 7));
  const auto read = marks_of_entry(writes[0].key, writes[0].value.value_or(""));
  ASSERT_TRUE(read.ok());
  EXPECT_EQ(*read, (std::vector<Mark>{
                       {MarkKind::kConfirmed, {2}, 7, kMarkedCommit, "a", "", kMarkedCommit},
                       {MarkKind::kConfirmed, {2}, 7, {{3}, {4}}, "b", "", kMarkedCommit}}));
}

TEST(Marks, TooManyBecomeOneForAnyRowWithAllTheirItems) {
  MarkCollector collector(kMarkedCommit);
  collector.add({MarkKind::kAbsorbed, {2}, 1});
  for (std::uint64_t row = 1; row < 40'000; ++row)
    collector.add({MarkKind::kConfirmed, {2}, row, {}, row == 1 ? "aaaa" : "bbbb"});
  collector.add({MarkKind::kConfirmed, {2}, 5, {}, "cccc"});
  EXPECT_EQ(std::move(collector).take(),
            (std::vector<Mark>{{MarkKind::kAbsorbed, {2}, 1},
                               {MarkKind::kConfirmed, {2}, 0, kMarkedCommit, "aaaabbbbcccc"}}));
}

TEST(Marks, AnItemIsFoundOnlyAtItsBoundary) {
  EXPECT_TRUE(has_item("aaaabbbb", "bbbb"));
  EXPECT_FALSE(has_item("aaaabbbb", "aabb"));
}

}  // namespace
}  // namespace braid::table
