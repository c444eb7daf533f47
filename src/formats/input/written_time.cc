// SPDX-License-Identifier: Apache-2.0
#include "formats/input/written_time.h"

#include <cstddef>
#include <span>

#include "base/util/ascii.h"

namespace braid::load {
namespace {

constexpr std::string_view kMonthNames[] = {"january",   "february", "march",    "april",
                                            "may",       "june",     "july",     "august",
                                            "september", "october",  "november", "december"};
constexpr std::string_view kWeekdayNames[] = {"monday", "tuesday",  "wednesday", "thursday",
                                              "friday", "saturday", "sunday"};

class TimeSplitter {
 public:
  explicit TimeSplitter(std::string_view text) : rest_(text) {}

  std::optional<WrittenTime> split() {
    if (!read_date()) return std::nullopt;
    if (!rest_.empty() && !(read_clock() && read_zone() && rest_.empty())) return std::nullopt;
    return time_;
  }

 private:
  char peek() const { return rest_.empty() ? '\0' : rest_.front(); }
  bool skip(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  bool skip_word(std::string_view word) {
    if (!base::same_name(rest_.substr(0, word.size()), word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }
  bool skip_spaces() {
    bool found = false;
    while (skip(' ') || skip_word("\u00A0") || skip_word("\u202F")) found = true;
    return found;
  }
  /// Returns the punctuation between two parts of a date, or a space, or 0.
  char skip_separator() {
    const char mark = peek();
    const bool is_mark = skip('-') || skip('/') || skip('.') || skip(',');
    if (!base::is_digit(peek()) && skip_spaces() && !is_mark) return ' ';
    return is_mark ? mark : '\0';
  }
  std::size_t digits_ahead() const {
    std::size_t size = 0;
    while (size < rest_.size() && base::is_digit(rest_[size])) ++size;
    return size;
  }
  int take(std::size_t digits) {
    int number = 0;
    for (std::size_t i = 0; i < digits; ++i) number = number * 10 + (rest_[i] - '0');
    rest_.remove_prefix(digits);
    return number;
  }
  bool read_number(std::size_t digits_min, std::size_t digits_max, int& out) {
    const std::size_t digits = digits_ahead();
    if (digits < digits_min || digits > digits_max) return false;
    out = take(digits);
    return true;
  }
  /// Reads at least three letters of a name. `out` counts from 1.
  bool read_name(std::span<const std::string_view> names, int& out) {
    std::size_t size = 0;
    while (size < rest_.size() && base::is_letter(rest_[size])) ++size;
    for (std::size_t i = 0; size >= 3 && i < names.size(); ++i) {
      if (size > names[i].size() || !skip_word(names[i].substr(0, size))) continue;
      out = static_cast<int>(i) + 1;
      return true;
    }
    return false;
  }
  bool read_day() {
    if (!read_number(1, 2, time_.day)) return false;
    for (const std::string_view ordinal : {"st", "nd", "rd", "th"}) {
      if (skip_word(ordinal)) break;
    }
    return true;
  }
  bool read_year() {
    if (read_number(4, 4, time_.year)) return true;
    if (!read_number(2, 2, time_.year)) return false;
    time_.year += time_.year < 69 ? 2000 : 1900;  // as in POSIX strptime
    time_.has_short_year = true;
    return true;
  }

  bool read_date() {
    const std::size_t digits = digits_ahead();
    if (digits == 8 || digits == 14 || digits == 17) {
      time_.year = take(4);
      time_.month = take(2);
      time_.day = take(2);
      return true;
    }
    if (digits == 4) {
      time_.year = take(4);
      const char separator = skip_separator();
      return (read_number(1, 2, time_.month) || read_name(kMonthNames, time_.month)) &&
             skip_separator() == separator && read_number(1, 2, time_.day);
    }
    if (int weekday = 0; read_name(kWeekdayNames, weekday)) skip_separator();
    if (read_name(kMonthNames, time_.month)) {
      skip_separator();
      return read_day() && skip_separator() != 0 && read_year();
    }
    if (!read_day()) return false;
    const char separator = skip_separator();
    if (read_name(kMonthNames, time_.month)) {
      skip_separator();
      return read_year();
    }
    if (separator != '.' && separator != '/' && separator != '-') return false;
    time_.local_separator = separator;
    if (!read_number(1, 2, time_.month) || skip_separator() != separator) return false;
    // 26-01-31 is as likely to begin with its year.
    return read_year() && !(time_.has_short_year && separator == '-');
  }

  bool read_clock() {
    if (!skip('T') && !skip('t')) {
      skip(',');
      if (skip_spaces()) skip_word("at ");
    }
    const std::size_t digits = digits_ahead();
    if (digits == 6 || digits == 9) {
      time_.hour = take(2);
      time_.minute = take(2);
      time_.second = take(2);
      time_.millisecond = take(digits - 6);
      return digits == 9 || read_fraction();
    }
    if (!read_number(1, 2, time_.hour)) return false;
    const bool has_minutes = skip(':');
    if (has_minutes && !read_number(2, 2, time_.minute)) return false;
    if (skip(':') && !(read_number(2, 2, time_.second) && read_fraction())) return false;
    if (rest_.size() < 2) return has_minutes;
    skip_spaces();
    const bool is_pm = skip_word("pm") || skip_word("p.m.");
    if (!is_pm && !skip_word("am") && !skip_word("a.m.")) return has_minutes;
    if (time_.hour > 12) return false;
    time_.hour = time_.hour % 12 + (is_pm ? 12 : 0);
    return true;
  }

  bool read_fraction() {
    if (!skip('.') && !skip(',')) return true;
    if (!base::is_digit(peek())) return false;
    for (int unit = 100; base::is_digit(peek()); unit /= 10) {
      const int digit = take(1);
      time_.millisecond += digit * unit;
      if (unit == 0 && digit != 0) time_.is_finer = true;
    }
    return true;
  }

  bool read_zone() {
    if (rest_.empty()) return true;
    skip_spaces();
    if (!skip_word("z")) {
      if ((skip_word("utc") || skip_word("gmt")) && rest_.empty()) return true;
      const bool is_behind = skip('-');
      if (!is_behind && !skip('+')) return false;
      int hours = 0;
      int minutes = 0;
      if (digits_ahead() == 4) {
        hours = take(2);
        minutes = take(2);
      } else if (!read_number(1, 2, hours) || (skip(':') && !read_number(2, 2, minutes))) {
        return false;
      }
      if (hours > 23 || minutes > 59) return false;
      time_.offset_minutes = (hours * 60 + minutes) * (is_behind ? -1 : 1);
    }
    // The offset determines the instant, so the name of the zone (RFC 9557) adds nothing.
    if (rest_.starts_with('[') && rest_.ends_with(']')) rest_ = {};
    return true;
  }

  std::string_view rest_;
  WrittenTime time_;
};

}  // namespace

std::optional<WrittenTime> split_time(std::string_view text) { return TimeSplitter(text).split(); }

}  // namespace braid::load
