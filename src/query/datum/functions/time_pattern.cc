// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/time_pattern.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/temporal/fields.h"
#include "base/util/ascii.h"

namespace braid::functions {
namespace {

constexpr std::pair<std::string_view, std::string_view> kNamedPatterns[] = {
    {"basic_date", "yyyyMMdd"},
    {"basic_date_time", "yyyyMMdd'T'HHmmss.SSSZ"},
    {"basic_date_time_no_millis", "yyyyMMdd'T'HHmmssZ"},
    {"basic_iso_date", "uuuuMMdd[XXXX]"},
    {"basic_ordinal_date", "yyyyDDD"},
    {"basic_ordinal_date_time", "yyyyDDD'T'HHmmss.SSSZ"},
    {"basic_ordinal_date_time_no_millis", "yyyyDDD'T'HHmmssZ"},
    {"basic_t_time", "'T'HHmmss.SSSZ"},
    {"basic_t_time_no_millis", "'T'HHmmssZ"},
    {"basic_time", "HHmmss.SSSZ"},
    {"basic_time_no_millis", "HHmmssZ"},
    {"date", "yyyy-MM-dd"},
    {"date_hour", "yyyy-MM-dd'T'HH"},
    {"date_hour_minute", "yyyy-MM-dd'T'HH:mm"},
    {"date_hour_minute_second", "yyyy-MM-dd'T'HH:mm:ss"},
    {"date_hour_minute_second_fraction", "yyyy-MM-dd'T'HH:mm:ss.SSS"},
    {"date_hour_minute_second_millis", "yyyy-MM-dd'T'HH:mm:ss.SSS"},
    {"date_time", "yyyy-MM-dd'T'HH:mm:ss.SSSZZ"},
    {"date_time_no_millis", "yyyy-MM-dd'T'HH:mm:ssZZ"},
    {"hour", "HH"},
    {"hour_minute", "HH:mm"},
    {"hour_minute_second", "HH:mm:ss"},
    {"hour_minute_second_fraction", "HH:mm:ss.SSS"},
    {"hour_minute_second_millis", "HH:mm:ss.SSS"},
    {"iso_date", "uuuu-MM-dd[XXXXX]"},
    {"iso_date_time", "uuuu-MM-dd'T'HH:mm[:ssI][XXXXX['['J']']]"},
    {"iso_instant", "uuuu-MM-dd'T'HH:mm:ssIXXXXX"},
    {"iso_local_date", "uuuu-MM-dd"},
    {"iso_local_date_time", "uuuu-MM-dd'T'HH:mm[:ssI]"},
    {"iso_local_time", "HH:mm[:ssI]"},
    {"iso_offset_date", "uuuu-MM-ddXXXXX"},
    {"iso_offset_date_time", "uuuu-MM-dd'T'HH:mm[:ssI]XXXXX"},
    {"iso_offset_time", "HH:mm[:ssI]XXXXX"},
    {"iso_ordinal_date", "uuuu-DDD[XXXXX]"},
    {"iso_time", "HH:mm[:ssI][XXXXX]"},
    {"iso_zoned_date_time", "uuuu-MM-dd'T'HH:mm[:ssI]XXXXX['['J']']"},
    {"ordinal_date", "yyyy-DDD"},
    {"ordinal_date_time", "yyyy-DDD'T'HH:mm:ss.SSSZZ"},
    {"ordinal_date_time_no_millis", "yyyy-DDD'T'HH:mm:ssZZ"},
    {"rfc_1123_date_time", "[EEE, ]d MMM yyyy HH:mm[:ss] Z"},
    {"t_time", "'T'HH:mm:ss.SSSZZ"},
    {"t_time_no_millis", "'T'HH:mm:ssZZ"},
    {"time", "HH:mm:ss.SSSZZ"},
    {"time_no_millis", "HH:mm:ssZZ"},
    {"year", "yyyy"},
    {"year_month", "yyyy-MM"},
    {"year_month_day", "yyyy-MM-dd"}};

/// Takes the text after an opening quote. Two quotes stand for one.
Result<std::string> take_quoted(std::string_view& rest) {
  std::string out;
  while (true) {
    const std::size_t end = rest.find('\'');
    if (end == std::string_view::npos) return temporal::invalid("close the quote in the pattern");
    out += rest.substr(0, end);
    rest.remove_prefix(end + 1);
    if (!rest.starts_with('\'')) return out.empty() ? "'" : out;
    out += '\'';
    rest.remove_prefix(1);
  }
}

}  // namespace

Result<TimePattern> TimePattern::compile(std::string_view source, Dialect dialect) {
  constexpr std::int64_t kBytesMax = 512;
  constexpr std::int64_t kRepeatsMax = 19;
  constexpr std::int64_t kDepthMax = 16;
  BRAID_TRY(temporal::check_range("the length of a pattern", std::ssize(source), 0, kBytesMax));
  TimePattern out{{}, dialect == Dialect::simple};
  std::string_view letters =
      out.is_simple ? "GyYMLwWDdFEuaHkKhmsSzZX" : "GuyDMLdgQqYwWEecFahKkHmsSAnNVzOXxZp";
  for (const auto& [name, pattern] : kNamedPatterns) {
    if (dialect == Dialect::named && base::same_name(name, source)) letters = source = pattern;
  }
  for (std::int64_t depth = 0; !source.empty();) {
    const char c = source[0];
    const bool is_letter = base::is_letter(c);
    Part part{c, is_letter ? std::min(source.find_first_not_of(c), source.size()) : 1};
    source.remove_prefix(part.count);
    if (is_letter && (letters.find(c) == std::string_view::npos || part.count > kRepeatsMax)) {
      return temporal::invalid(
          fmt::format("{} is not supported in a pattern; put literal text in single quotes",
                      temporal::excerpt(std::string(part.count, c))));
    }
    if (c == kLiteral) {
      BRAID_ASSIGN(part.literal, take_quoted(source));
    } else if (!out.is_simple && (c == '[' || c == ']')) {
      depth += c == '[' ? 1 : -1;
      BRAID_TRY(temporal::check_range("the number of open brackets", depth, 0, kDepthMax));
    } else if (!is_letter) {
      part = {kLiteral, 1, {c}};
    }
    out.parts.push_back(std::move(part));
  }
  return out;
}

Result<temporal::DurationUnit> TimePattern::duration_unit(char letter) {
  constexpr std::pair<std::string_view, std::string_view> kUnits[] = {
      {"yYu", "years"},      {"qQ", "quarters"},  {"ML", "months"}, {"wW", "weeks"},
      {"dD", "days"},        {"hHkK", "hours"},   {"m", "minutes"}, {"s", "seconds"},
      {"A", "milliseconds"}, {"N", "nanoseconds"}};
  for (const auto& [letters, name] : kUnits) {
    if (letters.find(letter) != std::string_view::npos) return temporal::duration_unit(name);
  }
  return temporal::invalid(fmt::format("the pattern of a duration cannot contain `{}`", letter));
}

std::size_t TimePattern::section_end(std::size_t open) const {
  for (int depth = 0; open < parts.size(); ++open) {
    if (parts[open].letter == '[') ++depth;
    if (parts[open].letter == ']' && --depth == 0) break;
  }
  return open;
}

}  // namespace braid::functions
