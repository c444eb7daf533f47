// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/xlsx/number_format.h"

#include <algorithm>
#include <cmath>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/arrow/scalars.h"
#include "formats/input/tabular/written_amount.h"

namespace braid::tabular::xlsx {
namespace {

using FormatKind = NumberFormat::Kind;

constexpr std::int64_t kDayMs = 86'400'000;
constexpr std::int64_t kNsPerMs = 1'000'000;
constexpr std::int64_t kSerialOf1970 = 25'569;
constexpr std::int64_t kSerialOf1904 = 1'462;
/// 29 February 1900, which Excel counts although it did not exist.
constexpr std::int64_t kSerialOfFalseLeapDay = 60;
constexpr double kSerialOfYear1 = -693'593;
constexpr double kSerialOfYear10000 = 2'958'466;

/// The section of a format code for positive numbers.
struct FormatSection {
  /// In lower case, without literal text.
  std::string symbols;
  std::string pattern;
  /// What stands between `[$` and the locale.
  std::string currency;
  bool has_elapsed_time = false;
  bool has_condition = false;
};

FormatSection first_section(std::string_view code) {
  FormatSection out;
  const auto take = [&code](std::size_t size, std::size_t closing) {
    const std::string_view text = code.substr(0, size);
    code.remove_prefix(std::min(text.size() + closing, code.size()));
    return text;
  };
  while (!code.empty() && code.front() != ';') {
    const char c = take(1, 0).front();
    if (c == '"') {
      out.pattern += take(code.find('"'), 1);
    } else if (c == '\\') {
      out.pattern += take(1, 0);
    } else if (c == '_' || c == '*') {  // spacing, with the width of the next character
      take(1, 0);
      while (!code.empty() && !base::starts_character(code.front())) take(1, 0);
    } else if (c == '[') {
      const std::string_view inner = take(code.find(']'), 1);
      out.has_elapsed_time |= base::is_one_of(inner, {"h", "hh", "m", "mm", "s", "ss"});
      if (inner.starts_with('$')) out.currency = inner.substr(1, inner.find('-') - 1);
      out.has_condition |= inner.find_first_of("<>=") == 0;
    } else {
      out.symbols += base::to_lower(c);
      out.pattern += c == '0' ? '\0' : c;
    }
  }
  return out;
}

/// The unit of an amount that is written with this text. Empty if it is no currency.
std::string currency_written_as(std::string_view text) {
  const auto amount = split_amount(std::string(text) + " 1");
  return amount && amount->unit != kPercentUnit ? amount->unit : "";
}

std::string unit_of(const FormatSection& section) {
  if (section.symbols.find('%') != std::string::npos) return std::string(kPercentUnit);
  std::string text = section.currency;
  if (text.empty()) {
    text = section.pattern;
    std::erase_if(text, [](char c) {
      return c == '\0' || std::string_view("#?,.()+- ").find(c) != std::string_view::npos;
    });
  }
  if (std::string unit = currency_written_as(text); !unit.empty()) return unit;
  if (!section.currency.empty()) return section.currency;
  for (const char* const sign : {"$", "€", "£", "¥", "₹"}) {
    if (text.find(sign) != std::string::npos) return currency_written_as(sign);
  }
  return {};
}

std::string padded_text(std::int64_t number, std::string pattern) {
  std::string digits = std::to_string(number);
  const std::size_t first = pattern.find('\0');
  for (std::size_t i = pattern.size(); i-- > 0;) {
    if (pattern[i] != '\0') continue;
    pattern[i] = digits.empty() ? '0' : digits.back();
    if (!digits.empty()) digits.pop_back();
  }
  return std::string(base::trim_blanks(pattern.insert(first, digits)));
}

Value serial_value(double serial, FormatKind kind, bool is_1904) {
  if (serial < kSerialOfYear1 || serial >= kSerialOfYear10000) return {};
  std::int64_t ms = std::llround(serial * kDayMs);
  const bool has_no_day = ms >= 0 && ms < kDayMs && (kind == FormatKind::kTime || !is_1904);
  if (has_no_day && kind != FormatKind::kDuration) return arrow::time_value(ms, kNsPerMs, false);
  const std::int64_t day = ms / kDayMs;
  if (kind == FormatKind::kDuration || (kind == FormatKind::kTime && day <= kSerialOfFalseLeapDay))
    return arrow::duration_value(0, 0, ms, kNsPerMs);
  if (!is_1904 && day == kSerialOfFalseLeapDay) return {};
  if (!is_1904 && day > 0 && day < kSerialOfFalseLeapDay) ms += kDayMs;
  ms += ((is_1904 ? kSerialOf1904 : 0) - kSerialOf1970) * kDayMs;
  return kind == FormatKind::kDate ? arrow::date_value(ms, kNsPerMs) : Value(DateTime{ms});
}

}  // namespace

NumberFormat built_in_format(std::uint32_t id) {
  const auto is_in = [id](std::uint32_t first, std::uint32_t last) {
    return id >= first && id <= last;
  };
  if (is_in(9, 10)) return {.unit = std::string(kPercentUnit)};
  // From 27 on, except for 45 to 47, these are the formats of East Asian and Thai editions.
  if (id == 22 || id == 77) return {FormatKind::kDateTime};
  if (id == 46 || id == 79) return {FormatKind::kDuration};
  if (is_in(18, 21) || is_in(32, 33) || is_in(45, 47) || is_in(75, 80)) return {FormatKind::kTime};
  if (is_in(14, 17) || is_in(27, 36) || is_in(50, 58) || is_in(71, 81)) return {FormatKind::kDate};
  return {};
}

NumberFormat parse_number_format(std::string_view code) {
  const FormatSection section = first_section(code);
  const std::string& symbols = section.symbols;
  const auto has = [&](const char* any) { return symbols.find_first_of(any) != std::string::npos; };
  if (section.has_elapsed_time) return {FormatKind::kDuration};
  // Letters behind a digit placeholder are a unit that lacks its quotes, as in "0.0 km".
  const std::size_t placeholder = std::min(symbols.find_first_of("0#?"), symbols.find("general"));
  if (symbols.find_first_of("ymdhs") < placeholder && !has("#?") &&
      (!has("0") || symbols.find("s.0") != std::string::npos)) {
    if (!has("hs")) return {FormatKind::kDate};
    return {has("yd") ? FormatKind::kDateTime : FormatKind::kTime};
  }
  if (std::ranges::count(symbols, '0') < 2 ||
      symbols.find_first_not_of("0-() ") != std::string::npos)
    return {.unit = unit_of(section)};
  if (!section.has_condition) return {FormatKind::kPadded, section.pattern};
  // Larger numbers have another pattern, so only the least number of digits is certain.
  const auto digits = static_cast<std::size_t>(std::ranges::count(symbols, '0'));
  return {FormatKind::kPadded, std::string(digits, '\0')};
}

Value formatted_value(std::string_view number, const NumberFormat& format, bool is_1904) {
  const auto real = base::parse_number<double>(number);
  if (!real || !std::isfinite(*real)) return {};
  if (format.kind != FormatKind::kNumber && format.kind != FormatKind::kPadded)
    return serial_value(*real, format.kind, is_1904);
  auto whole = base::parse_number<std::int64_t>(number);
  if (!whole && *real == std::trunc(*real) && std::abs(*real) < 0x1p53)
    whole = static_cast<std::int64_t>(*real);
  if (!whole) return *real;
  if (format.kind == FormatKind::kPadded && *whole >= 0) return padded_text(*whole, format.pattern);
  return *whole;
}

}  // namespace braid::tabular::xlsx
