// SPDX-License-Identifier: Apache-2.0
#include "base/util/quoting.h"

#include <gtest/gtest.h>

#include "base/util/references.h"

namespace braid::base {
namespace {

TEST(Quoting, AnExcerptKeepsLettersAndEscapesTheRest) {
  EXPECT_EQ(excerpt("2020年3月1日"), "2020年3月1日");
  EXPECT_EQ(excerpt("a\tb\x1b\xff\xe5"), R"(a\tb\u001b\xff\xe5)");
}

TEST(Quoting, ACutFallsBetweenCharacters) {
  EXPECT_EQ(excerpt("年月日", 3), "年月日");
  EXPECT_EQ(excerpt("年月日時", 3), "年月…");
  EXPECT_EQ(printable_ascii("a年月", 12), R"(a\u5e74)");
}

TEST(Quoting, AShellLiteralIsOneWord) {
  EXPECT_EQ(shell_literal(""), "''");
  EXPECT_EQ(shell_literal(R"(it's $a `b` \)"), R"('it'\''s $a `b` \')");
  EXPECT_EQ(shell_literal("it's\n\\\x01"
                          "1\xff"),
            R"($'it\'s\n\\\0011\377')");
  EXPECT_EQ(shell_word("a/b-1.csv"), "a/b-1.csv");
  EXPECT_EQ(shell_word("~a"), "'~a'");
  EXPECT_EQ(shell_word("*"), "'*'");
}

TEST(Quoting, AReferenceQuotesTheTextOfAUserForEachInterface) {
  const std::string name = "it's \"a\"\\";
  EXPECT_EQ(plain("<skip_column '"_refs + name + "'> or <edge TYPE ID>"_refs),
            R"(--skip-column 'it'\''s "a"\' or --edge TYPE ID)");
  EXPECT_EQ(value_literal('\'' + name + "\n'", '\''), R"('it\'s "a"\\\n')");
  EXPECT_EQ(value_literal('\'' + name + "\n'", '"'), R"("it's \"a\"\\\n")");
  EXPECT_EQ(value_literal("COLUMN", '"'), "COLUMN");
}

TEST(Quoting, ANameThatNoCommandCanHoldGivesWayToAPlaceholder) {
  EXPECT_EQ(hint_name(std::string(200, 'a')), std::string(200, 'a'));
  EXPECT_EQ(hint_name(std::string(2000, 'a')), "NAME");
  EXPECT_EQ(hint_name(std::string("a\0b", 3)), "NAME");
  EXPECT_EQ(hint_name(kMarker, "COLUMN"), "COLUMN");
}

TEST(Quoting, ANameOfCypherHasBackquotesOnlyIfItNeedsThem) {
  EXPECT_EQ(cypher_name("first_name"), "first_name");
  EXPECT_EQ(cypher_name("a `b`"), "`a ``b```");
}

}  // namespace
}  // namespace braid::base
