// SPDX-License-Identifier: Apache-2.0
#include "base/value/json_reader.h"

#include <gtest/gtest.h>

namespace braid::columnar {
namespace {

TEST(JsonReader, NumberTakesTheFirstTypeThatHoldsIt) {
  EXPECT_EQ(*read_json("-9223372036854775808", {1}), Value(std::int64_t{INT64_MIN}));
  EXPECT_EQ(*read_json("-9223372036854775809", {1}), Value(-0x1p63));
  EXPECT_EQ(*read_json("18446744073709551615", {1}), Value(std::uint64_t{UINT64_MAX}));
  EXPECT_EQ(*read_json("18446744073709551616", {1}), Value(0x1p64));
  EXPECT_EQ(*read_json("1e-999", {1}), Value(0.0));
}

TEST(JsonReader, RepeatedNamesStayInOrder) {
  const Value::Object expected{{"b", "a", "b"}, {true, Value(), "x"}};
  EXPECT_EQ(*read_json(R"( {"b": true, "a": null, "b": "x"} )", {2}), Value(expected));
}

TEST(JsonReader, MalformedTextIsRefused) {
  for (const char* text : {"", "1 2", "[1,]", "{\"a\"}", "NaN", "1e999"})
    EXPECT_EQ(read_json(text, {2}).error().code(), ErrorCode::parse_error) << text;
}

TEST(JsonReader, ScalarCountsAsALevel) {
  EXPECT_TRUE(read_json("[[]]", {2}).ok());
  EXPECT_EQ(read_json("[[1]]", {2}).error().code(), ErrorCode::resource_limit);
}

}  // namespace
}  // namespace braid::columnar
