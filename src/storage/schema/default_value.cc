// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/default_value.h"

#include <limits>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/value/number.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "storage/schema/annotation_rules.h"
#include "storage/schema/printer.h"
#include "storage/schema/record_builder.h"
#include "storage/schema/token_reader.h"

namespace braid::schema {
namespace {

/// Appends the canonical text of the value to `text`.
Result<Value> read_default_scalar(TokenReader& tokens, std::string& text) {
  BRAID_ASSIGN(const bool is_negative, tokens.take_symbol("-"));
  Place place;
  BRAID_ASSIGN(const Literal literal,
               tokens.expect_literal(place, "a quoted string, a number, true, false or a list"));
  text += (is_negative ? "-" : "") + print(literal);
  if (const auto* const number = std::get_if<double>(&literal))
    return Value(is_negative ? -*number : *number);
  constexpr std::uint64_t kLargest = std::numeric_limits<std::int64_t>::max();
  const auto* const whole = std::get_if<std::uint64_t>(&literal);
  if (whole != nullptr && *whole <= kLargest + (is_negative ? 1 : 0))
    return Value(static_cast<std::int64_t>(is_negative ? 0 - *whole : *whole));
  if (is_negative)
    return Error(ErrorCode::parse_error, "expected an I64 or F64 after \"-\"").at(place.span);
  return std::visit([](const auto& value) { return Value(value); }, literal);
}

Result<Value> read_default(TokenReader& tokens, std::string& text) {
  BRAID_ASSIGN(const bool is_object, tokens.take_symbol("{"));
  if (is_object) {
    BRAID_TRY(tokens.expect_symbol("}", "\"}\"; a default object is empty"));
    text = "{}";
    return Value(Value::Object());
  }
  BRAID_ASSIGN(const bool is_list, tokens.take_symbol("["));
  if (!is_list) return read_default_scalar(tokens, text);
  Value::List elements;
  text = "[";
  BRAID_ASSIGN(const bool is_empty, tokens.next_is_symbol("]"));
  for (bool has_more = !is_empty; has_more;) {
    if (!elements.empty()) text += ", ";
    BRAID_ASSIGN(elements.emplace_back(), read_default_scalar(tokens, text));
    BRAID_ASSIGN(has_more, tokens.take_symbol(","));
  }
  BRAID_TRY(tokens.expect_symbol("]", R"("," or "]")"));
  text += ']';
  return Value(std::move(elements));
}

/// Dates and times are written as strings.
Value with_parsed_times(const Value& value, columnar::ScalarKind kind) {
  if (const auto* const list = value.as<Value::List>()) {
    Value::List elements;
    for (const Value& element : *list) elements.push_back(with_parsed_times(element, kind));
    return elements;
  }
  const auto* const text = value.as<std::string>();
  if (text != nullptr && kind == columnar::ScalarKind::date) {
    if (const auto date = columnar::parse_date(*text)) return *date;
  }
  if (text != nullptr && kind == columnar::ScalarKind::date_time) {
    if (const auto instant = columnar::parse_date_time(*text)) return *instant;
  }
  return value;
}

}  // namespace

bool in_range(const Range& range, const Value& value) {
  if (const auto* i32 = value.as<std::int32_t>()) return range.admits(std::int64_t{*i32});
  if (const auto* i64 = value.as<std::int64_t>()) return range.admits(*i64);
  if (const auto* u32 = value.as<std::uint32_t>()) return range.admits(std::uint64_t{*u32});
  if (const auto* u64 = value.as<std::uint64_t>()) return range.admits(*u64);
  if (const auto* f32 = value.as<float>()) return range.admits(double{*f32});
  if (const auto* f64 = value.as<double>()) return range.admits(*f64);
  return false;
}

Result<Annotation> parse_default(TokenReader& tokens) {
  Annotation annotation;
  annotation.name.text = "=";
  BRAID_ASSIGN(annotation.name.place.span, tokens.expect_symbol("=", "\"=\""));
  BRAID_TRY(read_default(tokens, annotation.argument.emplace<Annotation::Identifier>().text));
  return annotation;
}

Status set_default(RecordType& type, std::size_t position, const Annotation& annotation,
                   PatternCache& patterns) {
  Property& property = type.properties[position];
  const auto refusal = [&](std::string_view problem) {
    return type_error(annotation.name.place, fmt::format("{} {}", property.name, problem));
  };
  if (!property.default_text.empty()) return refusal("has two defaults; keep one");
  // An export omits nulls, so loading it would turn them into defaults.
  if (property.type.nullable)
    return refusal("has a default, so it is never null; remove the \"?\"");
  if (type.is_key_member(position)) return refusal("is part of the key; remove its default");
  TokenReader tokens(std::get<Annotation::Identifier>(annotation.argument).text);
  BRAID_ASSIGN(const Value written, read_default(tokens, property.default_text));
  std::optional<Value> stored =
      columnar::stored_as(with_parsed_times(written, property.type.kind), property.type);
  if (!stored || !columnar::check_value(property.type, *stored))
    return refusal("needs a default of the type " + to_string(property.type));
  const Range* const range = type.range_of(position);
  if (range != nullptr && !in_range(*range, *stored))
    return refusal("needs a default within its @range");
  constexpr std::uint64_t kUsBetweenPolls = 2'000;
  const auto poll = [&patterns] { return patterns.spend(kUsBetweenPolls); };
  for (const Check& check : type.checks) {
    if (check.property != position || patterns.is_stored()) continue;
    BRAID_ASSIGN(const bool passes, check.pattern.matches(*stored->as<std::string>(), poll));
    if (!passes) return refusal("needs a default that passes its @check");
  }
  property.default_value = *std::move(stored);
  return Unit{};
}

void fill_defaults(const RecordType& type, std::span<Value> values) {
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!values[i].is_null() || type.properties[i].default_value.is_null()) continue;
    values[i] = type.properties[i].default_value;
  }
}

}  // namespace braid::schema
