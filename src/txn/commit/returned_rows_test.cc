// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/returned_rows.h"

#include <string>

#include <gtest/gtest.h>

namespace braid::commit {
namespace {

std::string stored(const Value& cell) {
  ReturnedRowsWriter writer;
  writer.add("", {{"c"}, {{cell}}});
  return writer.encode({});
}

TEST(ReturnedRowsSection, TaggedValuesThenGoldenBytes) {
  const QueryResult result{{"n", "d"},
                           {{Value::tagged(Value::Tag::kNode, Value::Object{{"@id"}, {"a"}}),
                             Value::tagged(Value::Tag::kDuration, "P1D")}}};
  const std::string golden =
      "\1\5\1r"
      "\0017"
      "\2\1n\1d"
      "\1"
      "\20\7\17\1\3@id\11\1a"
      "\20\6\11\3P1D";
  ReturnedRowsWriter writer;
  writer.add("7", result);
  EXPECT_EQ(writer.encode({.has_other_versions = true, .has_file = true, .rules = "r"}), golden);
  const auto read = decode_returned_rows(golden);
  ASSERT_TRUE(read.ok());
  EXPECT_EQ(read->results.at("7").rows, result.rows);
  for (std::size_t size = 0; size < golden.size(); ++size)
    EXPECT_FALSE(decode_returned_rows(golden.substr(0, size)).ok()) << size;
}

TEST(ReturnedRowsSection, BeyondALimitThenNothingIsStored) {
  // The name, the column, two counts, the type and the size take 9 bytes.
  EXPECT_TRUE(decode_returned_rows(stored(std::string(65'536 - 9, 'x'))).ok());
  EXPECT_EQ(stored(std::string(65'536 - 8, 'x')), "");
  Value deep = true;
  for (int depth = 1; depth < 256; ++depth) deep = Value::List(1, deep);
  EXPECT_TRUE(decode_returned_rows(stored(deep)).ok());
  EXPECT_EQ(stored(Value::List(1, deep)), "");
}

}  // namespace
}  // namespace braid::commit
