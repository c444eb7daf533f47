// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/parameters.h"

#include <optional>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/similar_name.h"
#include "base/value/number.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "query/datum/convert.h"
#include "query/lang/gq/blob_text.h"
#include "query/plan/stored_time.h"

namespace braid::gq {
namespace {

using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;

/// For a declared float any number will do: the nearest one is taken.
std::optional<Value> float_parameter(const Value& value, ScalarKind kind) {
  PropertyType type;
  type.kind = kind;
  return columnar::stored_as(value, type);
}

template <class Integer>
std::optional<Value> from_decimal(const std::string& text) {
  const auto number = base::parse_number<Integer>(text);
  return number ? std::optional(Value(*number)) : std::nullopt;
}

template <class T>
std::optional<Value> keep(const Value& value) {
  if (value.is<T>()) return value;
  return std::nullopt;
}

template <class T>
std::optional<Value> from_text(const Value& value, Result<T> (*parse)(std::string_view)) {
  const auto* text = value.as<std::string>();
  if (text == nullptr) return keep<T>(value);
  Result<T> parsed = parse(*text);
  if (!parsed) return std::nullopt;
  return Value(*parsed);
}

bool is_tagged_instant(const Value& value) {
  return value.tag() == Value::Tag::kLocalDateTime || value.tag() == Value::Tag::kZonedDateTime;
}

std::optional<Value> instant_parameter(const Value& value) {
  if (!is_tagged_instant(value)) return from_text<DateTime>(value, algebra::parse_stored_instant);
  const Result<datum::Datum> given = datum::from_value(value);
  const datum::Datum stored = given ? algebra::as_stored_instant(*given) : datum::Datum();
  if (stored.is_null() || !stored.is_packed()) return std::nullopt;
  return Value(DateTime{stored.bits()});
}

/// As in a load, an instant at midnight UTC stands for its day.
std::optional<Value> date_parameter(const Value& value) {
  if (!is_tagged_instant(value) && !value.is<DateTime>())
    return from_text<Date>(value, columnar::parse_date);
  constexpr std::int64_t kMsInDay = 86'400'000;
  const std::optional<Value> instant = instant_parameter(value);
  if (!instant || instant->as<DateTime>()->ms % kMsInDay != 0) return std::nullopt;
  const std::optional<Date> day = columnar::date_of(*instant->as<DateTime>());
  return day ? std::optional(Value(*day)) : std::nullopt;
}

std::optional<Value> scalar(const Value& value, ScalarKind kind) {
  const auto* text = value.as<std::string>();
  switch (kind) {
    case ScalarKind::string: return keep<std::string>(value);
    case ScalarKind::boolean: return keep<bool>(value);
    case ScalarKind::json: return columnar::stored_as(value, {.kind = kind, .enum_values = {}});
    case ScalarKind::blob: return text != nullptr ? blob_from_text(*text) : keep<Blob>(value);
    case ScalarKind::date: return date_parameter(value);
    case ScalarKind::date_time: return instant_parameter(value);
    case ScalarKind::i64:
      if (text != nullptr) return from_decimal<std::int64_t>(*text);
      break;
    case ScalarKind::u64:
      if (text != nullptr) return from_decimal<std::uint64_t>(*text);
      break;
    case ScalarKind::f32:
    case ScalarKind::f64: return float_parameter(value, kind);
    case ScalarKind::i32:
    case ScalarKind::u32: break;
  }
  return columnar::number_as(value, kind);
}

std::optional<Value> list(const Value& value, ScalarKind kind) {
  const auto* elements = value.as<Value::List>();
  if (elements == nullptr) return std::nullopt;
  Value::List out;
  out.reserve(elements->size());
  for (const Value& element : *elements) {
    auto converted = scalar(element, kind);
    if (!converted) return std::nullopt;
    out.push_back(*std::move(converted));
  }
  return Value(std::move(out));
}

std::optional<Value> vector(const Value& value, std::uint32_t size) {
  if (const auto* ready = value.as<Value::Vector>()) {
    return ready->size() == size ? std::optional(value) : std::nullopt;
  }
  const auto* elements = value.as<Value::List>();
  if (elements == nullptr || elements->size() != size) return std::nullopt;
  Value::Vector out;
  out.reserve(size);
  for (const Value& element : *elements) {
    const auto converted = float_parameter(element, ScalarKind::f32);
    if (!converted) return std::nullopt;
    out.push_back(*converted->as<float>());
  }
  return Value(std::move(out));
}

std::optional<Value> converted(const Value& value, const PropertyType& type) {
  if (value.is_null()) return type.nullable ? std::optional(value) : std::nullopt;
  switch (type.shape) {
    case Shape::list: return list(value, type.kind);
    case Shape::vector: return vector(value, type.vector_size);
    case Shape::scalar:
    case Shape::enumeration: break;
  }
  return scalar(value, type.kind);
}

/// Why a string is no value of a Date or DateTime parameter; empty for anything else.
std::string time_text_problem(const Value& value, ScalarKind kind) {
  const auto* const text = value.as<std::string>();
  const auto problem = [](const auto& parsed) {
    return parsed ? std::string() : parsed.error().message();
  };
  if (text == nullptr) return {};
  if (kind == ScalarKind::date) return problem(columnar::parse_date(*text));
  return kind == ScalarKind::date_time ? problem(algebra::parse_stored_instant(*text)) : "";
}

/// Before any value is missed: one that is given under a misspelt name is not missing.
Status check_names(const std::vector<ir::Parameter>& declared, const Parameters& given) {
  std::unordered_set<std::string_view> names;
  for (const ir::Parameter& parameter : declared) names.insert(parameter.name);
  for (const auto& [name, value] : given) {
    if (names.contains(name)) continue;
    const Error error =
        Error(ErrorCode::bad_request, fmt::format("the query has no parameter ${}", name))
            .with("parameter", name);
    return base::suggesting(error, name, declared, [](const ir::Parameter& parameter) {
      return std::string_view(parameter.name);
    });
  }
  return Unit{};
}

}  // namespace

Result<std::vector<Value>> bind(const std::vector<ir::Parameter>& declared,
                                const Parameters& given) {
  BRAID_TRY(check_names(declared, given));
  std::vector<Value> out;
  out.reserve(declared.size());
  for (const auto& [name, type] : declared) {
    const std::string expected = columnar::to_string(type);
    const auto found = given.find(name);
    if (found == given.end() && !type.nullable) {
      return Error(ErrorCode::bad_request,
                   fmt::format("the parameter ${} ({}) has no value", name, expected))
          .with("parameter", name)
          .with("expected", expected);
    }
    const Value value = found == given.end() ? Value() : found->second;
    auto fitting = converted(value, type);
    if (!fitting) {
      const Error error =
          Error(ErrorCode::bad_request,
                fmt::format("the value of the parameter ${} is no {}", name, expected))
              .with("parameter", name)
              .with("expected", expected)
              .with("actual", columnar::describe(value));
      if (type.kind == ScalarKind::blob) return error.with("remedy", std::string(kBlobRemedy));
      const std::string problem = time_text_problem(value, type.kind);
      if (!problem.empty()) return error.with("remedy", problem);
      if (type.kind != ScalarKind::date) return error;
      return error.with("remedy", "write a date as a string: \"YYYY-MM-DD\"");
    }
    out.push_back(*std::move(fitting));
  }
  return out;
}

}  // namespace braid::gq
