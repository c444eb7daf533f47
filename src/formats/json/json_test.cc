// SPDX-License-Identifier: Apache-2.0
#include "formats/json/json.h"

#include <cstdint>
#include <limits>

#include <gtest/gtest.h>

namespace braid::json {
namespace {

Value value_of(std::string_view json) {
  const auto parameters = parse_parameters("{\"x\":" + std::string(json) + "}");
  EXPECT_TRUE(parameters.ok()) << json << ": " << to_string(parameters.error());
  return parameters && parameters->contains("x") ? parameters->at("x") : Value();
}

Error fault_of(std::string_view json) {
  const auto parameters = parse_parameters(json);
  EXPECT_FALSE(parameters.ok()) << json;
  return parameters ? Error(ErrorCode::internal, "") : parameters.error();
}

TEST(CliParameters, ValuesKeepTheirJsonKind) {
  EXPECT_EQ(value_of("\"a\\u00e9\\n\""), Value("aé\n"));
  EXPECT_EQ(value_of("true"), Value(true));
  EXPECT_EQ(value_of("false"), Value(false));
  EXPECT_EQ(value_of("null"), Value());
  EXPECT_EQ(value_of("-7"), Value(std::int64_t{-7}));
  EXPECT_EQ(value_of("9223372036854775807"), Value(std::numeric_limits<std::int64_t>::max()));
  EXPECT_EQ(value_of("18446744073709551615"), Value(std::numeric_limits<std::uint64_t>::max()));
  EXPECT_EQ(value_of("18446744073709551616"), Value(18446744073709551616.0));
  EXPECT_EQ(value_of("1e-999"), Value(0.0));
  EXPECT_EQ(value_of("1.5"), Value(1.5));
  EXPECT_EQ(value_of("1e2"), Value(100.0));
  EXPECT_EQ(value_of("[1, \"a\", null]"), Value(Value::List{std::int64_t{1}, "a", Null{}}));
  EXPECT_EQ(value_of("[]"), Value(Value::List{}));
}

TEST(CliParameters, NullAndBlankTextAreNoParameters) {
  for (const std::string_view json : {"", " \n", "null", "{}", " { } "}) {
    const auto parameters = parse_parameters(json);
    ASSERT_TRUE(parameters.ok()) << json;
    EXPECT_TRUE(parameters->empty()) << json;
  }
}

TEST(CliParameters, FaultsHaveTheirPlace) {
  EXPECT_EQ(fault_of("{\"a\":1,\n \"é\":2, \"a\":3}").span(), (SourceSpan{2, 9, 17, 3}));
  EXPECT_EQ(fault_of("[1]").span(), (SourceSpan{1, 1, 0, 1}));
  EXPECT_EQ(fault_of("{} x").span(), (SourceSpan{1, 4, 3, 1}));
  EXPECT_EQ(fault_of("{\"a\":1e999}").span(), (SourceSpan{1, 6, 5, 5}));
  EXPECT_EQ(fault_of("{\"a\":\"\xff\"}").span(), (SourceSpan{1, 7, 6, 1}));
  for (const std::string_view json : {"{", "{\"a\"}", "{\"a\":}", "{\"a\":1,}", "{'a':1}",
                                      "{\"a\":\"\\ud800\"}", "{\"a\":01}", "{\"a\":[1,]}"}) {
    EXPECT_EQ(fault_of(json).code(), ErrorCode::parse_error) << json;
    EXPECT_TRUE(fault_of(json).span().has_value()) << json;
  }
}

TEST(CliParameters, WhatIsNoObjectIsToldWhatOneLooksLike) {
  for (const std::string_view text : {"slug=ann", "\"ann\"", "[1]"}) {
    EXPECT_EQ(fault_of(text).code(), ErrorCode::parse_error) << text;
    EXPECT_EQ(fault_of(text).message(),
              R"(the parameters must be a JSON object, such as {"name": "ann", "age": 30})");
  }
}

TEST(CliParameters, ValuesNestUpToALimit) {
  EXPECT_EQ(value_of(R"([{"a":[true]}])"),
            Value(Value::List{Value::Object{{"a"}, {Value(Value::List{true})}}}));
  EXPECT_EQ(fault_of(R"({"a":{"b":1,"b":2}})").span(), (SourceSpan{1, 13, 12, 3}));
  EXPECT_EQ(fault_of("{\"a\":" + std::string(50'000, '[')).code(), ErrorCode::resource_limit);
}

TEST(JsonText, ExactTextKeepsAWholeFloatAFloatAtAnyDepth) {
  const Value value = object({{"a", Value::List{1.0, std::int64_t{1}, 1e20, "1"}},
                              {"b\"", object({{"$date", -0.0}})},
                              {"c", Value::List{}}});
  EXPECT_EQ(to_exact_text(value), R"({"a":[1.0,1,1e+20,"1"],"b\"":{"$date":-0.0},"c":[]})");
  EXPECT_EQ(to_text(value), R"({"a":[1,1,1e+20,"1"],"b\"":{"$date":-0},"c":[]})");
}

TEST(JsonMembers, AbsentOrOfAnotherTypeThenEmpty) {
  const auto members = parse_object(R"({"text":"a","none":null,"list":[1,{"k":true}]})");
  ASSERT_TRUE(members.ok());
  EXPECT_EQ(text_in(*members, "text"), "a");
  EXPECT_EQ(text_in(*members, "list"), "");
  EXPECT_EQ(find(*members, "none"), nullptr);
  EXPECT_EQ(value_in(*members, "absent"), Value());
  EXPECT_EQ(objects_in(*members, "list").size(), 1U);
  EXPECT_EQ(parse_object("[]").error().code(), ErrorCode::parse_error);
}

}  // namespace
}  // namespace braid::json
