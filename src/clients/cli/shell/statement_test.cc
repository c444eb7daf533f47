// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/shell/statement.h"

#include <vector>

#include <gtest/gtest.h>

#include "engine/statements/script.h"

namespace braid::cli {
namespace {

/// After how many of these lines a statement is there; 0: after none.
std::size_t complete_after(const std::vector<std::string>& lines) {
  Statement statement(1);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    statement.add(lines[i]);
    if (!statement.is_empty() && statement.is_complete()) return i + 1;
  }
  return 0;
}

TEST(ShellStatement, EndsWhereNothingIsMissing) {
  EXPECT_EQ(complete_after({"insert P { a: 1 }", "insert P { a: 2 }"}), 1U);
  EXPECT_EQ(complete_after({"match { $p: P }", "return { $p }", "limit 1"}), 2U);
  EXPECT_EQ(complete_after({"match {", "  $p: P", "}", "return {", "  $p", "}"}), 6U);
  EXPECT_EQ(complete_after({"query q() {", "", "  match { $p: P }", "  return { $p }", "}"}), 5U);
  EXPECT_EQ(complete_after({"delete P where a = 1 and", "  b = 2"}), 2U);
  EXPECT_EQ(complete_after({"match { $p: P"}), 0U);
}

TEST(ShellStatement, BracketsInTextsAndCommentsAreNone) {
  EXPECT_EQ(complete_after({"insert P { a: \"}\",", "  b: \"\\\"}\"", "}"}), 3U);
  EXPECT_EQ(complete_after({"insert P { a: \"one {", "two\" }"}), 2U);
  EXPECT_EQ(complete_after({"insert P { // }", "  a: 1 /* }", "} */ }"}), 3U);
}

TEST(ShellStatement, EndsWhereNoFurtherLineHelps) {
  EXPECT_EQ(complete_after({"frobnicate", "the graph"}), 1U);
  EXPECT_EQ(complete_after({"}", "insert P { a: 1 }"}), 1U);
}

TEST(ShellStatement, OnlyItsFirstWordBeginsOne) {
  const auto begins = [](std::string_view line) {
    Statement statement(1);
    statement.add("delete P");
    return statement.ends_before(line);
  };
  EXPECT_TRUE(begins("  match { $p: P }"));
  EXPECT_TRUE(begins("/* all */ delete P"));
  EXPECT_TRUE(begins("SELECT 1"));
  EXPECT_FALSE(begins("limit 5"));
  EXPECT_FALSE(begins("and match = 1"));
  EXPECT_FALSE(begins("matches = 1"));
  EXPECT_FALSE(begins("// match"));
  EXPECT_FALSE(begins("} insert"));
}

TEST(ShellStatement, CommentsAloneAreNoStatement) {
  Statement statement(1);
  statement.add("  // people.gq");
  EXPECT_TRUE(statement.is_empty());
  statement.add("/* friends");
  EXPECT_FALSE(statement.is_empty());
  EXPECT_FALSE(statement.is_complete());
  statement.add("*/ query q() { match { $p: P } return { $p } }");
  EXPECT_TRUE(statement.is_complete());
  EXPECT_EQ(statement.language(), Language::kGq);
}

TEST(ShellStatement, FaultsAreShownWhereTheyWereWritten) {
  const auto place = [](const std::vector<std::string>& lines) {
    Statement statement(5);
    for (const std::string& line : lines) statement.add(line);
    const std::string text = statement.text();
    const auto script = engine::Script::of({text}, {});
    const auto parsed = script->writes(0);
    EXPECT_FALSE(parsed.ok());
    if (parsed) return std::string();
    const Error error =
        ops::placed_in(statement.source("input"), script->placed(parsed.error(), 0));
    return std::to_string(error.span()->line) + ":" + std::to_string(error.span()->column) + " " +
           error.message().substr(error.message().find("found"));
  };
  EXPECT_EQ(place({"match { $p: P }", "  return ( $p }"}), "6:10 found \"(\"");
  EXPECT_EQ(place({"query q() {", "  match { $p: P }", "  return ( $p }"}), "7:10 found \"(\"");
  // Somebody gave up: what is missing is missing at the end.
  EXPECT_EQ(place({"match { $p: P }", ""}), "5:16 found the end of the text");
  EXPECT_EQ(place({"query q() { match { $p: P }"}), "5:28 found the end of the text");
}

// Were it read again after each line, these lines would take minutes.
TEST(ShellStatement, OfManyLinesIsReadOnce) {
  Statement statement(1);
  statement.add("query q() {");
  for (int i = 0; i < 40'000; ++i) {
    statement.add("  insert P { a: 1 }");
    ASSERT_FALSE(statement.is_complete());
  }
  statement.add("}");
  EXPECT_TRUE(statement.is_complete());
  // One that is longer than any query may be need not end.
  Statement endless(1);
  while (!endless.is_complete()) endless.add(std::string(1'000, '{'));
}

}  // namespace
}  // namespace braid::cli
