// SPDX-License-Identifier: Apache-2.0
#include "formats/input/value_reader.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <string_view>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/value/base64.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "formats/input/document_reader.h"
#include "formats/input/tabular/written_number.h"
#include "formats/input/time_reader.h"

namespace braid::load {
namespace {

using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;
using Kind = JsonToken::Kind;

std::string_view name_of(Kind kind) {
  constexpr std::string_view kNames[] = {"a string", "a number",  "a boolean",
                                         "null",     "an object", "an array"};
  return kNames[static_cast<std::size_t>(kind)];
}

Refusal wrong_kind(const JsonToken& token) {
  return {.message = "found " + std::string(name_of(token.kind))};
}

struct Integer {
  bool negative = false;
  std::uint64_t magnitude = 0;
};

/// `-`? and decimal digits without a leading zero; nothing if malformed or beyond 64 bits.
std::optional<Integer> parse_integer(std::string_view text) {
  Integer out;
  out.negative = text.starts_with('-');
  if (out.negative) text.remove_prefix(1);
  if (text.empty() || (text.size() > 1 && text.front() == '0')) return std::nullopt;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, out.magnitude);
  if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
  return out;
}

template <class T>
std::optional<T> narrowed(const Integer& integer) {
  const auto max = static_cast<std::uint64_t>(std::numeric_limits<T>::max());
  if (!integer.negative) {
    if (integer.magnitude > max) return std::nullopt;
    return static_cast<T>(integer.magnitude);
  }
  const std::uint64_t below = std::is_signed_v<T> ? max + 1 : 0;
  if (integer.magnitude > below) return std::nullopt;
  return static_cast<T>(0 - integer.magnitude);
}

/// Whether a number token is NaN or an infinity.
bool is_non_finite(std::string_view number) { return number.back() > '9'; }

/// Whether a JSON number is an integer. Decided on its digits, since a double would round them.
bool is_whole(std::string_view number) {
  const std::size_t e = std::min(number.find_first_of("eE"), number.size());
  const std::string_view digits = number.substr(0, e);
  const std::size_t last_at = digits.find_last_of("123456789");
  if (last_at == std::string_view::npos) return true;
  std::string_view power = e < number.size() ? number.substr(e + 1) : "0";
  if (power.starts_with('+')) power.remove_prefix(1);
  std::int64_t exponent = 0;
  if (std::from_chars(power.data(), power.data() + power.size(), exponent).ec != std::errc())
    return !power.starts_with('-');
  const auto last = static_cast<std::int64_t>(last_at);
  const auto point = static_cast<std::int64_t>(std::min(digits.find('.'), digits.size()));
  return exponent >= (last > point ? last - point : last - point + 1);
}

/// Reads an integer that is written as a float, such as 5.0 or 1e3.
template <class T>
Refused read_whole_float(std::string_view number, T& out) {
  if (is_non_finite(number)) {
    return Refusal{.message = "found " + std::string(number),
                   .remedy = "write a missing value as null"};
  }
  if (!is_whole(number))
    return Refusal{
        .message = "found a number with a fraction",
        .remedy = "round it, or load it into a new F64 property (\"<@schema apply>\")"_refs};
  double real = 0;
  const auto read = std::from_chars(number.data(), number.data() + number.size(), real);
  if (read.ec != std::errc() || std::abs(real) >= 0x1p53) {
    return Refusal{.message = "found a float so large that it may have been rounded",
                   .remedy = "write the integer without a fraction or exponent"};
  }
  const auto value = narrowed<T>({real < 0, static_cast<std::uint64_t>(std::abs(real))});
  if (!value) return Refusal{.message = "the number is out of range"};
  out = *value;
  return std::nullopt;
}

template <class T>
Refused read_integer(const JsonCursor& cursor, const JsonToken& token, bool strings, T& out) {
  const bool from_string = token.kind == Kind::string && strings;
  if (!from_string && token.kind != Kind::number) return wrong_kind(token);
  if (token.fractional) return read_whole_float(cursor.raw(token), out);
  const auto integer =
      from_string ? parse_integer(cursor.string(token)) : parse_integer(cursor.raw(token));
  if (!integer && from_string) return Refusal{.message = "found a string that is no integer"};
  const auto value = integer ? narrowed<T>(*integer) : std::nullopt;
  if (!value) return Refusal{.message = "the number is out of range"};
  out = *value;
  return std::nullopt;
}

template <class T>
Refused read_float(const JsonCursor& cursor, const JsonToken& token, T& out) {
  if (token.kind == Kind::string) {
    const std::string name = cursor.string(token);
    if (name == "NaN") {
      out = std::numeric_limits<T>::quiet_NaN();
    } else if (name == "Infinity") {
      out = std::numeric_limits<T>::infinity();
    } else if (name == "-Infinity") {
      out = -std::numeric_limits<T>::infinity();
    } else {
      return wrong_kind(token);
    }
    return std::nullopt;
  }
  if (token.kind != Kind::number) return wrong_kind(token);
  const std::string_view raw = cursor.raw(token);
  const auto read = std::from_chars(raw.data(), raw.data() + raw.size(), out);
  if (read.ec == std::errc::result_out_of_range && columnar::is_tiny(raw)) {
    out = raw.starts_with('-') ? -T{0} : T{0};
  } else if (read.ec != std::errc() || (!std::isfinite(out) && !is_non_finite(raw))) {
    return Refusal{.message = "the number is out of range"};
  }
  return std::nullopt;
}

Refusal too_large() { return {ErrorCode::resource_limit, "a value may have at most 64 MiB"}; }

Refused read_text(const JsonCursor& cursor, const JsonToken& token, std::string& out) {
  if (token.kind != Kind::string) return wrong_kind(token);
  out = cursor.string(token);
  if (out.size() > columnar::kValueBytesMax) return too_large();
  return std::nullopt;
}

Refused read_blob(const JsonCursor& cursor, const JsonToken& token, Blob& out) {
  constexpr std::string_view kPrefix = "base64:";
  if (token.kind != Kind::string) return wrong_kind(token);
  const std::string unescaped = token.escaped ? cursor.string(token) : std::string();
  std::string_view text = token.escaped ? std::string_view(unescaped) : cursor.plain_string(token);
  if (!text.starts_with(kPrefix)) {
    return Refusal{ErrorCode::unsupported,
                   "external blobs are not allowed: write the bytes as \"base64:…\""};
  }
  text.remove_prefix(kPrefix.size());
  if (text.size() / 4 * 3 > columnar::kValueBytesMax + 2) return too_large();
  auto bytes = columnar::parse_base64(text);
  if (!bytes) return Refusal{.message = "found a string that is no base 64 with padding"};
  if (bytes->size() > columnar::kValueBytesMax) return too_large();
  out.bytes = *std::move(bytes);
  return std::nullopt;
}

/// Reads days or milliseconds. A float is refused: it is usually Unix seconds or a spreadsheet's
/// serial date.
Refused read_time_count(const JsonCursor& cursor, const JsonToken& token, std::int64_t& out) {
  if (token.fractional && !is_non_finite(cursor.raw(token)))
    return Refusal{.message = "found a number with a fraction or exponent"};
  return read_integer(cursor, token, false, out);
}

/// An integer outside the years of four digits is most likely YYYYMMDD or a Unix time. Such a year
/// can still be written as text, which is how export writes it.
Refused read_day_count(const JsonCursor& cursor, const JsonToken& token, Date& out) {
  constexpr std::int64_t kDaysMin = -4'371'587;  // -9999-01-01
  constexpr std::int64_t kDaysMax = 2'932'896;   // 9999-12-31
  std::int64_t days = 0;
  if (Refused refused = read_time_count(cursor, token, days)) return refused;
  if (days >= kDaysMin && days <= kDaysMax) {
    out.days = static_cast<std::int32_t>(days);
    return std::nullopt;
  }
  const std::string digits = std::to_string(days);
  std::string example = "YYYY-MM-DD";
  if (digits.size() == 8) {
    const std::string text =
        digits.substr(0, 4) + '-' + digits.substr(4, 2) + '-' + digits.substr(6);
    if (columnar::parse_date(text)) example = text;
  }
  return Refusal{.message = "an integer counts days since 1970-01-01, and " + digits + " days is " +
                            (days > 0 ? "after the year 9999" : "before the year -9999"),
                 .remedy = "write the date as a string: \"" + example + '"'};
}

Refused read_date(const JsonCursor& cursor, const JsonToken& token, Date& out) {
  if (token.kind != Kind::string) return read_day_count(cursor, token, out);
  const auto date = columnar::parse_date(cursor.string(token));
  if (!date) return Refusal{.message = date.error().message()};
  out = *date;
  return std::nullopt;
}

Refused read_date_time(const JsonCursor& cursor, const JsonToken& token, DateTime& out) {
  if (token.kind != Kind::string) return read_time_count(cursor, token, out.ms);
  const auto time = columnar::parse_date_time(cursor.string(token));
  if (!time) return Refusal{.message = time.error().message()};
  out = *time;
  return std::nullopt;
}

Refused read_bool(const JsonCursor& cursor, const JsonToken& token, bool& out) {
  if (token.kind != Kind::boolean) return wrong_kind(token);
  out = cursor.raw(token) == "true";
  return std::nullopt;
}

/// Reads a T with `read` and, if it is there, makes it the value.
template <class T, class Read>
Refused keep(Value& out, Read read) {
  T value{};
  Refused refused = read(value);
  if (!refused) out = Value(std::move(value));
  return refused;
}

Refused read_scalar(const JsonCursor& cursor, const JsonToken& token, ScalarKind kind, Value& out) {
  switch (kind) {
    case ScalarKind::string:
      return keep<std::string>(out, [&](auto& to) { return read_text(cursor, token, to); });
    case ScalarKind::blob:
      return keep<Blob>(out, [&](auto& to) { return read_blob(cursor, token, to); });
    case ScalarKind::boolean:
      return keep<bool>(out, [&](auto& to) { return read_bool(cursor, token, to); });
    case ScalarKind::i32:
      return keep<std::int32_t>(out,
                                [&](auto& to) { return read_integer(cursor, token, false, to); });
    case ScalarKind::u32:
      return keep<std::uint32_t>(out,
                                 [&](auto& to) { return read_integer(cursor, token, false, to); });
    case ScalarKind::i64:
      return keep<std::int64_t>(out,
                                [&](auto& to) { return read_integer(cursor, token, true, to); });
    case ScalarKind::u64:
      return keep<std::uint64_t>(out,
                                 [&](auto& to) { return read_integer(cursor, token, true, to); });
    case ScalarKind::f32:
      return keep<float>(out, [&](auto& to) { return read_float(cursor, token, to); });
    case ScalarKind::f64:
      return keep<double>(out, [&](auto& to) { return read_float(cursor, token, to); });
    case ScalarKind::date:
      return keep<Date>(out, [&](auto& to) { return read_date(cursor, token, to); });
    case ScalarKind::date_time:
      return keep<DateTime>(out, [&](auto& to) { return read_date_time(cursor, token, to); });
    case ScalarKind::json: break;
  }
  return Refusal{ErrorCode::internal, "a type of no kind"};
}

/// A fraction of up to 17 digits is how programs print a double, so it is not examined.
void warn_if_rounded(std::string_view text, bool is_fractional, double number,
                     const ValueContext& context) {
  constexpr int kPrintedDigitsMax = std::numeric_limits<double>::max_digits10;
  int digits = 0;
  for (const char c : text) {
    if (c == 'e' || c == 'E') break;
    if (base::is_digit(c) && (digits > 0 || c != '0')) ++digits;
  }
  if ((is_fractional && digits <= kPrintedDigitsMax) || !tabular::loses_digits(text, number))
    return;
  context.warn("float_precision", [&] {
    std::string message = base::excerpt(text) + " was rounded to ";
    columnar::append_json(message, Value(number));
    return message + "; to keep all digits, store it as an integer or a String";
  });
}

Refused read_scalar_in(const ValueContext* context, const JsonCursor& cursor,
                       const JsonToken& token, ScalarKind kind, Value& out) {
  if (context != nullptr && kind == ScalarKind::f64 && token.kind == Kind::number) {
    Refused refused = read_scalar(cursor, token, kind, out);
    if (!refused) warn_if_rounded(cursor.raw(token), token.fractional, *out.as<double>(), *context);
    return refused;
  }
  if (context == nullptr || (kind != ScalarKind::date && kind != ScalarKind::date_time))
    return read_scalar(cursor, token, kind, out);
  if (token.kind == Kind::string) {
    if (token.escaped) return read_time(cursor.string(token), kind, *context, out);
    return read_time(cursor.plain_string(token), kind, *context, out);
  }
  if (token.kind != Kind::number) return wrong_kind(token);
  if (context->options.time_unit != TimeUnit::kDefault)
    return read_time(cursor.raw(token), kind, *context, out);
  Refused refused = read_scalar(cursor, token, kind, out);
  if (!refused) return check_default_unit(out);
  if (!is_non_finite(cursor.raw(token))) {
    refused->remedy += (refused->remedy.empty() ? "" : ", or ") + std::string(kTimeUnitRemedy);
  }
  return refused;
}

ValueProblem problem(Refusal refusal, std::string expected, const JsonToken& token) {
  std::string message = "expected " + expected + ": " + std::move(refusal.message);
  return {refusal.code, std::move(message), std::move(expected),
          token,        std::nullopt,       std::move(refusal.remedy)};
}

ValueProblem syntax_problem(const JsonCursor& cursor) {
  ValueProblem out;
  out.code = ErrorCode::parse_error;
  out.message = cursor.fault().what;
  out.expected = "JSON";
  out.token.begin = out.token.end = cursor.fault().at;
  return out;
}

/// Reads the elements of the array whose bracket is `token`, each with `read`.
template <class Read>
std::optional<ValueProblem> read_elements(JsonCursor& cursor, ScalarKind kind, Read read) {
  for (std::size_t i = 0;; ++i) {
    const auto step = cursor.element(i == 0);
    if (step == JsonCursor::Step::end) return std::nullopt;
    std::optional<ValueProblem> found;
    JsonToken element;
    if (step == JsonCursor::Step::fault || !cursor.value_or_non_finite(element)) {
      found = syntax_problem(cursor);
    } else if (auto refused = read(element)) {
      found = problem(*std::move(refused), std::string(columnar::name_of(kind)), element);
    } else {
      continue;
    }
    found->element = i;
    return found;
  }
}

std::optional<ValueProblem> read_list(JsonCursor& cursor, const PropertyType& type,
                                      const ValueContext* context, Value& out) {
  Value::List list;
  std::size_t bytes = 0;
  auto found = read_elements(cursor, type.kind, [&](const JsonToken& token) -> Refused {
    Value element;
    Refused refused = read_scalar_in(context, cursor, token, type.kind, element);
    if (refused) return refused;
    const auto* text = element.as<std::string>();
    bytes += text == nullptr ? sizeof(std::uint64_t) : text->size();
    list.push_back(std::move(element));
    if (bytes > columnar::kValueBytesMax) return too_large();
    return std::nullopt;
  });
  if (!found) out = Value(std::move(list));
  return found;
}

std::optional<ValueProblem> read_vector(JsonCursor& cursor, const PropertyType& type,
                                        const JsonToken& token, Value& out) {
  Value::Vector vector;
  auto found = read_elements(cursor, type.kind, [&](const JsonToken& element) -> Refused {
    float value = 0;
    Refused refused = read_float(cursor, element, value);
    if (!refused) vector.push_back(value);
    if (vector.size() > columnar::kValueBytesMax / sizeof(float)) return too_large();
    return refused;
  });
  if (found) return found;
  if (vector.size() != type.vector_size) {
    const std::string size = std::to_string(vector.size());
    return problem({.message = "found " + size + " numbers"}, columnar::to_string(type), token);
  }
  out = Value(std::move(vector));
  return std::nullopt;
}

std::optional<ValueProblem> read_present(JsonCursor& cursor, const PropertyType& type,
                                         const JsonToken& token, const ValueContext* context,
                                         Value& out) {
  if (type.kind == ScalarKind::json) return read_document(cursor, token, out, context);
  if (type.shape == Shape::list || type.shape == Shape::vector) {
    if (token.kind != Kind::array) {
      return problem(wrong_kind(token), columnar::to_string(type), token);
    }
    if (type.shape == Shape::list) return read_list(cursor, type, context, out);
    return read_vector(cursor, type, token, out);
  }
  if (auto refused = read_scalar_in(context, cursor, token, type.kind, out)) {
    return problem(*std::move(refused), columnar::to_string(type), token);
  }
  if (type.shape == Shape::enumeration) {
    const auto& names = type.enum_values;
    if (!std::binary_search(names.begin(), names.end(), *out.as<std::string>())) {
      return problem({.message = "found \"" + base::excerpt(*out.as<std::string>()) + '"'},
                     columnar::to_string(type), token);
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<ValueProblem> read_value(JsonCursor& cursor, const PropertyType& type, Value& out,
                                       const ValueContext* context) {
  JsonToken token;
  const bool is_read =
      type.kind == ScalarKind::json ? cursor.value(token) : cursor.value_or_non_finite(token);
  if (!is_read) return syntax_problem(cursor);
  if (token.kind != Kind::null) return read_present(cursor, type, token, context, out);
  if (!type.nullable) {
    return problem({.message = "found null, and the property is required"},
                   columnar::to_string(type), token);
  }
  out = Value();
  return std::nullopt;
}

}  // namespace braid::load
