// SPDX-License-Identifier: Apache-2.0
// Parameters: from what a client sent to the types that a query declares.
// Layer: gq.
// Threads: pure; any thread.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"
#include "query/lang/gq/ir/query.h"

namespace braid::gq {

/// Names without `$`. The same type as braid::Parameters.
using Parameters = std::map<std::string, Value, std::less<>>;

/// One value for each declared parameter, in their order and of their types, and nothing else.
///
/// Integers of any width fit where they are in range, also written as a number without a fraction;
/// I64 and U64 take decimal strings too; floats take any number; Date and DateTime take their
/// texts; a Vector takes a list of its length. An absent nullable parameter is null.
/// Errors: bad_request with the detail `parameter`, and `expected` and `actual` for a wrong type.
Result<std::vector<Value>> bind(const std::vector<ir::Parameter>& declared,
                                const Parameters& given);

}  // namespace braid::gq
