// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/literals.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstdlib>

#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "base/value/base64.h"
#include "base/value/document_text.h"
#include "base/value/value_text.h"

namespace braid::rdf {
namespace {

constexpr std::string_view kXsdNamespace = "http://www.w3.org/2001/XMLSchema#";
constexpr std::string_view kDecimalDigits = "0123456789";
constexpr temporal::Wide kUnbounded = temporal::Wide{3} << 125U;
constexpr IntegerSubtype kIntegerSubtypes[] = {
    {"long", INT64_MIN, INT64_MAX},         {"int", INT32_MIN, INT32_MAX},
    {"short", INT16_MIN, INT16_MAX},        {"byte", INT8_MIN, INT8_MAX},
    {"unsignedLong", 0, UINT64_MAX},        {"unsignedInt", 0, UINT32_MAX},
    {"unsignedShort", 0, UINT16_MAX},       {"unsignedByte", 0, UINT8_MAX},
    {"nonNegativeInteger", 0, kUnbounded},  {"positiveInteger", 1, kUnbounded},
    {"nonPositiveInteger", -kUnbounded, 0}, {"negativeInteger", -kUnbounded, -1}};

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

/// XML Schema has offsets of whole minutes up to 14 hours. Another becomes UTC.
Term zoned_literal(const std::string& text) {
  constexpr std::int32_t kOffsetSecondsMax = 14 * 3600;
  const auto moment =
      temporal::parse_moment(temporal::Kind::date_time, text, temporal::StatedOffset::trust);
  const std::int32_t offset = moment ? moment->zone.offset : 0;
  if (offset % 60 == 0 && std::abs(offset) <= kOffsetSecondsMax)
    return temporal_literal(text, "dateTime");
  const auto utc = temporal::at_instant(moment->epoch_ns(), {});
  return temporal_literal(utc ? temporal::to_text(*utc) : text, "dateTime");
}

/// XML Schema has one sign for all parts, and no form for parts with different signs.
Term duration_literal(std::string text) {
  const auto length = temporal::parse_duration(text);
  if (length && length->months <= 0 && length->days <= 0 && length->time_ns() <= 0 &&
      std::erase(text, '-') > 0)
    text.insert(0, 1, '-');
  return xsd_literal(std::move(text), "duration");
}

template <class Number>
Value number_value(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  const auto number = base::parse_number<Number>(text);
  return number ? Value(*number) : Value();
}

Value temporal_value(Value::Tag tag, std::string_view text) {
  auto value = columnar::canonical_temporal(tag, text);
  return value ? *std::move(value) : Value();
}

Value integer_value(std::string_view text, const IntegerSubtype* subtype) {
  Value value = number_value<std::int64_t>(text);
  if (value.is_null()) value = number_value<std::uint64_t>(text);
  if (value.is_null() || subtype == nullptr) return value;
  const auto* const small = value.as<std::int64_t>();
  const temporal::Wide number =
      small != nullptr ? temporal::Wide{*small} : temporal::Wide{*value.as<std::uint64_t>()};
  return number >= subtype->min && number <= subtype->max ? value : Value();
}

/// Reads a date, a time or both. ISO 8601 differs: it may leave out the month, the day or the
/// minute, it signs a long year, and the parser has no hour 24.
Value moment_value(Value::Tag tag, std::string_view lexical) {
  const auto kind = static_cast<temporal::Kind>(tag);
  std::string text(lexical);
  std::size_t hour = 0;
  if (temporal::has_date(kind)) {
    const std::size_t dash = text.find('-', 1);
    if (dash == std::string::npos || text.find_first_not_of(kDecimalDigits, dash + 1) != dash + 3 ||
        text[dash + 3] != '-')
      return {};
    if (dash > 4 && text[0] != '-' && text[0] != '+') text.insert(0, 1, '+');
    hour = std::min(text.find('T'), text.size() - 1) + 1;
  } else if (text.find(':') != 2) {
    return {};
  }
  if (!std::string_view(text).substr(hour).starts_with("24:")) return temporal_value(tag, text);
  text.replace(hour, 2, "00");
  auto midnight = temporal::parse_moment(kind, text, temporal::StatedOffset::trust);
  if (!midnight || midnight->nanos != 0) return {};
  if (temporal::has_date(kind)) ++midnight->days;
  return temporal_value(tag, temporal::to_text(*midnight));
}

/// A Date is a day in UTC.
std::string_view without_utc(std::string_view date) {
  if (date.ends_with("+00:00") || date.ends_with("-00:00")) return date.substr(0, date.size() - 6);
  return date.substr(0, date.size() - (date.ends_with('Z') ? 1 : 0));
}

/// Empty for a datatype that is not of XML Schema.
std::string_view xsd_name(const Term& literal) {
  const std::string_view datatype = literal.datatype;
  return datatype.starts_with(kXsdNamespace) ? datatype.substr(kXsdNamespace.size()) : "";
}

/// Null if there is none.
Value xsd_value(std::string_view type, std::string_view text) {
  using Tag = Value::Tag;
  if (const auto* const subtype = integer_subtype(type); subtype != nullptr || type == "integer")
    return integer_value(text, subtype);
  if (type == "decimal") {
    const bool is_digits = text.find_first_not_of("0123456789+-.") == std::string_view::npos;
    return is_digits ? number_value<double>(text) : Value();
  }
  if (type == "double" || type == "float") {
    const bool is_special = text == "NaN" || text.ends_with("INF");
    const bool is_digits = text.find_first_not_of("0123456789+-.eE") == std::string_view::npos;
    return is_special || is_digits ? number_value<double>(text) : Value();
  }
  if (type == "boolean" && (text == "true" || text == "1")) return true;
  if (type == "boolean" && (text == "false" || text == "0")) return false;
  const bool has_zone = text.find_first_of("Z+-", text.find(':')) != std::string_view::npos;
  if (type == "date") return moment_value(Tag::kDate, without_utc(text));
  if (type == "time") return moment_value(has_zone ? Tag::kTime : Tag::kLocalTime, text);
  if (type == "dateTime" || type == "dateTimeStamp")
    return moment_value(has_zone ? Tag::kZonedDateTime : Tag::kLocalDateTime, text);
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
  columnar::append_plain_json(text, value);
  return make_literal(std::move(text), kJsonDatatype);
}

Term literal_of(const Value& value) {
  if (const auto* text = value.as<std::string>()) {
    switch (value.tag()) {
      case Value::Tag::kDate: return temporal_literal(*text, "date");
      case Value::Tag::kLocalTime:
      case Value::Tag::kTime: return temporal_literal(*text, "time");
      case Value::Tag::kLocalDateTime: return temporal_literal(*text, "dateTime");
      case Value::Tag::kZonedDateTime: return zoned_literal(*text);
      case Value::Tag::kDuration: return duration_literal(*text);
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
  if (const std::string_view type = xsd_name(literal); !type.empty()) {
    Value value = xsd_value(type, literal.value);
    if (!value.is_null()) return value;
  }
  return literal.value;
}

Value number_of(const Term& literal, bool wants_integer) {
  Value value = value_of(literal);
  const std::string_view text = literal.value;
  const std::size_t point = std::min(text.find('.'), text.size());
  if (wants_integer && value.is<double>() && xsd_name(literal) == "decimal") {
    if (text.find_first_not_of(".0", point) != std::string_view::npos) return {};
    return *value.as<double>() == 0 ? Value(std::int64_t{0})
                                    : integer_value(text.substr(0, point), nullptr);
  }
  if (value.is<std::int64_t>() || value.is<std::uint64_t>() || value.is<double>()) return value;
  const bool is_large = !wants_integer && xsd_name(literal) == "integer" && point == text.size();
  return is_large ? xsd_value("decimal", text) : Value();
}

const IntegerSubtype* integer_subtype(std::string_view name) {
  const auto* const found = std::ranges::find(kIntegerSubtypes, name, &IntegerSubtype::name);
  return found == std::end(kIntegerSubtypes) ? nullptr : found;
}

std::span<const Value> elements_of(const Value& value) {
  if (const auto* list = value.as<Value::List>()) return *list;
  return {&value, value.is_null() ? 0U : 1U};
}

}  // namespace braid::rdf
