// SPDX-License-Identifier: Apache-2.0
// Validates the fields of a request against the declaration of its route.
// Layer: pipeline. Threads: pure; any thread.
#pragma once

#include <string_view>
#include <vector>

#include "server/pipeline/router.h"

namespace braid::server {

inline bool has_json_body(const Route& route) {
  return route.body == Route::Body::kJson || route.body == Route::Body::kLargeJson;
}
/// As in JSON Schema; empty for kAny.
std::string_view type_name(Field::Type type);
/// Null if there is none.
const Field* find_field(const std::vector<Field>& fields, std::string_view name);

/// Joins the path, the query string and the JSON body, which may be empty.
Result<Value::Object> parse_fields(const Match& match, std::string_view body);
/// `bad_request` {field} for an unknown or missing field, or one of the wrong type.
Status check_fields(const Route& route, const Value::Object& fields);

}  // namespace braid::server
