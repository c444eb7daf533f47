// SPDX-License-Identifier: Apache-2.0
// JSON that keeps the types of parameters and result values (docs/formats/typed-json.md).
// Layer: api. Threads: pure functions.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "engine/api/request.h"
#include "engine/statements/result_types.h"

namespace braid::api {

inline constexpr const char* kTypedValues = "typed_values";
shape::Field typed_values_field();
/// The same field for a route with Route::has_extended_json.
shape::Field extended_json_field();

/// Replaces everything in a document that is neither a list nor an object, except the numbers of
/// a packed list of floats.
Value map_scalars(const Value& document, const std::function<Value(const Value&)>& change);
/// The JSON that columnar::from_extended_json() reads.
std::string extended_json(const Value& document);

/// Whether the request has `typed_values` and came as text.
bool has_extended_fields(const Call& call);
/// Decodes the extended JSON in the parameters if the request has `typed_values`.
Result<Parameters> typed_parameters(const Call& call, Parameters parameters);

/// Appends `{"values":[...]}`.
void append_typed_row(std::string& out, const Value::List& row);
/// Appends `,"column_types":[...]`, unless there are no types.
void append_column_types(std::string& out, const engine::StaticTypes& types);
shape::Field column_types_field();
/// The JSON of `body`, which is not empty, with `row_count`, `columns`, `column_types` and typed
/// `rows`.
std::string with_typed_rows(const Value::Object& body, const engine::TypedResult& rows);
/// Reads the `columns`, `column_types`, `warnings` and typed `rows` of a response.
Result<engine::TypedResult> parse_typed_rows(std::string_view json);

}  // namespace braid::api
