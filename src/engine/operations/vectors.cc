// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/vectors.h"

#include <algorithm>
#include <cmath>
#include <type_traits>
#include <utility>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "engine/operations/arguments.h"

namespace braid::ops {
namespace {

/// Lists of integers, such as ids, stay readable for longer.
constexpr std::size_t kVectorFloatsMin = 32;
constexpr std::size_t kVectorIntegersMin = 256;

bool has_fraction(double number) { return !std::isfinite(number) || std::trunc(number) != number; }

const Value::List* parts_of_value(const Value& value) {
  const auto* const object = value.as<Value::Object>();
  return object != nullptr ? &object->values : value.as<Value::List>();
}

bool contains_vector(const Value& value) {
  const Value::List* const parts = parts_of_value(value);
  return vector_size(value) != 0 ||
         (parts != nullptr && std::ranges::any_of(*parts, contains_vector));
}

}  // namespace

std::string check_true_or_false(std::string_view value) {
  return value == "true" || value == "false" ? "" : "must be true or false";
}

Vectors shown_vectors(const Arguments& arguments) {
  const bool can_ask = arguments.operation().find(kVectors.name) != nullptr;
  return can_ask && arguments.text(kVectors) != "true" ? Vectors::kSize : Vectors::kWhole;
}

bool omits_vectors(const Arguments& arguments) {
  return arguments.has(kVectors) && arguments.text(kVectors) == "false";
}

std::size_t vector_size(const Value& value) {
  const auto* const floats = value.as<Value::Vector>();
  const auto* const list = value.as<Value::List>();
  if (floats == nullptr && list == nullptr) return 0;
  const std::size_t size = floats != nullptr ? floats->size() : list->size();
  if (size < kVectorFloatsMin) return 0;
  bool has_fractions = floats != nullptr && std::ranges::any_of(*floats, has_fraction);
  const auto is_number = [&has_fractions]<class T>(const T& held) {
    if constexpr (std::is_floating_point_v<T>) has_fractions = has_fractions || has_fraction(held);
    return std::is_arithmetic_v<T> && !std::is_same_v<T, bool>;
  };
  for (std::size_t i = 0; list != nullptr && i < size; ++i) {
    if (!std::visit(is_number, (*list)[i].variant())) return 0;
  }
  return has_fractions || size >= kVectorIntegersMin ? size : 0;
}

void append_shown_json(std::string& out, const Value& value, Vectors shown) {
  if (shown == Vectors::kWhole || !contains_vector(value)) return columnar::append_json(out, value);
  if (vector_size(value) == 0) return append_parts(out, value, shown, append_shown_json);
  out += fmt::format("<vector of {} numbers>", vector_size(value));
}

void append_parts(std::string& out, const Value& value, Vectors shown, AppendValue* append) {
  const auto* const object = value.as<Value::Object>();
  const Value::List& parts = *parts_of_value(value);
  out += object != nullptr ? '{' : '[';
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (i > 0) out += ',';
    if (object != nullptr) {
      columnar::append_json_string(out, object->names[i]);
      out += ':';
    }
    append(out, parts[i], shown);
  }
  out += object != nullptr ? '}' : ']';
}

Value with_vector_sizes(const Value& value) {
  if (!contains_vector(value)) return value;
  std::string text;
  append_readable(text, value, Vectors::kSize);
  return text;
}

void VectorOmitter::note(const std::string& name) {
  constexpr std::size_t kNamesMax = 16;
  if (names_.size() < kNamesMax) names_.insert(name);
}

void VectorOmitter::omit(const std::string& name, Value& value) {
  if (!contains_vector(value)) return;
  if (vector_size(value) != 0) {
    note(name);
    value = Value();
  } else if (const auto* const object = value.as<Value::Object>()) {
    Value::Object members = *object;
    omit(members);
    value = Value::tagged(value.tag(), std::move(members));
  } else {
    Value::List elements = *value.as<Value::List>();
    for (Value& element : elements) omit(name, element);
    value = std::move(elements);
  }
}

void VectorOmitter::omit(Value::Object& object) {
  Value::Object kept;
  for (std::size_t i = 0; i < object.names.size(); ++i) {
    const bool is_vector = vector_size(object.values[i]) != 0;
    omit(object.names[i], object.values[i]);
    if (!is_vector) columnar::append_field(kept, object.names[i], std::move(object.values[i]));
  }
  object = std::move(kept);
}

void VectorOmitter::omit(const std::vector<std::string>& columns, std::vector<Value>& row) {
  for (std::size_t i = 0; i < row.size(); ++i) omit(columns[i], row[i]);
}

void VectorOmitter::omit(QueryResult& result) {
  for (std::vector<Value>& row : result.rows) omit(result.columns, row);
}

void VectorOmitter::report(Value::Object& result) const {
  if (!names_.empty()) columnar::append_field(result, kOmittedVectors, names());
}

void omit_vectors(Value::Object& result) {
  VectorOmitter omitter;
  omitter.omit(result);
  omitter.report(result);
}

}  // namespace braid::ops
