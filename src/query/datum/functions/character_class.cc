// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/character_class.h"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>
#include <utf8proc.h>

namespace braid::functions {
namespace {

constexpr char32_t kLastCodePoint = 0x10FFFF;

/// Java defines them for ASCII only.
constexpr std::pair<std::string_view, std::u32string_view> kPosixClasses[] = {
    {"ASCII", {U"\0\x7F", 2}},
    {"Alnum", U"09AZaz"},
    {"Alpha", U"AZaz"},
    {"Blank", U"\t\t  "},
    {"Cntrl", {U"\0\x1F\x7F\x7F", 4}},
    {"Digit", U"09"},
    {"Graph", U"!~"},
    {"Lower", U"az"},
    {"Print", U" ~"},
    {"Punct", U"!/:@[`{~"},
    {"Space", U"\t\r  "},
    {"Upper", U"AZ"},
    {"XDigit", U"09AFaf"}};

struct CasedLetter {
  char32_t letter;
  char32_t upper;
  /// The lower case of `upper`, by which Java compares.
  char32_t folded;
};

/// All letters that have another case.
const std::vector<CasedLetter>& cased_letters() {
  static const std::vector<CasedLetter> kLetters = [] {
    constexpr std::int32_t kEndOfAlphabets = 0x20000;
    std::vector<CasedLetter> letters;
    for (std::int32_t point = 0; point < kEndOfAlphabets; ++point) {
      const std::int32_t upper = utf8proc_toupper(point);
      const std::int32_t folded = utf8proc_tolower(upper);
      if (upper == point && folded == point) continue;
      letters.push_back({static_cast<char32_t>(point), static_cast<char32_t>(upper),
                         static_cast<char32_t>(folded)});
    }
    return letters;
  }();
  return kLetters;
}

void join_ranges(std::vector<std::pair<char32_t, char32_t>>& ranges) {
  std::sort(ranges.begin(), ranges.end());
  std::vector<std::pair<char32_t, char32_t>> joined;
  for (const auto& range : ranges) {
    if (joined.empty() || range.first > joined.back().second + 1) joined.push_back(range);
    joined.back().second = std::max(joined.back().second, range.second);
  }
  ranges = std::move(joined);
}

}  // namespace

CharacterClass CharacterClass::of(std::u32string_view bounds) {
  CharacterClass out;
  for (std::size_t i = 0; i + 1 < bounds.size(); i += 2)
    out.ranges.emplace_back(bounds[i], bounds[i + 1]);
  return out;
}

CharacterClass CharacterClass::named(std::string_view name, bool ignores_case) {
  if (name.starts_with('^') && !name.starts_with("^^"))
    return named(name.substr(1), ignores_case).negated();
  if (ignores_case && (name == "Lower" || name == "Upper")) name = "Alpha";
  for (const auto& [posix_name, bounds] : kPosixClasses) {
    if (name == posix_name) return of(bounds);
  }
  for (const std::string_view prefix : {"Is", "sc=", "script=", "gc=", "general_category="}) {
    if (name.starts_with(prefix)) name.remove_prefix(prefix.size());
  }
  const bool has_case = name == "Lu" || name == "Ll" || name == "Lt";
  if (name == "LC" || (has_case && ignores_case))
    return {{}, {R"(\p{Lu})", R"(\p{Ll})", R"(\p{Lt})"}};
  return {{}, {fmt::format("\\p{{{}}}", name)}};
}

std::optional<CharacterClass> CharacterClass::posix(std::string_view name, bool ignores_case) {
  if (name == "word") return of(U"09AZ__az");
  const auto is_lower_case_of = [](char lower, char any) { return lower == (any | ' '); };
  for (const auto& known : kPosixClasses) {
    if (std::ranges::equal(name, known.first, is_lower_case_of))
      return named(known.first, ignores_case);
  }
  return std::nullopt;
}

bool CharacterClass::add(CharacterClass other) {
  if (other.is_negated && !other.properties.empty()) {
    if (other.properties.size() > 1 || !other.ranges.empty()) return false;
    char& letter = other.properties[0][1];
    letter = letter == 'p' ? 'P' : 'p';
  } else if (other.is_negated) {
    join_ranges(other.ranges);
    char32_t next = 0;
    for (const auto& [first, last] : std::exchange(other.ranges, {})) {
      if (first > next) other.ranges.emplace_back(next, first - 1);
      next = last + 1;
    }
    if (next <= kLastCodePoint) other.ranges.emplace_back(next, kLastCodePoint);
  }
  ranges.insert(ranges.end(), other.ranges.begin(), other.ranges.end());
  properties.insert(properties.end(), other.properties.begin(), other.properties.end());
  return true;
}

void CharacterClass::add_range(char32_t first, char32_t last, bool ignores_case) {
  ranges.emplace_back(first, last);
  const auto has = [&](char32_t point) { return point >= first && point <= last; };
  if (ignores_case) {
    if (first == last) {
      first = last = static_cast<char32_t>(
          utf8proc_tolower(utf8proc_toupper(static_cast<std::int32_t>(first))));
      ranges.emplace_back(first, last);
    }
    for (const CasedLetter& each : cased_letters()) {
      if (!has(each.letter) && (has(each.upper) || has(each.folded)))
        ranges.emplace_back(each.letter, each.letter);
    }
  }
}

std::string CharacterClass::text() const {
  if (ranges.empty() && properties.empty())
    return CharacterClass{{{0, kLastCodePoint}}, {}, !is_negated}.text();
  auto joined = ranges;
  join_ranges(joined);
  std::string out = is_negated ? "[^" : "[";
  for (const auto& [first, last] : joined) {
    out += fmt::format("\\x{{{:X}}}", std::uint32_t{first});
    if (last != first) out += fmt::format("-\\x{{{:X}}}", std::uint32_t{last});
  }
  for (const std::string& property : properties) out += property;
  return out + "]";
}

}  // namespace braid::functions
