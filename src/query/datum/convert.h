// SPDX-License-Identifier: Apache-2.0
// Conversions between datums and the values that are stored or passed through the public API.
// Layer: datum. Threads: pure functions.
#pragma once

#include <functional>
#include <string_view>

#include "braid/value.h"
#include "query/datum/datum.h"

namespace braid::datum {

/// How an F32 becomes a real.
enum class F32As : std::uint8_t {
  decimal,  ///< the number that it prints as: 4.1
  exact,    ///< 4.099999904632568
};
double widen(float value, F32As how);

/// A Vector becomes a list, and an Object a map. `bad_request` for text that is not UTF-8 or does
/// not fit its tag; `resource_limit` beyond kDatumDepthMax.
Result<Datum> from_value(const Value& value, F32As how = F32As::decimal);

/// Converts a node or an edge.
using ElementReader = std::function<Result<Value>(const Datum& element)>;
/// Integers become I64 and reals F64. Temporal values and paths are tagged (Value::Tag).
Result<Value> to_value(const Datum& value, const ElementReader& read_element);

/// A component of a temporal value, such as `year`. `type_error` if it has none of that name.
Result<Datum> temporal_field(const Datum& value, std::string_view name);

}  // namespace braid::datum
