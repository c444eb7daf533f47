// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/date_arithmetic.h"

#include <array>
#include <utility>

#include <fmt/format.h>

#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"

namespace braid::gq {
namespace {

using ir::Operator;

constexpr IntervalUnit kDays{"days", Operator::add_days, 1};
constexpr std::array<IntervalUnit, 8> kIntervalUnits{{
    {"years", Operator::add_months, 12},
    {"months", Operator::add_months, 1},
    {"weeks", Operator::add_days, 7},
    kDays,
    {"hours", Operator::add_ms, 3'600'000},
    {"minutes", Operator::add_ms, 60'000},
    {"seconds", Operator::add_ms, 1'000},
    {"milliseconds", Operator::add_ms, 1},
}};

}  // namespace

const IntervalUnit* interval_unit_of(const syntax::Expression& written) {
  if (written.kind != syntax::Expression::Kind::call || written.distinct) return nullptr;
  for (const IntervalUnit& unit : kIntervalUnits) {
    if (unit.name == written.name.text) return &unit;
  }
  return nullptr;
}

Result<ir::Expression> add_interval(ir::Expression time, ir::Expression count,
                                    const IntervalUnit& unit, bool subtracts) {
  const std::int64_t factor = subtracts ? -unit.factor : unit.factor;
  const auto* const written = count.literal.as<std::int64_t>();
  std::int64_t product = 0;
  if (written != nullptr && !__builtin_mul_overflow(*written, factor, &product)) {
    count = ir::literal(product);
  } else if (factor != 1 && ir::is_integer(count.type)) {
    BRAID_ASSIGN(count, ir::make(Operator::multiply, {std::move(count), ir::literal(factor)}));
  }
  std::vector<ir::Expression> operands;
  operands.push_back(std::move(time));
  operands.push_back(std::move(count));
  return ir::make(unit.op, std::move(operands));
}

Result<ir::Expression> time_arithmetic(std::vector<ir::Expression> operands, bool subtracts) {
  ir::Expression& left = operands[0];
  ir::Expression& right = operands[1];
  if (subtracts && ir::is_time(right.type))
    return ir::make(Operator::difference, std::move(operands));
  if (!ir::is_time(left.type)) std::swap(left, right);
  const bool is_null = right.type.kind == ir::ExpressionType::Kind::null;
  if (is_null ||
      (ir::is_kind(left.type, columnar::ScalarKind::date) && ir::is_integer(right.type))) {
    return add_interval(std::move(left), std::move(right), kDays, subtracts);
  }
  return ir::fault("kind",
                   fmt::format("{} cannot be {} a {}", ir::describe(right),
                               subtracts ? "subtracted from" : "added to", ir::describe(left)))
      .with("remedy", "use an interval, such as days(7) or hours(12)");
}

}  // namespace braid::gq
