// SPDX-License-Identifier: Apache-2.0
#include "base/util/ascii.h"

#include <gtest/gtest.h>

#include "base/util/percent.h"

namespace braid::base {
namespace {

TEST(Ascii, OnlyAsciiLettersHaveACase) {
  EXPECT_EQ(lower_case("@AZ[É"), "@az[É");
  EXPECT_EQ(upper_case("`az{é"), "`AZ{é");
  EXPECT_TRUE(same_name("weekDay", "WEEKday"));
  EXPECT_FALSE(same_name("[", "{"));
}

TEST(Ascii, IdentifierBeginsWithALetterOrUnderscore) {
  EXPECT_TRUE(is_identifier("_a9Z"));
  for (const char* text : {"", "9a", "a-b", "é"}) EXPECT_FALSE(is_identifier(text)) << text;
}

TEST(Ascii, TrimmingKeepsInnerSpaces) {
  EXPECT_EQ(trim("\t a b\r\n"), "a b");
  EXPECT_EQ(trim(" \n"), "");
  EXPECT_EQ(trim_blanks("\t a b\n "), "a b\n");
}

TEST(Ascii, LeadingNumberIgnoresTheRestAndFallsBack) {
  EXPECT_EQ(leading_number<int>("012.image"), 12);
  EXPECT_EQ(leading_number<int>("max"), 0);
  EXPECT_EQ(leading_number<unsigned char>("256", 7), 7);
}

TEST(Ascii, PrefixIsTakenOnlyIfItIsThere) {
  std::string_view text = "abc";
  EXPECT_FALSE(take_prefix(text, "b"));
  EXPECT_TRUE(take_prefix(text, "ab"));
  EXPECT_EQ(text, "c");
}

TEST(Ascii, SplittingKeepsEmptyParts) {
  EXPECT_EQ(split_at(",a,,bc,", ','), (std::vector<std::string_view>{"", "a", "", "bc", ""}));
  EXPECT_EQ(split_at("", ',').size(), 1U);
}

TEST(Percent, ReservedBytesAreEncodedAndDecodedOnce) {
  EXPECT_EQ(percent_encode("a-._~ /%é", "/"), "a-._~%20/%25%C3%A9");
  EXPECT_EQ(percent_decode_strictly("%2541+%c3%A9"), "%41+é");
}

TEST(Percent, MalformedEscapeIsKeptOrRefused) {
  for (const char* text : {"%", "a%4", "%4g", "%G4", "%-1", "%%%"}) {
    EXPECT_EQ(percent_decode(text), text);
    EXPECT_FALSE(percent_decode_strictly(text).has_value()) << text;
  }
}

}  // namespace
}  // namespace braid::base
