// SPDX-License-Identifier: Apache-2.0
// Checks the fields and the actions of a request against the declaration of its route.
// Layer: api. Threads: pure; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/value.h"
#include "engine/api/route.h"

namespace braid::api {

inline bool has_json_body(const Route& route) {
  return route.body == Route::Body::kJson || route.body == Route::Body::kLargeJson;
}
/// As in JSON Schema; empty for kAny.
std::string_view type_name(Field::Type type);
/// Null if there is none.
const Field* find_field(const std::vector<Field>& fields, std::string_view name);

/// `bad_request` {field} for an unknown or missing field, or one of the wrong type.
Status check_fields(const Route& route, const Value::Object& fields);
Error field_error(const std::string& name, std::string_view problem);
Error unknown_field(const std::vector<Field>& declared, const std::string& prefix,
                    const std::string& name);
/// `denied` unless the route declares the action and the commit owner.
Status check_declared(const Route& route, const ActionRequest& request);

std::vector<std::string_view> placeholders_of(const Route& route);
/// Makes each placeholder of the path a required field.
void declare_placeholders(Route& route);

}  // namespace braid::api
