// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/written_number.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <limits>

#include "base/util/ascii.h"

namespace braid::tabular {
namespace {

std::string_view take_digit_run(std::string_view& text) {
  std::size_t size = 0;
  while (size < text.size() && base::is_digit(text[size])) ++size;
  const std::string_view digits = text.substr(0, size);
  text.remove_prefix(size);
  return digits;
}

/// Appends the groups of digits after the first. Commas may also group as in 12,34,567.
bool take_digit_groups(std::string_view& text, char decimal_mark, std::string& out) {
  for (const std::string_view separator :
       {decimal_mark == '.' ? "," : ".", " ", "'", "\u2019", "\u00A0", "\u202F", "\u2009"}) {
    std::size_t size = 0;
    while (base::take_prefix(text, separator)) {
      const std::string_view group = take_digit_run(text);
      if (group.size() != 3 && (group.size() != 2 || separator != "," || size == 3)) return false;
      size = group.size();
      out += group;
    }
    if (size > 0) return size == 3;
  }
  return true;
}

std::string significant_digits(std::string_view text) {
  std::string digits;
  for (const char c : text) {
    if (c == 'e' || c == 'E') break;
    if (base::is_digit(c) && (c != '0' || !digits.empty())) digits += c;
  }
  digits.erase(digits.find_last_not_of('0') + 1);
  return digits;
}

template <class Float>
bool float_loses_digits(std::string_view text, Float number) {
  constexpr std::size_t kExactDigits = std::numeric_limits<Float>::digits10;
  if (text.size() <= kExactDigits) return false;
  const std::string digits = significant_digits(text);
  if (digits.size() <= kExactDigits) return false;
  std::array<char, 128> buffer{};
  const auto prints_them = [&](auto... precision) {
    const auto printed = std::to_chars(buffer.data(), buffer.data() + buffer.size(), number,
                                       std::chars_format::scientific, precision...);
    return printed.ec == std::errc() && significant_digits({buffer.data(), printed.ptr}) == digits;
  };
  // Some programs print more digits than they need, as in 0.10000000000000001.
  return !prints_them() &&
         !prints_them(static_cast<int>(std::min(digits.size() - 1, buffer.size())));
}

}  // namespace

bool loses_digits(std::string_view text, double number) { return float_loses_digits(text, number); }
bool loses_digits(std::string_view text, float number) { return float_loses_digits(text, number); }

std::optional<std::string> plain_number(std::string_view text, char decimal_mark) {
  if (!text.empty() && base::is_letter(text.front())) return std::nullopt;
  std::string out;
  if (!base::take_prefix(text, "+") &&
      (base::take_prefix(text, "-") || base::take_prefix(text, "\u2212")))
    out += '-';
  const std::string_view whole = take_digit_run(text);
  out +=
      whole.empty() ? "0" : whole.substr(std::min(whole.find_first_not_of('0'), whole.size() - 1));
  const bool may_have_groups = !whole.empty() && whole.size() <= 3 && whole.front() != '0';
  if (may_have_groups && !take_digit_groups(text, decimal_mark, out)) return std::nullopt;
  const std::string_view fraction =
      base::take_prefix(text, {&decimal_mark, 1}) ? take_digit_run(text) : "";
  if (whole.empty() && fraction.empty()) return std::nullopt;
  if (!fraction.empty()) out.append(1, '.').append(fraction);
  if (base::take_prefix(text, "e") || base::take_prefix(text, "E")) {
    out += 'e';
    if (!base::take_prefix(text, "+") && base::take_prefix(text, "-")) out += '-';
    if (!base::is_digits(text)) return std::nullopt;
    out += take_digit_run(text);
  }
  if (!text.empty()) return std::nullopt;
  return out;
}

bool is_missing_word(std::string_view text) {
  return text.size() <= 4 &&
         base::is_one_of(text, {"null", "na", "n/a", "#n/a", "<na>", "none", "nan", "nat", "\\n"});
}

bool is_bare_number(std::string_view text) {
  return text.find_first_of("123456789") != std::string_view::npos &&
         (plain_number(text, '.') || plain_number(text, ','));
}

bool marks_missing_value(std::string_view text) {
  if (text.empty() || base::is_digit(text.back())) return false;
  if (text.front() == '#' && text.size() > 4) {
    return base::is_one_of(text, {"#DIV/0!", "#VALUE!", "#REF!", "#NUM!", "#NAME?", "#NULL!",
                                  "#CALC!", "#SPILL!", "#ERROR!"});
  }
  return is_missing_word(text) ||
         (text.size() <= 4 &&
          base::is_one_of(text, {"-", "--", "---", "–", "—", "?", ".", "..", "...", "n.a."}));
}

}  // namespace braid::tabular
