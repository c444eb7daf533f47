// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/property_values.h"

#include <cmath>

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "base/value/number.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "query/datum/convert.h"
#include "query/plan/stored_time.h"

namespace braid::runtime {
namespace {

Error invalid_property(std::string_view name, std::string message) {
  return datum::fault("TypeError", "InvalidPropertyType", std::move(message))
      .with("field", std::string(name));
}

Datum in_utc(const Datum& value) {
  if (value.is(Type::list)) {
    Datum::List elements;
    for (const Datum& element : value.elements()) elements.push_back(in_utc(element));
    return Datum::list(std::move(elements));
  }
  return algebra::as_stored_instant(value);
}

std::string_view remedy_for(const Datum& value, columnar::ScalarKind kind) {
  if (kind == columnar::ScalarKind::date) return "; convert it with date()";
  if (kind != columnar::ScalarKind::date_time || value.is(Type::date_time)) return "";
  return "; convert it with datetime()";
}

Error with_value(const Error& error, const Value& value) {
  std::string text;
  columnar::append_json(text, value);
  return error.with("value", base::excerpt(text));
}

}  // namespace

bool is_stored_as_is(const Datum& value, const columnar::PropertyType& declared) {
  if (declared.shape != columnar::Shape::scalar) return false;
  switch (declared.kind) {
    case columnar::ScalarKind::i64: return value.is(Type::integer);
    case columnar::ScalarKind::f64: return value.is(Type::real) && std::isfinite(value.as_real());
    case columnar::ScalarKind::string:
      return value.is(Type::string) && value.text().size() <= columnar::kValueBytesMax;
    default: return false;
  }
}

Result<Value> to_stored(const Datum& value, const schema::RecordType& type, std::string_view name) {
  const schema::Property* const property = type.property(name);
  if (property == nullptr) {
    return invalid_property(
        name, fmt::format("{} has no property {}; add it to the schema first", type.name, name));
  }
  if (value.is_null()) return Value();
  const columnar::PropertyType& declared = property->type;
  if (is_stored_as_is(value, declared)) return datum::to_value(value, {});
  const auto refusal = [&] {
    const std::string expected = columnar::to_string(declared);
    return invalid_property(
               name, fmt::format("{}.{} has the type {} and cannot hold this {}{}", type.name, name,
                                 expected, name_of(value.type()), remedy_for(value, declared.kind)))
        .with("expected", expected);
  };
  const bool is_instant = declared.kind == columnar::ScalarKind::date_time;
  BRAID_ASSIGN(const Value given,
               datum::to_value(is_instant ? in_utc(value) : value,
                               [&](const Datum&) -> Result<Value> { return refusal(); }));
  std::optional<Value> stored = columnar::stored_as(given, declared);
  if (!stored) return with_value(refusal(), given);
  if (const Status fits = columnar::check_value(declared, *stored); !fits) {
    return fits.error().code() == ErrorCode::type_error ? with_value(refusal(), given)
                                                        : fits.error();
  }
  return *std::move(stored);
}

Status check_schemaless_value(const Datum& value, std::string_view name) {
  if (value.is(Type::list) && !value.as_floats()) {
    for (const Datum& element : value.elements()) BRAID_TRY(check_schemaless_value(element, name));
  } else if (value.is(Type::map)) {
    for (const auto& entry : value.entries()) BRAID_TRY(check_schemaless_value(entry.second, name));
  }
  if (!value.is_element() && !value.is(Type::path)) return Unit{};
  return invalid_property(
      name, fmt::format("the property {} cannot hold a {}; store properties() or elementId() of a "
                        "node or relationship instead",
                        name, name_of(value.type())));
}

}  // namespace braid::runtime
