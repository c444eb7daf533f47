// SPDX-License-Identifier: Apache-2.0
// Lexical forms and casts.
#include "query/lang/sparql/value.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>

#include "base/util/ascii.h"
#include "query/lang/sparql/rdf/literals.h"

namespace braid::sparql {
namespace {

bool take_minus(std::string_view& text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  return is_negative;
}

Value read_floating(std::string_view text, Type type) {
  if (text == "NaN") return Value::floating(std::nan(""), type);
  const double sign = take_minus(text) ? -1 : 1;
  if (text == "INF") return Value::floating(sign * HUGE_VAL, type);
  if (text.empty() || text[0] < '.' || text[0] > '9') return {.type = Type::kInvalid};
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (end != text.data() + text.size()) return {.type = Type::kInvalid};
  if (error != std::errc() && text.find('-') == std::string_view::npos) number = HUGE_VAL;
  return Value::floating(sign * number, type);
}

Value read_exact(std::string_view text, Type type) {
  std::string_view digits = text;
  const int sign = take_minus(digits) ? -1 : 1;
  if (digits.empty() || digits == ".") return {.type = Type::kInvalid};
  constexpr Wide kWholeEnd = kExactEnd / kScale;
  Wide whole = 0;
  std::int64_t fraction = 0;
  std::int64_t unit = kScale;
  bool has_point = false;
  for (const char c : digits) {
    if (c == '.' && type == Type::kDecimal && !has_point) {
      has_point = true;
    } else if (c < '0' || c > '9') {
      return {.type = Type::kInvalid};
    } else if (has_point) {
      unit /= 10;
      fraction += unit * (c - '0');
    } else if (whole < kWholeEnd) {
      whole = (whole * 10) + (c - '0');
    }
  }
  if (whole >= kWholeEnd) return read_floating(text, Type::kDouble);
  return {sign * ((whole * kScale) + fraction), 0, type};
}

Value read_time(const std::string& text, Type type) {
  static const RE2 pattern(R"((-?\d{4,9})-(\d\d)-(\d\d)(?:T(\d\d:[0-5]\d:[0-5]\d(?:\.\d+)?))?)"
                           R"((Z|[+-](?:0\d|1[0-4]):[0-5]\d)?)");
  const auto minutes = [](const char* at) {
    return ((at[0] - '0') * 600) + ((at[1] - '0') * 60) + ((at[3] - '0') * 10) + (at[4] - '0');
  };
  temporal::CivilDate date;
  std::string time;
  std::string zone;
  if (!RE2::FullMatch(text, pattern, &date.year, &date.month, &date.day, &time, &zone) ||
      time.empty() != (type == Type::kDate))
    return {.type = Type::kOther};
  constexpr Wide kDay = Wide{kScale} * temporal::kDaySeconds;
  Value value{.type = type};
  if (!time.empty())
    value.exact = (Wide{kScale} * 60 * minutes(time.data())) +
                  read_exact(time.substr(6), Type::kDecimal).exact;
  const auto day = temporal::calendar_day(date);
  if (!day || value.exact > kDay) return {.type = Type::kOther};
  value.exact += *day * kDay;
  if (zone == "Z") value.zone_minutes = 0;
  if (zone.size() > 1)
    value.zone_minutes = static_cast<std::int16_t>(minutes(&zone[1]) * (zone[0] == '-' ? -1 : 1));
  return value;
}

Value read_literal(const std::string& text, std::string_view name) {
  if (name == "integer") return read_exact(text, Type::kInteger);
  if (name == "decimal") return read_exact(text, Type::kDecimal);
  if (name == "double") return read_floating(text, Type::kDouble);
  if (name == "float") return read_floating(text, Type::kFloat);
  if (name == "dateTime" || name == "dateTimeStamp") return read_time(text, Type::kDateTime);
  if (name == "date") return read_time(text, Type::kDate);
  if (name == "boolean") {
    if (text == "true" || text == "1") return Value::boolean(true);
    return text == "false" || text == "0" ? Value::boolean(false) : Value{.type = Type::kInvalid};
  }
  if (const rdf::IntegerSubtype* const derived = rdf::integer_subtype(name)) {
    Value value = read_exact(text, Type::kInteger);
    const Wide whole =
        value.is_floating() ? kExactEnd * (value.real < 0 ? -1 : 1) : value.exact / kScale;
    if (whole < derived->min || whole > derived->max) value.type = Type::kInvalid;
    return value;
  }
  return {.type = Type::kOther};
}

std::string exact_text(Wide number) {
  const Wide size = number < 0 ? -number : number;
  std::string text = fmt::format("{}{}.{:018}", number < 0 ? "-" : "", size / kScale,
                                 static_cast<std::int64_t>(size % kScale));
  while (text.back() == '0') text.pop_back();
  if (text.back() == '.') text.pop_back();
  return text;
}

std::string floating_text(const Value& value, std::chars_format format) {
  if (std::isnan(value.real)) return "NaN";
  if (std::isinf(value.real)) return value.real < 0 ? "-INF" : "INF";
  char buffer[400];
  std::string text(
      buffer,
      value.type == Type::kFloat
          ? std::to_chars(buffer, std::end(buffer), static_cast<float>(value.real), format).ptr
          : std::to_chars(buffer, std::end(buffer), value.real, format).ptr);
  const std::size_t e = text.find('e');
  if (e == std::string::npos) return text;
  return fmt::format("{}{}E{}", text.substr(0, e), text.find('.') < e ? "" : ".0",
                     std::stoi(text.substr(e + 1)));
}

rdf::Term canonical_term(const Value& value) {
  if (value.type == Type::kBoolean)
    return xsd_literal(value.exact != 0 ? "true" : "false", "boolean");
  if (!value.is_floating())
    return xsd_literal(exact_text(value.exact),
                       value.type == Type::kInteger ? "integer" : "decimal");
  return xsd_literal(floating_text(value, std::chars_format::scientific),
                     value.type == Type::kFloat ? "float" : "double");
}

Value cast_number(const Value& value, std::string_view name) {
  if (name == "string") {
    const double size = std::abs(value.real);
    const bool is_fixed = value.is_floating() && (size == 0 || (size >= 1e-6 && size < 1e6));
    return Value::string(is_fixed ? floating_text(value, std::chars_format::fixed)
                                  : canonical_term(value).value);
  }
  if (name == "boolean") return Value::boolean(value.truth());
  if (name == "double") return Value::floating(value.to_double(), Type::kDouble);
  if (name == "float") return Value::floating(value.to_double(), Type::kFloat);
  const Value exact =
      value.is_floating()
          ? read_exact(floating_text(value, std::chars_format::fixed), Type::kDecimal)
          : value;
  if (exact.type > Type::kDecimal) return {};
  if (name == "decimal") return {exact.exact, 0, Type::kDecimal};
  Value whole = Value::integer(exact.exact / kScale);
  if (name != "integer") whole = Value::own(xsd_literal(whole.text(), name));
  return whole.is_number() ? whole : Value();
}

}  // namespace

rdf::Term typed_literal(std::string text, std::string datatype) {
  if (datatype.starts_with(kXsd) && std::string_view(datatype).substr(kXsd.size()) == "string")
    datatype.clear();
  return {rdf::Term::Kind::kLiteral, std::move(text), std::move(datatype)};
}

rdf::Term xsd_literal(std::string text, std::string_view name) {
  return typed_literal(std::move(text), std::string(kXsd).append(name));
}

Value Value::view(const rdf::Term& term) {
  Value value{.type = Type::kOther};
  if (!term.is_literal()) {
    value.type = term.is_iri() ? Type::kIri : Type::kBlank;
  } else if (term.datatype.empty()) {
    value.type = term.language.empty() ? Type::kString : Type::kLangString;
  } else if (term.datatype.starts_with(kXsd)) {
    value = read_literal(term.value, std::string_view(term.datatype).substr(kXsd.size()));
  }
  value.source = &term;
  return value;
}

Value Value::own(rdf::Term term) {
  auto kept = std::make_shared<const rdf::Term>(std::move(term));
  Value value = view(*kept);
  value.owned = std::move(kept);
  return value;
}

Value Value::string(std::string text, std::string language) {
  return own({rdf::Term::Kind::kLiteral, std::move(text), {}, std::move(language)});
}

const rdf::Term& Value::term() const {
  if (source == nullptr) {
    owned = std::make_shared<const rdf::Term>(canonical_term(*this));
    source = owned.get();
  }
  return *source;
}

double Value::to_double() const {
  if (is_floating()) return real;
  const Wide whole = exact / kScale;
  if (whole * kScale == exact) return static_cast<double>(whole);
  // A floating-point division would round twice.
  return read_floating(exact_text(exact), Type::kDouble).real;
}

std::optional<bool> Value::truth() const {
  if (is_floating()) return real != 0 && !std::isnan(real);
  if (type == Type::kBoolean || is_number()) return exact != 0;
  if (is_string()) return !text().empty();
  if (type == Type::kInvalid) return false;
  return std::nullopt;
}

Value cast(const Value& value, std::string_view name) {
  if (value.type <= Type::kBlank) return {};
  if (value.is_number() || value.type == Type::kBoolean) return cast_number(value, name);
  std::string text = value.text();
  if (name == "string") return Value::string(std::move(text));
  if (value.is_time()) {
    const std::size_t date_end = text.find('-', 1) + 6;
    const std::size_t zone = std::min(text.find_first_of("Z+-", date_end), text.size());
    if (name == "date" || value.type == Type::kDate)
      text = fmt::format("{}{}{}", text.substr(0, date_end), name == "date" ? "" : "T00:00:00",
                         text.substr(zone));
  } else if (value.type != Type::kString) {
    return {};
  }
  text = std::string(base::trim(text));
  Value read = Value::own(xsd_literal(std::move(text), name));
  if (read.is_time()) return read;
  return read.type >= Type::kInvalid ? Value() : cast_number(read, name);
}

}  // namespace braid::sparql
