// SPDX-License-Identifier: Apache-2.0
// Type-checks `+` and `-` on dates and times. Internal to the layer.
// Layer: gq. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "query/lang/gq/ir/expression.h"
#include "query/lang/gq/syntax.h"

namespace braid::gq {

struct IntervalUnit {
  std::string_view name;
  ir::Operator op;
  std::int64_t factor;
};
/// Of a call such as `days(7)`; nullptr for any other expression.
const IntervalUnit* interval_unit_of(const syntax::Expression& written);

/// `time` plus or minus `count` units. Errors: as ir::make().
Result<ir::Expression> add_interval(ir::Expression time, ir::Expression count,
                                    const IntervalUnit& unit, bool subtracts);
/// `+` or `-` of two values, at least one of which is a Date or DateTime. Errors: as ir::make().
Result<ir::Expression> time_arithmetic(std::vector<ir::Expression> operands, bool subtracts);

}  // namespace braid::gq
