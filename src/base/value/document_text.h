// SPDX-License-Identifier: Apache-2.0
// Documents as JSON text.
//
// *Extended JSON* writes a value that JSON lacks as an object with one reserved key, such as
// {"$date": "2024-03-05"} (docs/user/data/schemaless.md). An ordinary object of that form is
// wrapped in
// {"$object": ...}.
// Layer: value.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "base/value/value_text.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid::columnar {

// The syntax of arrays and objects, for every form of JSON. `append(out, value)` writes one value.

template <class Elements, class Append>
void append_json_array(std::string& out, const Elements& elements, const Append& append) {
  out += '[';
  for (std::size_t i = 0; i < elements.size(); ++i) {
    if (i > 0) out += ',';
    append(out, elements[i]);
  }
  out += ']';
}

/// Requires: a name for each value.
template <class Append>
void append_json_object(std::string& out, std::span<const std::string> names,
                        std::span<const Value> values, const Append& append) {
  out += '{';
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i > 0) out += ',';
    append_json_string(out, names[i]);
    out += ':';
    append(out, values[i]);
  }
  out += '}';
}

/// The first value in the document that plain JSON cannot express, or nullptr.
const Value* find_non_json(const Value& document);

/// Unlike append_json(), these write a float with a fraction or an exponent, so that it is read
/// back as a float.
void append_plain_json(std::string& out, const Value& document);
void append_extended_json(std::string& out, const Value& document);

/// Replaces the objects with a reserved key by the values that they stand for. Errors:
/// `type_error`.
Result<Value> from_extended_json(const Value& document);

/// The stored form of a temporal value: a Date or DateTime if one holds it exactly, and otherwise
/// its canonical text with the tag. Errors: `type_error`. Requires: a tag from 1 to 6, or that of
/// a point, which is stored in the same way.
Result<Value> canonical_temporal(Value::Tag tag, std::string_view text);

}  // namespace braid::columnar
