// SPDX-License-Identifier: Apache-2.0
// APOC's functions take a float for an integer, since JavaScript sends every number as a float.
// Layer: datum. Threads: pure functions.
#pragma once

#include <cmath>

#include "query/datum/functions/registry.h"

namespace braid::functions {

/// `compute`, with the floats among the first `count` arguments rounded towards zero.
inline RowFunction with_integers(RowFunction compute, std::size_t count = Call::kArgumentsMax) {
  return [inner = std::move(compute), count](Call call) -> Result<Datum> {
    std::array<Datum, Call::kArgumentsMax> integers;
    for (std::size_t i = 0; i < call.size && i < count; ++i) {
      if (!call[i].is(Type::real)) continue;
      if (!(std::abs(call[i].as_real()) < 0x1p63))
        return wrong_type(call.label, "a number in the range of an Integer", call[i]);
      integers[i] = Datum::integer(static_cast<std::int64_t>(call[i].as_real()));
      call.arguments[i] = &integers[i];
    }
    return inner(call);
  };
}

}  // namespace braid::functions
