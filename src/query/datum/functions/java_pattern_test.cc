// SPDX-License-Identifier: Apache-2.0
// The expected results are those of java.util.regex.Pattern.matches().
#include "query/datum/functions/java_pattern.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace braid::functions {
namespace {

std::string pattern_outcome(const std::string& source, const std::string& text) {
  const auto pattern = JavaPattern::compile(source);
  const Result<bool> found = pattern ? pattern->matches(text) : Result<bool>(pattern.error());
  if (!found) return std::string(name_of(found.error().code()));
  return *found ? "yes" : "no";
}

struct PatternCase {
  std::string source;
  std::vector<std::string> matched;
  std::vector<std::string> others;
};

void expect_matches(const std::vector<PatternCase>& cases) {
  for (const auto& [source, matched, others] : cases) {
    for (const std::string& text : matched)
      EXPECT_EQ(pattern_outcome(source, text), "yes") << source << " on " << text;
    for (const std::string& text : others)
      EXPECT_EQ(pattern_outcome(source, text), "no") << source << " on " << text;
  }
}

TEST(JavaPatterns, ClassesNestAndIntersect) {
  expect_matches({{"[a-z&&[^b]]", {"a", "z"}, {"b", "&", "a]", "A"}},
                  {"[a-z&&def]", {"e"}, {"a", "&"}},
                  {"[a-z&&[^b]&&[^c]]+", {"ad"}, {"ab", "ac"}},
                  {"[a-c[x-z]]", {"b", "y"}, {"[", "b]", "m"}},
                  {"[^a[b]]", {"c"}, {"a", "b"}},
                  {"[^a-z&&[^b]]", {"b", "1"}, {"a"}},
                  {R"([\p{L}&&[^\p{Lu}]])", {"é", "a"}, {"É", "1"}},
                  {R"([\w&&\D])", {"a", "_"}, {"1", "-"}},
                  {"[a&&b]", {}, {"a", "b", "&"}},
                  {"[]a&]", {"]", "a", "&"}, {"b"}},
                  {R"([\w-.\Q]^\E])", {"-", ".", "]", "^"}, {"/"}}});
}

TEST(JavaPatterns, EscapesMeanWhatTheyDoInJava) {
  expect_matches({{R"(\s)", {"\v", " "}, {"\u00A0"}},
                  {R"(\v\h)", {"\n\u00A0", "\u2028\t"}, {"\t\t"}},
                  {R"(a\Rb)", {"a\r\nb", "a\rb"}, {"a\n\nb"}},
                  {R"(\0101\x41\u0041\x{41}\cA\e)", {"AAAA\x01\x1B"}, {}},
                  {R"(\uD83D\uDE00)", {"😀"}, {}},
                  {R"(\p{Alpha}\p{IsGreek}\P{Punct})", {"aβc"}, {"éβc", "aβ!"}},
                  {R"(\Q.*\E+(?<name>a){02})", {".**aa"}, {"baa", ".*a{02}"}}});
}

TEST(JavaPatterns, FlagsMeanWhatTheyDoInJava) {
  expect_matches({{"a.b", {"a😀b"}, {"a\rb", "a\nb", "a\u2028b"}},
                  {"(?s)a.b", {"a\rb", "a\nb"}, {}},
                  {"(?d)a.b", {"a\rb"}, {"a\nb"}},
                  {"(?i)éa[^b]", {"éAc"}, {"eac", "éaB"}},
                  {"(?iu)é[α-ω]", {"ÉΣ", "éς"}, {"eσ"}},
                  {"(?i)[a-z&&[^b]]", {"A"}, {"b", "B"}},
                  {"((?i)a|b)c(?i:d)", {"BcD"}, {"aCd"}},
                  {"^a$|^b$", {"a", "b"}, {"a\n"}},
                  {"(?ms).*^b.*", {"a\r\nb\r\n", "b"}, {"a\r\nab\r\n", ""}},
                  {"(?ms).*^b$.*", {"a\nb\n"}, {"a\nbb\n", "a\r\n"}}});
}

TEST(JavaPatterns, WhatCannotMatchAsInJavaIsRefused) {
  for (const char* source : {R"((a)\1)", R"(\12)", "a(?=b)", "(?>a)", "a++", "(?U)a", "(?x)a",
                             "[[:alfa:]]", "[a&&]", "[a&&[b]c&&d]", R"(\p{InGreek})",
                             R"([\p{L}\d&&a])", "a{1001}", "[a", "(a", "a)", "*", "[b-a]", "\\"}) {
    EXPECT_EQ(pattern_outcome(source, "a"), "type_error") << source;
  }
  EXPECT_EQ(pattern_outcome("a$\n", "a\n"), "type_error");
  EXPECT_EQ(pattern_outcome("(?ms)a$.*", "a\r\nb"), "type_error");
  EXPECT_EQ(pattern_outcome("(?ms).*^b", "a\rb"), "type_error");
  EXPECT_EQ(pattern_outcome("(?m)a\n^", "a\n"), "type_error");
}

TEST(JavaPatterns, SyntaxThatOnlyRe2HasStillWorks) {
  expect_matches({{R"((?P<name>\p{Greek}))", {"β"}, {"b"}}, {"{a}[^[]", {"{a}b"}, {"{a}["}}});
}

TEST(JavaPatterns, PosixClassesAndIgnoredCaseKeepTheirMeaningInRe2) {
  expect_matches({{"(?i)müller", {"MÜLLER"}, {"muller"}},
                  {"[[:alpha:]][[:^digit:]][[:xdigit:]_]", {"z!f", "Za_"}, {":!f", "z1f", "z!g"}},
                  {"(?i)[[:upper:]][[:word:]]", {"a_"}, {"1_", "a-"}}});
}

}  // namespace
}  // namespace braid::functions
