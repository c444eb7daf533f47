// SPDX-License-Identifier: Apache-2.0
// The declared results of operations as the JSON schemas of the OpenAPI document.
// Layer: api. Threads: pure functions.
#pragma once

#include <string_view>

#include "braid/value.h"

namespace braid::api {

/// Completes the 200 response of the route that is derived from this operation.
void describe_result(std::string_view operation, Value::Object& response);

/// Adds the schemas that those responses refer to.
void add_shared_schemas(Value::Object& schemas);

}  // namespace braid::api
