// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/naive_value.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <type_traits>

#include "base/value/value_text.h"

namespace braid::query_test {
namespace {

using columnar::ScalarKind;
using ir::Operator;
__extension__ typedef __int128 Wide;

/// An integer of any kind, or a float: long double holds each of both exactly.
std::optional<long double> number(const Value& value) {
  std::optional<long double> out;
  std::visit(
      [&out](const auto& held) {
        using T = std::decay_t<decltype(held)>;
        if constexpr (std::is_arithmetic_v<T> && !std::is_same_v<T, bool>) {
          out = static_cast<long double>(held);
        }
      },
      value.variant());
  return out;
}

std::optional<Wide> whole(const Value& value) {
  if (const auto* v = value.as<std::int32_t>()) return Wide{*v};
  if (const auto* v = value.as<std::int64_t>()) return Wide{*v};
  if (const auto* v = value.as<std::uint32_t>()) return Wide{*v};
  if (const auto* v = value.as<std::uint64_t>()) return Wide{*v};
  return std::nullopt;
}

int sign(long double a, long double b) { return a < b ? -1 : (a > b ? 1 : 0); }

std::vector<std::string> characters(const std::string& text) {
  std::vector<std::string> out;
  for (const char c : text) {
    if ((static_cast<unsigned char>(c) & 0xC0U) != 0x80U) out.emplace_back();
    out.back() += c;
  }
  return out;
}

Value part(const std::vector<Value>& operands) {
  const std::vector<std::string> all = characters(*operands[0].as<std::string>());
  const auto start = std::max<Wide>(0, *whole(operands[1]));
  const Wide count = operands.size() > 2 ? *whole(operands[2]) : static_cast<Wide>(all.size());
  std::string out;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto at = static_cast<Wide>(i);
    if (at >= start && at < start + std::max<Wide>(0, count)) out += all[i];
  }
  return out;
}

Value cased(std::string text, bool to_upper) {
  // Of the letters beyond ASCII that the values have, only these.
  const auto swap = [&text](std::string_view from, std::string_view to) {
    for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos;) {
      text.replace(at, from.size(), to);
    }
  };
  to_upper ? swap("ä", "Ä") : swap("Ä", "ä");
  for (char& c : text) {
    if (to_upper && c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    if (!to_upper && c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return text;
}

/// From the text of a date, which the tests of columnar hold to other sources.
Value date_part(Operator op, const Value& value) {
  const auto* date = value.as<Date>();
  const std::string text =
      date != nullptr ? columnar::to_text(*date) : columnar::to_text(*value.as<DateTime>());
  const std::size_t after_year = text.find('-', 1);
  const std::string number = op == Operator::year
                                 ? text.substr(0, after_year)
                                 : text.substr(after_year + (op == Operator::month ? 1 : 4), 2);
  return std::int64_t{std::stoll(number)};
}

/// A day as its midnight, a time as its day.
Value moved(Operator op, const Value& value) {
  constexpr std::int64_t kDayMs = 24 * 60 * 60 * 1000;
  const auto* date = value.as<Date>();
  const auto* time = value.as<DateTime>();
  if (op == Operator::to_date_time) return time != nullptr ? *time : DateTime{date->days * kDayMs};
  if (date != nullptr) return *date;
  return Date{static_cast<std::int32_t>(std::floor(static_cast<long double>(time->ms) / kDayMs))};
}

Value member(const Value::List& list, const Value& element) {
  bool has_null = false;
  for (const Value& other : list) {
    has_null = has_null || other.is_null();
    if (!other.is_null() && compare(other, element) == 0) return true;
  }
  return has_null ? Value() : Value(false);
}

}  // namespace

int compare(const Value& a, const Value& b) {
  const auto x = number(a);
  const auto y = number(b);
  if (x && y) return std::isnan(*x) || std::isnan(*y) ? 2 : sign(*x, *y);
  if (const auto* v = a.as<bool>()) return int{*v} - int{*b.as<bool>()};
  if (const auto* v = a.as<Date>()) return sign(v->days, b.as<Date>()->days);
  if (const auto* v = a.as<DateTime>()) {
    return sign(static_cast<long double>(v->ms), static_cast<long double>(b.as<DateTime>()->ms));
  }
  const int text = a.as<std::string>()->compare(*b.as<std::string>());
  return text < 0 ? -1 : (text > 0 ? 1 : 0);
}

int order(const Value& a, const Value& b) {
  if (a.is_null() || b.is_null()) return int{b.is_null()} - int{a.is_null()};
  if (const auto* list = a.as<Value::List>()) {
    const auto& other = *b.as<Value::List>();
    for (std::size_t i = 0; i < std::min(list->size(), other.size()); ++i) {
      if (const int first = order((*list)[i], other[i]); first != 0) return first;
    }
    return sign(static_cast<long double>(list->size()), static_cast<long double>(other.size()));
  }
  if (const auto* object = a.as<Value::Object>()) {
    return order(object->values, b.as<Value::Object>()->values);
  }
  const int found = compare(a, b);
  if (found != 2) return found;
  return int{std::isnan(*number(a))} - int{std::isnan(*number(b))};
}

bool is_same(const Value& a, const Value& b) { return order(a, b) == 0; }

Value Calculator::integer(Wide value, ScalarKind kind) {
  if (kind == ScalarKind::u64) {
    is_beyond_ = is_beyond_ || value < 0 || value > Wide{std::numeric_limits<std::uint64_t>::max()};
    return static_cast<std::uint64_t>(value);
  }
  is_beyond_ = is_beyond_ || value < Wide{std::numeric_limits<std::int64_t>::min()} ||
               value > Wide{std::numeric_limits<std::int64_t>::max()};
  return static_cast<std::int64_t>(value);
}

Value Calculator::total(const std::vector<Value>& integers, ScalarKind kind) {
  Wide sum = 0;
  for (const Value& one : integers) sum += *whole(one);
  return integer(sum, kind);
}

Value Calculator::as(const Value& value, ScalarKind kind) {
  if (!number(value)) return value;
  if (!columnar::is_integer(kind)) return static_cast<double>(*number(value));
  return integer(*whole(value), kind);
}

Value Calculator::arithmetic(Operator op, const Value& a, const Value& b, ScalarKind kind) {
  if (!columnar::is_integer(kind)) {
    const auto x = static_cast<double>(*number(a));
    const auto y = static_cast<double>(*number(b));
    switch (op) {
      case Operator::add: return x + y;
      case Operator::subtract: return x - y;
      case Operator::multiply: return x * y;
      case Operator::divide: return x / y;
      default: return std::fmod(x, y);
    }
  }
  const Wide x = *whole(a);
  const Wide y = *whole(b);
  integer(x, kind);
  integer(y, kind);
  switch (op) {
    case Operator::add: return integer(x + y, kind);
    case Operator::subtract: return integer(x - y, kind);
    case Operator::multiply: {
      Wide product = 0;
      is_beyond_ = is_beyond_ || __builtin_mul_overflow(x, y, &product);
      return integer(product, kind);
    }
    default: break;
  }
  if (y == 0) {
    is_beyond_ = true;
    return {};
  }
  return integer(op == Operator::divide ? x / y : x % y, kind);
}

Value Calculator::rounded(Operator op, const Value& a, ScalarKind kind) {
  if (const auto* list = a.as<Value::List>()) {
    Value::List out;
    for (const Value& one : *list) out.push_back(one.is_null() ? one : rounded(op, one, kind));
    return out;
  }
  if (columnar::is_integer(kind)) {
    const Wide x = *whole(a);
    if (op == Operator::minus) return integer(-x, kind);
    return integer(op == Operator::absolute && x < 0 ? -x : x, kind);
  }
  const auto x = static_cast<double>(*number(a));
  switch (op) {
    case Operator::minus: return -x;
    case Operator::absolute: return std::fabs(x);
    case Operator::round: return std::round(x);
    case Operator::floor: return std::floor(x);
    case Operator::ceil: return std::ceil(x);
    default: break;
  }
  const auto narrow = static_cast<float>(*number(a));
  return std::isinf(narrow) ? Value(x) : Value(narrow);
}

Value Calculator::apply(Operator op, const std::vector<Value>& operands,
                        const ir::ExpressionType& type) {
  if (op == Operator::is_null) return operands[0].is_null();
  if (op == Operator::list) {
    Value::List list;
    for (const Value& operand : operands) list.push_back(as(operand, type.value.kind));
    return list;
  }
  for (const Value& operand : operands) {
    if (operand.is_null()) return {};
  }
  const Value& a = operands[0];
  const Value& b = operands.back();
  switch (op) {
    case Operator::negation: return !*a.as<bool>();
    case Operator::equal: return compare(a, b) == 0;
    case Operator::not_equal: return compare(a, b) != 0;
    case Operator::less: return compare(a, b) == -1;
    case Operator::less_equal: return compare(a, b) == -1 || compare(a, b) == 0;
    case Operator::greater: return compare(a, b) == 1;
    case Operator::greater_equal: return compare(a, b) == 1 || compare(a, b) == 0;
    case Operator::contains_text:
      return a.as<std::string>()->find(*b.as<std::string>()) != std::string::npos;
    case Operator::starts_with: return a.as<std::string>()->rfind(*b.as<std::string>(), 0) == 0;
    case Operator::contains_element: return member(*a.as<Value::List>(), b);
    case Operator::add:
    case Operator::subtract:
    case Operator::multiply:
    case Operator::divide:
    case Operator::modulo: return arithmetic(op, a, b, type.value.kind);
    case Operator::lower: return cased(*a.as<std::string>(), false);
    case Operator::upper: return cased(*a.as<std::string>(), true);
    case Operator::length: {
      const auto* text = a.as<std::string>();
      const std::size_t size =
          text != nullptr ? characters(*text).size() : a.as<Value::List>()->size();
      return static_cast<std::int64_t>(size);
    }
    case Operator::substring: return part(operands);
    case Operator::to_date:
    case Operator::to_date_time: return moved(op, a);
    case Operator::year:
    case Operator::month:
    case Operator::day: return date_part(op, a);
    default: return rounded(op, a, type.value.kind);
  }
}

}  // namespace braid::query_test
