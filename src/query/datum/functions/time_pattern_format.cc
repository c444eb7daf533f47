// SPDX-License-Identifier: Apache-2.0
// Writes temporal values by a pattern.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "base/temporal/iso.h"
#include "base/temporal/zone_abbreviation.h"
#include "base/util/ascii.h"
#include "query/datum/functions/time_pattern.h"

namespace braid::functions {
namespace {

std::string zero_padded(temporal::Wide number, std::size_t width) {
  return fmt::format("{}{:0{}}", number < 0 ? "-" : "", number < 0 ? -number : number, width);
}

std::string fraction_digits(temporal::Wide nanos, std::size_t count) {
  std::string digits = zero_padded(nanos < 0 ? -nanos : nanos, 9);
  digits.resize(count, '0');
  return digits;
}

class MomentPrinter {
 public:
  MomentPrinter(const TimePattern& pattern, const temporal::Moment& value)
      : pattern_(pattern), value_(value) {}

  /// Nothing if the value lacks a component.
  Result<std::optional<std::string>> print(std::size_t at, std::size_t end) const {
    std::string out;
    for (std::size_t width = 0; at < end; ++at) {
      const Part& part = pattern_.parts[at];
      std::optional<std::string> text = part.literal;
      if (part.letter == '[') {
        const std::size_t open = std::exchange(at, pattern_.section_end(at));
        BRAID_ASSIGN(text, print(open + 1, at));
        text = text.value_or("");
      } else if (part.letter == 'z' && !value_.zone.name.empty()) {
        if (part.count > 3)
          return temporal::invalid("`zzzz` is not supported for a named time zone; use z or VV");
        BRAID_ASSIGN(text, temporal::zone_abbreviation(value_));
        if (text->find_first_of("+-") == 0) text = zone_part({'O', 4});
      } else if (part.letter != TimePattern::kLiteral && part.letter != 'p') {
        text = component(part);
      }
      if (!text) return text;
      out.append(width - std::min(width, text->size()), ' ').append(*text);
      width = part.letter == 'p' ? part.count : 0;
    }
    return std::optional(std::move(out));
  }

 private:
  using Part = TimePattern::Part;

  std::optional<std::string> component(const Part& part) const {
    const auto is_among = [&part](std::string_view letters) {
      return letters.find(part.letter) != std::string_view::npos;
    };
    if (part.letter == TimePattern::kZoneName && value_.zone.name.empty()) return std::nullopt;
    if (is_among("JVzOXxZ"))
      return has_zone(value_.kind) ? std::optional(zone_part(part)) : std::nullopt;
    if (is_among("IahKkHmsSAnN"))
      return has_time(value_.kind) ? std::optional(time_part(part)) : std::nullopt;
    return has_date(value_.kind) ? std::optional(date_part(part)) : std::nullopt;
  }

  std::string styled(std::string_view name, std::size_t count) const {
    if (count == 5 && !pattern_.is_simple) return {name[0]};
    return std::string(count < 4 ? name.substr(0, 3) : name);
  }

  std::string year_text(std::int64_t year, std::size_t count) const {
    if (count == 2) return zero_padded(std::abs(year) % 100, 2);
    const std::string digits = zero_padded(year, count);
    return !pattern_.is_simple && count >= 4 && year > 0 && digits.size() > count ? '+' + digits
                                                                                  : digits;
  }

  std::string date_part(const Part& part) const {
    constexpr std::string_view kOrdinals[] = {"1st", "2nd", "3rd", "4th"};
    constexpr std::int64_t kModifiedJulianEpochDay = 40'587;
    const std::size_t count = part.count;
    const temporal::CivilDate date = temporal::civil_date(value_.days);
    const std::int64_t weekday = temporal::week_date(value_.days).day;
    // A week begins on Sunday, and belongs to the year of its Saturday.
    const std::int64_t saturday = value_.days + 6 - weekday % 7;
    const std::int64_t week_year = temporal::civil_date(saturday).year;
    const std::int64_t quarter = (date.month + 2) / 3;
    switch (part.letter) {
      case 'G':
        if (count < 4 || pattern_.is_simple) return date.year > 0 ? "AD" : "BC";
        return styled(date.year > 0 ? "Anno Domini" : "Before Christ", count);
      case 'u':
        return pattern_.is_simple ? zero_padded(weekday, count) : year_text(date.year, count);
      case 'y': return year_text(date.year > 0 ? date.year : 1 - date.year, count);
      case 'Y': return year_text(week_year, count);
      case 'Q':
      case 'q':
        if (count == 4) return fmt::format("{} quarter", kOrdinals[quarter - 1]);
        return (count == 3 ? "Q" : "") + zero_padded(quarter, count == 2 ? 2 : 1);
      case 'M':
      case 'L':
        return count < 3 ? zero_padded(date.month, count)
                         : styled(TimePattern::kMonths[date.month - 1], count);
      case 'w': return zero_padded((saturday - temporal::month_start(week_year, 1)) / 7 + 1, count);
      case 'W': return zero_padded((saturday - value_.days + date.day + 6) / 7, count);
      case 'D': return zero_padded(value_.days - temporal::month_start(date.year, 1) + 1, count);
      case 'd': return zero_padded(date.day, count);
      case 'F': return zero_padded((date.day + 6) / 7, count);
      case 'g': return zero_padded(value_.days + kModifiedJulianEpochDay, count);
      default:
        if (part.letter != 'E' && count < 3) return zero_padded(weekday % 7 + 1, count);
        return styled(TimePattern::kWeekdays[weekday - 1], count);
    }
  }

  std::string time_part(const Part& part) const {
    const std::int64_t hour = value_.nanos / temporal::kHourNs;
    const std::int64_t fraction = value_.nanos % temporal::kSecondNs;
    const auto number = [&part](std::int64_t value) { return zero_padded(value, part.count); };
    switch (part.letter) {
      case 'a': return hour < 12 ? "AM" : "PM";
      case 'h': return number((hour + 11) % 12 + 1);
      case 'K': return number(hour % 12);
      case 'k': return number((hour + 23) % 24 + 1);
      case 'H': return number(hour);
      case 'm': return number(value_.nanos / temporal::kMinuteNs % 60);
      case 's': return number(value_.nanos / temporal::kSecondNs % 60);
      case 'S':
        return pattern_.is_simple ? number(fraction / temporal::kMillisecondNs)
                                  : fraction_digits(fraction, part.count);
      case 'A': return number(value_.nanos / temporal::kMillisecondNs);
      case 'n': return number(fraction);
      case 'N': return number(value_.nanos);
      default: break;
    }
    const std::string digits = '.' + fraction_digits(fraction, 9);
    return digits.substr(0, digits.find_last_not_of(".0") + 1);
  }

  std::string zone_part(const Part& part) const {
    const bool is_utc = value_.zone.offset == 0;
    std::string text = is_utc ? "+00:00" : temporal::offset_text(value_.zone.offset);
    std::size_t style = part.count;
    if (part.letter == 'Z' && (pattern_.is_simple || style < 4)) style = 2;
    if (part.letter == 'z' && pattern_.is_simple) return is_utc ? "UTC" : "GMT" + text;
    if (part.letter == 'z' || part.letter == 'V' || part.letter == TimePattern::kZoneName)
      return value_.zone.name.empty() ? temporal::offset_text(value_.zone.offset)
                                      : value_.zone.name;
    if (style == 1 && (text.ends_with(":00") || pattern_.is_simple)) text.resize(3);
    if (part.letter == 'O' || (part.letter == 'Z' && style == 4)) {
      if (style == 1 && text[1] == '0') text.erase(1, 1);
      return is_utc ? "GMT" : "GMT" + text;
    }
    if (is_utc && (part.letter == 'X' || (part.letter == 'Z' && style == 5))) return "Z";
    if (style < 4 && text.size() > 6) text.resize(6);
    return style == 3 || style == 5 ? text : base::replace_all(text, ":", "");
  }

  const TimePattern& pattern_;
  const temporal::Moment& value_;
};

}  // namespace

Result<std::string> TimePattern::format(const temporal::Moment& value) const {
  BRAID_ASSIGN(std::optional<std::string> text, MomentPrinter(*this, value).print(0, parts.size()));
  if (text) return *std::move(text);
  return temporal::invalid(
      fmt::format("the pattern has a component that a {} lacks; remove it, or put it in brackets",
                  name_of(value.kind)));
}

Result<std::string> TimePattern::format(const temporal::Duration& value) const {
  using temporal::Wide;
  const Wide nanos = Wide{value.seconds} * temporal::kSecondNs + value.nanos;
  std::map<temporal::Group, Wide> rest = {
      {temporal::Group::months, Wide{value.months} * temporal::kMonthNs},
      {temporal::Group::days, Wide{value.days} * temporal::kDayNs},
      {temporal::Group::seconds, nanos}};
  // Each unit counts what the longer units of the pattern leave of its group.
  std::map<std::pair<std::int64_t, temporal::Group>, Wide, std::greater<>> counts;
  for (const Part& part : parts) {
    if (const auto unit = duration_unit(part.letter)) counts[{unit->average_ns, unit->group}] = 0;
  }
  for (auto& [unit, count] : counts) {
    count = rest[unit.second] / unit.first;
    rest[unit.second] %= unit.first;
  }
  std::string out;
  for (const Part& part : parts) {
    if (part.letter == kLiteral) {
      out += part.literal;
    } else if (part.letter == 'S' || part.letter == 'n') {
      out += fraction_digits(nanos % temporal::kSecondNs, part.count);
    } else {
      BRAID_ASSIGN(const temporal::DurationUnit unit, duration_unit(part.letter));
      const Wide count = counts[{unit.average_ns, unit.group}];
      if (part.letter == 's' && count == 0 && nanos % temporal::kSecondNs < 0) out += '-';
      out += zero_padded(count, part.count);
    }
  }
  return out;
}

}  // namespace braid::functions
