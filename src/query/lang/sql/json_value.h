// SPDX-License-Identifier: Apache-2.0
// Reads a value of the SQL type JSON, which DuckDB holds as text.
// Layer: sql. Threads: pure functions.
#pragma once

#include <string>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::sql {

/// Errors: `type_error`.
Result<Value> json_value(const std::string& text);

}  // namespace braid::sql
