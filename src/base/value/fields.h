// SPDX-License-Identifier: Apache-2.0
// Named values that describe themselves: the arguments, effects and results of domain operations.
// Unlike value_codec.h, the encoding needs no schema (docs/formats/records.md).
// Threads: pure functions.
#pragma once

#include <initializer_list>
#include <string_view>
#include <utility>

#include "base/util/coding.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid::columnar {

/// Lists and objects nest at most this deep.
inline constexpr int kFieldDepthMax = 8;

Value::Object make_fields(std::initializer_list<std::pair<std::string_view, Value>> fields);
void append_field(Value::Object& fields, std::string_view name, Value value);
/// The value of the first field with this name, or nullptr.
const Value* find_field(const Value::Object& fields, std::string_view name);
/// The field if it exists and holds a T, or nullptr.
template <class T>
const T* find_field_as(const Value::Object& fields, std::string_view name) {
  const Value* const value = find_field(fields, name);
  return value == nullptr ? nullptr : value->as<T>();
}

/// `bad_request` unless every object has one value for each name and nesting is within the limit.
Status check_fields(const Value::Object& fields);
/// Requires: check_fields() passes.
void put_fields(base::ByteWriter& writer, const Value::Object& fields);
/// Malformed input makes the reader fail. Input that is accepted encodes to the same bytes.
Value::Object read_fields(base::ByteReader& reader);

/// The encoding of a field's value, extended to any value of a result: it keeps Value::Tag, and
/// nests much deeper. Returns false, and writes nothing, if the value is too deep even for that.
bool put_cell(base::ByteWriter& writer, const Value& cell);
/// As read_fields().
Value read_cell(base::ByteReader& reader);

}  // namespace braid::columnar
