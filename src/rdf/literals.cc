// SPDX-License-Identifier: Apache-2.0
#include "rdf/literals.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>

#include "columnar/base64.h"
#include "columnar/document_text.h"
#include "columnar/value_text.h"

namespace braid::rdf {
namespace {

constexpr std::string_view kXsdNamespace = "http://www.w3.org/2001/XMLSchema#";
constexpr std::string_view kIntegerTypes[] = {"integer",
                                              "long",
                                              "int",
                                              "short",
                                              "byte",
                                              "unsignedLong",
                                              "unsignedInt",
                                              "unsignedShort",
                                              "unsignedByte",
                                              "positiveInteger",
                                              "negativeInteger",
                                              "nonNegativeInteger",
                                              "nonPositiveInteger"};

Term xsd_literal(std::string lexical, std::string_view type) {
  return make_literal(std::move(lexical), std::string(kXsdNamespace).append(type));
}

Term double_literal(std::string text) {
  if (text.ends_with("Infinity")) text = text.front() == '-' ? "-INF" : "INF";
  return xsd_literal(std::move(text), "double");
}

/// XML Schema requires seconds, and allows neither a zone name nor padding of a long year.
Term temporal_literal(std::string text, std::string_view type) {
  text.resize(std::min(text.size(), text.find('[')));
  if (text.starts_with('+')) text.erase(0, 1);
  const std::size_t year = text.starts_with('-') ? 1 : 0;
  while (type != "time" && text[year] == '0' && text.find('-', year) > year + 4)
    text.erase(year, 1);
  const std::size_t colon = text.find(':');
  if (colon != std::string::npos && colon + 3 <= text.size() && text[colon + 3] != ':')
    text.insert(colon + 3, ":00");
  if (text.ends_with(".000Z")) text.erase(text.size() - 5, 4);
  return xsd_literal(std::move(text), type);
}

template <class Number>
Value number_value(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? Value(number) : Value();
}

Value temporal_value(Value::Tag tag, std::string_view text) {
  auto value = columnar::canonical_temporal(tag, text);
  return value ? *std::move(value) : Value();
}

/// Null if there is none.
Value xsd_value(std::string_view type, std::string_view text) {
  using Tag = Value::Tag;
  if (std::ranges::count(kIntegerTypes, type) > 0) {
    const Value number = number_value<std::int64_t>(text);
    return number.is_null() ? number_value<std::uint64_t>(text) : number;
  }
  if (type == "double" || type == "float" || type == "decimal") {
    const bool is_special = text == "NaN" || text.ends_with("INF");
    const bool is_digits = text.find_first_not_of("0123456789+-.eE") == std::string_view::npos;
    return is_special || is_digits ? number_value<double>(text) : Value();
  }
  if (type == "boolean" && (text == "true" || text == "1")) return true;
  if (type == "boolean" && (text == "false" || text == "0")) return false;
  const bool has_zone = text.find_first_of("Z+-", text.find(':')) != std::string_view::npos;
  if (type == "date") return temporal_value(Tag::kDate, text);
  if (type == "time") return temporal_value(has_zone ? Tag::kTime : Tag::kLocalTime, text);
  if (type == "dateTime" || type == "dateTimeStamp")
    return temporal_value(has_zone ? Tag::kZonedDateTime : Tag::kLocalDateTime, text);
  if (type == "duration" || type == "dayTimeDuration" || type == "yearMonthDuration")
    return temporal_value(Tag::kDuration, text);
  if (type == "base64Binary") {
    if (auto bytes = columnar::parse_base64(text)) return Blob{*std::move(bytes)};
  }
  return {};
}

}  // namespace

Term make_literal(std::string lexical, std::string_view datatype, std::string_view language) {
  if (!language.empty() || datatype == "http://www.w3.org/2001/XMLSchema#string") datatype = {};
  return {Term::Kind::kLiteral, std::move(lexical), std::string(datatype), std::string(language)};
}

std::string_view stated_datatype(const Term& literal) { return literal.datatype; }

Term json_literal(const Value& value) {
  std::string text;
  columnar::append_json(text, value);
  return make_literal(std::move(text), kJsonDatatype);
}

Term literal_of(const Value& value) {
  if (const auto* text = value.as<std::string>()) {
    switch (value.tag()) {
      case Value::Tag::kDate: return temporal_literal(*text, "date");
      case Value::Tag::kLocalTime:
      case Value::Tag::kTime: return temporal_literal(*text, "time");
      case Value::Tag::kLocalDateTime:
      case Value::Tag::kZonedDateTime: return temporal_literal(*text, "dateTime");
      case Value::Tag::kDuration: return xsd_literal(*text, "duration");
      default: return make_literal(*text, {});
    }
  }
  if (const auto* real = value.as<double>()) return double_literal(columnar::float_text(*real));
  if (const auto* real = value.as<float>()) return double_literal(columnar::float_text(*real));
  if (const auto* date = value.as<Date>())
    return temporal_literal(columnar::to_text(*date), "date");
  if (const auto* time = value.as<DateTime>())
    return temporal_literal(columnar::to_text(*time), "dateTime");
  if (value.is<Value::List>() || value.is<Value::Object>() || value.is<Value::Vector>())
    return json_literal(value);
  std::string text;
  if (const auto* blob = value.as<Blob>()) {
    columnar::append_base64(text, blob->bytes);
    return xsd_literal(std::move(text), "base64Binary");
  }
  columnar::append_json(text, value);
  return xsd_literal(std::move(text), value.is<bool>() ? "boolean" : "integer");
}

Value value_of(const Term& literal) {
  const std::string_view datatype = stated_datatype(literal);
  if (datatype.starts_with(kXsdNamespace)) {
    Value value = xsd_value(datatype.substr(kXsdNamespace.size()), literal.value);
    if (!value.is_null()) return value;
  }
  return literal.value;
}

std::span<const Value> elements_of(const Value& value) {
  if (const auto* list = value.as<Value::List>()) return *list;
  return {&value, value.is_null() ? 0U : 1U};
}

}  // namespace braid::rdf
