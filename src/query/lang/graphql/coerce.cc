// SPDX-License-Identifier: Apache-2.0
#include "query/lang/graphql/coerce.h"

#include <cmath>

#include <fmt/format.h>

#include "base/value/base64.h"
#include "base/value/instant.h"
#include "base/value/value_text.h"
#include "query/lang/graphql/lexer.h"

namespace braid::graphql {
namespace {

// These return null for a value that does not fit.

Value scalar_from_text(const std::string& text, std::string_view type) {
  if (type == "String" || type == "ID") return text;
  if (type == "BigInt") return parse_integer(text);
  if (type == "Date") {
    if (const auto date = columnar::parse_date(text)) return *date;
  } else if (type == "DateTime") {
    if (const auto time = columnar::parse_date_time(text)) return *time;
  } else if (type == "Bytes") {
    if (auto bytes = columnar::parse_base64(text)) return Blob{*std::move(bytes)};
  }
  return {};
}

template <class Integer>
Value scalar_from_integer(Integer number, std::string_view type) {
  if (type == "Float") return static_cast<double>(number);
  if (type == "ID") return std::to_string(number);
  if (type == "Int" && std::in_range<std::int32_t>(number))
    return static_cast<std::int64_t>(number);
  return type == "BigInt" ? Value(number) : Value();
}

Value coerce_scalar(const Value& value, std::string_view type, bool is_external) {
  if (value.tag() != Value::Tag::kNone) {
    const auto instant = columnar::instant_of(value);
    return instant && type == "DateTime" ? Value(*instant) : Value();
  }
  if (const auto* text = value.as<std::string>()) return scalar_from_text(*text, type);
  if (const auto* number = value.as<std::int64_t>()) return scalar_from_integer(*number, type);
  if (const auto* number = value.as<std::uint64_t>()) return scalar_from_integer(*number, type);
  if (const auto* number = value.as<std::int32_t>()) return scalar_from_integer(*number, type);
  if (const auto* number = value.as<std::uint32_t>()) return scalar_from_integer(*number, type);
  if (const auto* real = value.as<float>())
    return coerce_scalar(static_cast<double>(*real), type, is_external);
  if (const auto* real = value.as<double>()) {
    if (type == "Float" && std::isfinite(*real)) return value;
    // JSON does not distinguish 1.0 from 1.
    const bool is_whole = is_external && std::abs(*real) < 0x1p53 && std::trunc(*real) == *real;
    return is_whole ? scalar_from_integer(static_cast<std::int64_t>(*real), type) : Value();
  }
  const bool fits =
      (type == "Boolean" && value.is<bool>()) || (type == "Date" && value.is<Date>()) ||
      (type == "DateTime" && value.is<DateTime>()) || (type == "Bytes" && value.is<Blob>());
  return fits ? value : Value();
}

Value coerce_leaf(const Literal& given, const Type& type) {
  const bool is_external = given.kind == Literal::Kind::kExternal;
  if (type.kind == Type::Kind::kScalar && given.kind != Literal::Kind::kEnum)
    return coerce_scalar(given.value, type.name, is_external);
  const auto* const name = given.value.as<std::string>();
  if (type.kind != Type::Kind::kEnum || name == nullptr || given.kind == Literal::Kind::kScalar)
    return {};
  const Field* const member = find(type.fields, *name);
  return member == nullptr ? Value() : Value(member->stored);
}

Error wrong_value(const Literal& given, std::string_view reference, const Type& type) {
  Error error = invalid(given.span, fmt::format("expected a value of type {}{}{}", reference,
                                                given.name.empty() ? "" : " for ", given.name));
  if (!type.description.empty()) return error.with("expected", type.description);
  const auto* const text = given.value.as<std::string>();
  return text != nullptr && type.kind == Type::Kind::kEnum ? suggesting(error, *text, type.fields)
                                                           : error;
}

}  // namespace

Result<Literal> external_literal(const Value& value, const SourceSpan& span, std::size_t depth) {
  using enum Literal::Kind;
  if (depth > kNestingMax) return over_limit("nesting", kNestingMax).at(span);
  if (const auto* vector = value.as<Value::Vector>())
    return external_literal(Value::List(vector->begin(), vector->end()), span, depth);
  const auto* const object = value.as<Value::Object>();
  const auto* const parts = object != nullptr ? &object->values : value.as<Value::List>();
  if (parts == nullptr)
    return Literal{.kind = value.is_null() ? kNull : kExternal, .value = value, .span = span};
  if (object != nullptr && object->names.size() != parts->size())
    return invalid(span, "an object needs one value for each name");
  Literal out{.kind = object != nullptr ? kObject : kList, .span = span};
  for (std::size_t i = 0; i < parts->size(); ++i) {
    BRAID_ASSIGN(out.items.emplace_back(), external_literal((*parts)[i], span, depth + 1));
    if (object != nullptr) out.items.back().name = object->names[i];
  }
  return out;
}

Result<Value> Coercer::json(const Literal& given) {
  if (given.kind != Literal::Kind::kList && given.kind != Literal::Kind::kObject)
    return given.value;
  Value::Object out;
  for (const Literal& item : given.items) {
    if (given.kind == Literal::Kind::kObject && item.kind == Literal::Kind::kVariable) {
      BRAID_ASSIGN(const Literal* const bound, resolve_(item, ""));
      if (bound == nullptr) continue;
    }
    out.names.push_back(item.name);
    BRAID_ASSIGN(out.values.emplace_back(), value(item, ""));
  }
  if (given.kind == Literal::Kind::kList) return Value(std::move(out.values));
  return Value(std::move(out));
}

Result<Value> Coercer::value(const Literal& given, std::string_view type) {
  using enum Literal::Kind;
  const auto* const text = given.value.as<std::string>();
  count_ += 1 + ((given.name.size() + (text != nullptr ? text->size() : 0)) / 32);
  if (count_ > kInputValuesMax) return over_limit("input_values", kInputValuesMax);
  if (given.kind == kVariable) {
    BRAID_ASSIGN(const Literal* const bound, resolve_(given, type));
    return bound == nullptr ? Result<Value>(Value()) : value(*bound, type);
  }
  if (type.empty()) return json(given);
  const Type& named = types_.at(type);
  if (given.kind == kNull) {
    if (is_required(type)) return wrong_value(given, type, named);
    return Value();
  }
  if (is_list(type)) {
    Value::List items(given.kind == kList ? given.items.size() : 1);
    for (std::size_t i = 0; i < items.size(); ++i) {
      BRAID_ASSIGN(items[i], value(given.kind == kList ? given.items[i] : given, element_of(type)));
    }
    return Value(std::move(items));
  }
  if (named.name == "JSON") return json(given);
  if (named.kind == Type::Kind::kInput && given.kind == kObject) {
    BRAID_ASSIGN(Value::Object object, members(given, named.fields, named.name));
    return Value(std::move(object));
  }
  Value leaf = coerce_leaf(given, named);
  if (leaf.is_null()) return wrong_value(given, type, named);
  return leaf;
}

Result<Value::Object> Coercer::members(const Literal& given, const Fields& declared,
                                       std::string_view owner) {
  Value::Object out;
  std::set<const Field*> present;
  for (const Literal& item : given.items) {
    const Field* const field = find(declared, item.name);
    if (field == nullptr)
      return suggesting(
          invalid(item.span, fmt::format("{} does not accept `{}`", owner, item.name)), item.name,
          declared);
    present.insert(field);
    if (item.kind == Literal::Kind::kVariable) {
      BRAID_ASSIGN(const Literal* const bound, resolve_(item, field->type));
      if (bound == nullptr) continue;
    }
    out.names.push_back(item.name);
    BRAID_ASSIGN(out.values.emplace_back(), value(item, field->type));
  }
  for (const Field& field : declared) {
    if (is_required(field.type) && !present.contains(&field))
      return invalid(given.span,
                     fmt::format("{} requires `{}` of type {}", owner, field.name, field.type));
  }
  return out;
}

}  // namespace braid::graphql
