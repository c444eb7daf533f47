// SPDX-License-Identifier: Apache-2.0
#include "base/regex/regex.h"

#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/regex/automaton.h"

namespace braid::regex {
namespace {

Status go_on() { return Unit{}; }

Poll failing_after(int polls) {
  return [polls]() mutable -> Status {
    if (--polls >= 0) return Unit{};
    return Error(ErrorCode::deadline_exceeded, "late");
  };
}

std::string drawn(const std::vector<std::string>& parts, std::size_t count, unsigned seed = 1) {
  std::mt19937 random(seed);
  std::string out;
  for (std::size_t i = 0; i < count; ++i) out += parts[random() % parts.size()];
  return out;
}

void expect_result_of_re2(const RE2& pattern, Automaton& automaton, const std::string& text) {
  SCOPED_TRACE(pattern.pattern() + " in " + text);
  EXPECT_EQ(automaton.search(text, 0, Automaton::Goal::kWholeText, go_on)->has_value(),
            RE2::FullMatch(text, pattern));
  const std::size_t from = text.size() % 2;
  const int count = 1 + pattern.NumberOfCapturingGroups();
  std::vector<re2::StringPiece> expected(static_cast<std::size_t>(count));
  std::vector<re2::StringPiece> groups = expected;
  const bool exists =
      pattern.Match(text, from, text.size(), RE2::UNANCHORED, expected.data(), count);
  if (exists && expected[0].empty() && *expected[0].data() == '\xA9') return;  // inside an é
  const auto window = *automaton.search(text, from, Automaton::Goal::kFirstMatch, go_on);
  ASSERT_EQ(window.has_value(), exists);
  if (!window) return;
  ASSERT_TRUE(automaton.capture(text, *window, groups, go_on).ok());
  for (std::size_t i = 0; i < groups.size(); ++i)
    EXPECT_TRUE(groups[i].data() == expected[i].data() && groups[i] == expected[i]) << i;
}

TEST(Automaton, RandomPatternsThenTheResultsAreThoseOfRe2) {
  const std::vector<std::string> parts = {
      "a",      "b",     "a",         "b",    ".",      "É",          "(",    "(",     "(?:",
      "(?P<n>", "(?-i:", ")",         ")",    ")*",     ")+?",        "|",    "*",     "+",
      "?",      "{2}",   "{0,2}",     "{2,}", "{0}",    "{01}",       "{",    "^",     "$",
      "\\b",    "\\B",   "\\A",       "\\z",  "(?i)",   "(?ms)",      "(?U)", "[",     "[^",
      "]",      "-",     "[:alpha:]", "[]a]", "\\w",    "\\p{Greek}", "\\PZ", "\\x61", "\\x{e9}",
      "\\141",  "\\Q",   "\\E",       "\\]",  "(a|ab)", "(b*)"};
  for (unsigned seed = 0; seed < 3'000; ++seed) {
    RE2::Options options(RE2::Quiet);
    options.set_case_sensitive(seed % 5 != 0);
    options.set_dot_nl(seed % 3 == 0);
    options.set_literal(seed % 31 == 0);
    const RE2 pattern(drawn(parts, seed % 8, seed), options);
    ASSERT_TRUE(compile_cost_us(pattern.pattern()).ok());
    if (!pattern.ok()) continue;
    const auto automaton = Automaton::of(pattern, go_on);
    ASSERT_TRUE(automaton.ok()) << pattern.pattern();
    for (unsigned size = 0; size < 8; ++size)
      expect_result_of_re2(
          pattern, **automaton,
          drawn({"a", "a", "a", "b", "b", "A", "é", "\n", "]", "{"}, size, ~seed - size));
  }
}

TEST(Automaton, MoreStatesThanTheCacheHoldsThenTheResultIsThatOfRe2) {
  const RE2 pattern("^(.*)a(.{17})b");
  expect_result_of_re2(pattern, **Automaton::of(pattern, go_on), drawn({"a", "b"}, 30'000));
}

TEST(Regex, CostlyMatchThenItEndsWithTheErrorOfAPoll) {
  const Regex pattern("(?s).*a.{999}.{999}z");
  const std::string text = drawn({"a", "b"}, 5'000);
  EXPECT_EQ(pattern.matches_whole(text, failing_after(5)).error().code(),
            ErrorCode::deadline_exceeded);
  EXPECT_EQ(pattern.find(text, 0, {}, failing_after(5)).error().code(),
            ErrorCode::deadline_exceeded);
}

TEST(Regex, LargePatternWithFewStatesThenALongTextTakesFewSteps) {
  const std::string text = drawn({"word ", "été "}, 20'000) + "me@here.";
  std::vector<re2::StringPiece> groups(2);
  ASSERT_TRUE(*Regex(R"(\pL{1,9}@(\pL+))").find(text, 0, groups, failing_after(6)));
  EXPECT_EQ(groups, (std::vector<re2::StringPiece>{"me@here", "here"}));
}

TEST(Regex, PatternThatCompilesForSecondsThenItIsRefused) {
  EXPECT_FALSE(compile_cost_us(drawn({"a{0,1000}"}, 30)).ok());
  EXPECT_FALSE(compile_cost_us("(" + drawn({"a?"}, 9'000) + "){30}").ok());
  EXPECT_FALSE(compile_cost_us(drawn({"[\\pL]"}, 9'000)).ok());
  EXPECT_TRUE(compile_cost_us(drawn({"a.{0,1000}b|"}, 30)).ok());
}

}  // namespace
}  // namespace braid::regex
