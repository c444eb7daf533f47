// SPDX-License-Identifier: Apache-2.0
#include "txn/migration/converted_value.h"

#include <cstdlib>
#include <string>
#include <utility>

#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "base/value/document_text.h"
#include "base/value/number.h"
#include "base/value/value_codec.h"

namespace braid::merge {
namespace {

using columnar::ScalarKind;

std::optional<ConvertedValue> convert_number(const Value& value, ScalarKind kind) {
  std::optional<Value> number = columnar::number_as(value, kind);
  if (!number) return std::nullopt;
  bool is_exact = value.is<double>() != columnar::is_integer(kind);
  if (is_exact && kind == ScalarKind::f32) {  // Cypher reads an F32 as the number that it prints as
    const std::string text = columnar::float_text(*number->as<float>());
    const auto read = base::leading_number<double>(text);
    is_exact = columnar::same_value(read, value);
  }
  return ConvertedValue{*std::move(number), is_exact};
}

std::optional<ConvertedValue> convert_instant(const Value& value) {
  const bool is_local = value.tag() == Value::Tag::kLocalDateTime;
  if (!is_local && value.tag() != Value::Tag::kZonedDateTime) return std::nullopt;
  const auto time =
      temporal::parse_moment(is_local ? temporal::Kind::local_date_time : temporal::Kind::date_time,
                             *value.as<std::string>(), temporal::StatedOffset::trust);
  if (!time || std::abs(time->epoch_seconds()) >= INT64_MAX / 1'000) return std::nullopt;
  const std::int64_t ms = time->nanos % temporal::kSecondNs / 1'000'000;
  return ConvertedValue{DateTime{time->epoch_seconds() * 1'000 + ms}, false};
}

std::optional<ConvertedValue> convert_scalar(const Value& value, ScalarKind kind) {
  if (columnar::is_numeric(kind)) return convert_number(value, kind);
  if (kind == ScalarKind::json && columnar::find_non_json(value) != nullptr) return std::nullopt;
  if (value.tag() == Value::Tag::kNone) return ConvertedValue{value};
  if (kind == ScalarKind::date_time) return convert_instant(value);
  return ConvertedValue{Value::tagged(Value::Tag::kNone, value), false};
}

}  // namespace

std::optional<ConvertedValue> convert_value(const Value& value,
                                            const columnar::PropertyType& type) {
  std::optional<ConvertedValue> out;
  if (type.shape != columnar::Shape::list && type.shape != columnar::Shape::vector) {
    out = convert_scalar(value, type.kind);
  } else if (const auto* const list = value.as<Value::List>()) {
    Value::List elements;
    bool is_exact = true;
    for (const Value& element : *list) {
      std::optional<ConvertedValue> one = convert_scalar(element, type.kind);
      if (!one) return std::nullopt;
      // Cypher reads the element of a Vector by a cast. Its printed number loses no digit either.
      const auto* const single = one->value.as<float>();
      const bool is_cast = type.shape == columnar::Shape::vector && single != nullptr &&
                           columnar::same_value(double{*single}, element);
      is_exact = is_exact && (one->is_exact || is_cast);
      elements.push_back(std::move(one->value));
    }
    if (auto stored = columnar::stored_as(std::move(elements), type))
      out = {*std::move(stored), is_exact};
  }
  if (out && !columnar::check_value(type, out->value)) return std::nullopt;
  return out;
}

}  // namespace braid::merge
