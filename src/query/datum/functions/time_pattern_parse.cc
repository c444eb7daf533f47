// SPDX-License-Identifier: Apache-2.0
// Reads temporal values by a pattern.
#include <algorithm>
#include <map>
#include <span>

#include <fmt/format.h>

#include "base/temporal/fields.h"
#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "query/datum/functions/time_pattern.h"

namespace braid::functions {
namespace {

struct ScannedTime {
  std::string_view rest;
  /// By pattern letter. A fraction of a second is under `n`, and an offset under `X`.
  std::map<char, std::int64_t> numbers = {};
  std::optional<temporal::Zone> zone = {};
  /// Of a duration, whose seconds may be written as -0.
  bool has_negative_seconds = false;

  bool has_any(std::string_view letters) const {
    return std::ranges::any_of(letters, [this](char letter) { return numbers.contains(letter); });
  }
  std::int64_t get(char letter, std::int64_t otherwise) const {
    const auto found = numbers.find(letter);
    return found == numbers.end() ? otherwise : found->second;
  }
};

class TimeScanner {
 public:
  TimeScanner(const TimePattern& pattern, bool is_duration)
      : pattern_(pattern), is_duration_(is_duration) {}

  Result<ScannedTime> scan(std::string_view text) {
    for (const Part& part : pattern_.parts) {
      if (!is_duration_ &&
          (is_among(part, "YwWFgQqecpG") || (pattern_.is_simple && part.letter == 'u')))
        return temporal::invalid(fmt::format(
            "the letter `{}` can only format a value; parse with y, M and d", part.letter));
    }
    state_ = {text};
    // SimpleDateFormat ignores what follows the pattern.
    if (read_parts(0, pattern_.parts.size()) && (state_.rest.empty() || pattern_.is_simple))
      return state_;
    return temporal::invalid(fmt::format("{} does not fit the pattern at position {}",
                                         temporal::excerpt(text),
                                         text.size() - state_.rest.size()));
  }

 private:
  using Part = TimePattern::Part;
  static constexpr std::size_t kDigitsMax = 18;

  static bool is_among(const Part& part, std::string_view letters) {
    return letters.find(part.letter) != std::string_view::npos;
  }
  bool is_number(const Part& part) const {
    if (is_duration_) return !is_among(part, "'[]");
    return is_among(part, "uyDdhKkHmsSAnN") || (is_among(part, "ML") && part.count < 3);
  }
  bool take(std::string_view word) {
    if (!base::same_name(state_.rest.substr(0, word.size()), word)) return false;
    state_.rest.remove_prefix(word.size());
    return true;
  }
  std::string_view run_of(std::string_view characters) const {
    constexpr std::size_t kRunBytesMax = 64;
    const std::string_view head = state_.rest.substr(0, kRunBytesMax);
    return head.substr(0, head.find_first_not_of(characters));
  }
  /// A component that is given twice must have one value.
  bool set(char letter, std::int64_t number) {
    return state_.numbers.try_emplace(letter == 'L' ? 'M' : letter, number).first->second == number;
  }

  bool read_parts(std::size_t at, std::size_t end) {
    for (; at < end; ++at) {
      if (pattern_.parts[at].letter == '[') {
        const std::size_t open = std::exchange(at, pattern_.section_end(at));
        ScannedTime before = state_;
        if (!read_parts(open + 1, at)) state_ = std::move(before);
      } else if (!(is_number(pattern_.parts[at]) ? read_number(at)
                                                 : read_word(pattern_.parts[at]))) {
        return false;
      }
    }
    return true;
  }

  bool read_fraction(std::string_view digits) {
    std::string nanos(digits);
    nanos.resize(9, '0');
    return !digits.empty() && digits.size() <= 9 && take(digits) &&
           set('n', *base::parse_number<std::int64_t>(nanos));
  }

  bool read_number(std::size_t at) {
    const Part& part = pattern_.parts[at];
    const bool is_year = !is_duration_ && is_among(part, "uy");
    const bool is_fraction =
        (part.letter == 'S' && !pattern_.is_simple) || (part.letter == 'n' && is_duration_);
    const bool is_negative = (is_year || is_duration_) && !is_fraction && take("-");
    const bool has_sign = is_negative || (is_year && take("+"));
    const bool is_strict = !pattern_.is_simple && !is_duration_;
    std::string_view digits = run_of("0123456789");
    // Numbers that follow without a separator keep their widths.
    std::size_t reserved = 0;
    for (++at; at < pattern_.parts.size() && is_number(pattern_.parts[at]); ++at)
      reserved += pattern_.parts[at].count;
    const bool is_fixed =
        is_strict ? is_fraction || (part.count > 1 && !has_sign && !is_among(part, "DAnN"))
                  : reserved > 0;
    digits =
        digits.substr(0, is_fixed ? part.count : digits.size() - std::min(reserved, digits.size()));
    if (digits.size() < (is_strict ? part.count : 1) || digits.size() > kDigitsMax) return false;
    if (is_fraction) return read_fraction(digits);
    std::int64_t number = *base::parse_number<std::int64_t>(digits);
    if (is_year && digits.size() == 2 && !has_sign &&
        (part.count == 2 || (part.count == 1 && !is_strict)))
      number += pattern_.is_simple && number >= 50 ? 1900 : 2000;
    if (part.letter == 's') state_.has_negative_seconds = is_negative;
    return take(digits) && set(is_year ? 'y' : part.letter, is_negative ? -number : number);
  }

  bool read_name(char letter, std::span<const std::string_view> names) {
    std::int64_t number = 0;
    for (const std::string_view name : names) {
      ++number;
      if (take(name) || take(name.substr(0, 3))) return set(letter, number);
    }
    return false;
  }

  bool read_offset() {
    const bool is_named = take("GMT") || take("UTC");
    const bool is_negative = take("-");
    if (!is_negative && !take("+")) return (is_named || take("Z")) && set('X', 0);
    const std::string_view digits = run_of("0123456789:");
    const bool has_short_hour = is_named && (digits.size() == 1 || digits.find(':') == 1);
    const auto zone = temporal::parse_zone(
        fmt::format("{}{}{}", is_negative ? '-' : '+', has_short_hour ? "0" : "", digits));
    return zone && take(digits) && set('X', zone->offset);
  }

  bool read_word(const Part& part) {
    static constexpr std::string_view kHalves[] = {"AM", "PM"};
    if (part.letter == TimePattern::kLiteral) return take(part.literal);
    if (part.letter == TimePattern::kShortestFraction)
      return !take(".") || read_fraction(run_of("0123456789"));
    if (is_among(part, "ML")) return read_name('M', TimePattern::kMonths);
    if (part.letter == 'E') return read_name('E', TimePattern::kWeekdays);
    if (part.letter == 'a') return read_name('a', kHalves);
    if (!is_among(part, "VJ")) return read_offset();
    const std::string_view name =
        run_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/_+-:");
    const Result<temporal::Zone> zone = temporal::parse_zone(name);
    if (zone) state_.zone = *zone;
    return zone && take(name);
  }

  const TimePattern& pattern_;
  bool is_duration_;
  ScannedTime state_;
};

Result<std::int64_t> scanned_day(const ScannedTime& in, bool is_simple) {
  if (!is_simple && !in.has_any("y"))
    return temporal::invalid("the pattern of a date needs a year");
  const std::int64_t year = in.get('y', 1970);
  BRAID_ASSIGN(const std::int64_t day,
               in.has_any("D") ? temporal::ordinal_day(year, in.get('D', 1))
                               : temporal::calendar_day({year, in.get('M', 1), in.get('d', 1)}));
  const temporal::CivilDate date = temporal::civil_date(day);
  const std::int64_t weekday = temporal::week_date(day).day;
  if (in.get('E', weekday) == weekday && in.get('M', date.month) == date.month &&
      in.get('d', date.day) == date.day)
    return day;
  return temporal::invalid("the components of the date contradict each other");
}

Result<std::int64_t> scanned_nanos(const ScannedTime& in, bool is_simple) {
  using temporal::check_range;
  BRAID_TRY(check_range("the hour", in.get('h', 1), 1, 12));
  BRAID_TRY(check_range("the hour", in.get('K', 0), 0, 11));
  BRAID_TRY(check_range("the hour", in.get('k', 1), 1, 24));
  BRAID_TRY(check_range("the millisecond", in.get('S', 0), 0, 999));
  BRAID_TRY(check_range("the nanosecond", in.get('n', 0), 0, temporal::kSecondNs - 1));
  BRAID_TRY(check_range("the millisecond", in.get('A', 0), 0, temporal::kDaySeconds * 1000 - 1));
  BRAID_TRY(check_range("the nanosecond", in.get('N', 0), 0, temporal::kDayNs - 1));
  if (in.has_any("AN")) return in.get('N', in.get('A', 0) * temporal::kMillisecondNs);
  if (!is_simple && in.has_any("hK") && !in.has_any("a"))
    return temporal::invalid("`h` needs `a` for AM or PM; use `H` for a 24-hour clock");
  const std::int64_t by_half = in.get('h', in.get('K', 0)) % 12 + 12 * (in.get('a', 1) - 1);
  BRAID_ASSIGN(const std::int64_t nanos,
               temporal::time_of_day(in.get('H', in.get('k', by_half) % 24), in.get('m', 0),
                                     in.get('s', 0)));
  return nanos + in.get('n', in.get('S', 0) * temporal::kMillisecondNs);
}

}  // namespace

Result<temporal::Moment> TimePattern::parse_moment(std::string_view text) const {
  using temporal::Kind;
  BRAID_ASSIGN(const ScannedTime in, TimeScanner(*this, false).scan(text));
  const bool with_time = in.has_any("hKkHmsSnAN");
  const bool with_date = in.has_any("yMdD") || !with_time || is_simple || in.zone;
  temporal::Moment out{.zone = {static_cast<std::int32_t>(in.get('X', 0))}};
  if (with_date) {
    BRAID_ASSIGN(out.days, scanned_day(in, is_simple));
  }
  BRAID_ASSIGN(out.nanos, scanned_nanos(in, is_simple));
  if (in.zone)
    return in.has_any("X") ? at_instant(out.epoch_ns(), *in.zone)
                           : at_local_time(out.days, out.nanos, *in.zone);
  if (in.has_any("X")) {
    out.kind = with_date ? Kind::date_time : Kind::time;
  } else {
    out.kind = !with_time ? Kind::date : with_date ? Kind::local_date_time : Kind::local_time;
  }
  return out;
}

Result<temporal::Duration> TimePattern::parse_duration(std::string_view text) const {
  BRAID_ASSIGN(const ScannedTime in, TimeScanner(*this, true).scan(text));
  temporal::DurationSum sum;
  for (const auto& [letter, count] : in.numbers) {
    BRAID_ASSIGN(const temporal::DurationUnit unit, duration_unit(letter == 'n' ? 'N' : letter));
    sum.add(unit, letter == 'n' && in.has_negative_seconds ? -count : count);
  }
  return sum.total();
}

}  // namespace braid::functions
