// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/expression.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/value/value_codec.h"
#include "query/lang/gq/ir/query.h"

namespace braid::ir {

Status check_depth(std::size_t depth) {
  if (depth <= kDepthMax) return Unit{};
  return Error(
             ErrorCode::resource_limit,
             fmt::format("a query is at most {} deep: use fewer brackets, operators and blocks in "
                         "one another",
                         kDepthMax))
      .with("resource", "expression_depth")
      .with("limit", kDepthMax);
}

std::string_view spelling_of(Operator op) {
  switch (op) {
#define BRAID_IR_SPELLING(name, spelling) \
  case Operator::name: return spelling;
    BRAID_IR_LEAVES(BRAID_IR_SPELLING)
    BRAID_IR_OPERATORS(BRAID_IR_SPELLING)
#undef BRAID_IR_SPELLING
  }
  BRAID_ASSERT(false);
  return {};
}

std::string_view name_of(AggregateFunction function) {
  switch (function) {
    case AggregateFunction::count: return "count";
    case AggregateFunction::sum: return "sum";
    case AggregateFunction::average: return "avg";
    case AggregateFunction::minimum: return "min";
    case AggregateFunction::maximum: return "max";
    case AggregateFunction::collect: return "collect";
  }
  BRAID_ASSERT(false);
  return {};
}

std::optional<AggregateFunction> aggregate_named(std::string_view name) {
  using enum AggregateFunction;
  for (const auto function : {count, sum, average, minimum, maximum, collect}) {
    if (name_of(function) == name) return function;
  }
  return std::nullopt;
}

std::size_t depth_of(const Pattern& pattern) {
  std::size_t depth = 0;
  for (const Expression& filter : pattern.filters) depth = std::max(depth, filter.depth);
  for (const auto* inner : {&pattern.absent, &pattern.optional}) {
    for (const Pattern& each : *inner) depth = std::max(depth, 1 + depth_of(each));
  }
  return depth;
}

bool operator==(const Expression& a, const Expression& b) {
  const bool same_pattern =
      a.pattern == b.pattern ||
      (a.pattern != nullptr && b.pattern != nullptr && *a.pattern == *b.pattern);
  const bool same_aggregate =
      a.aggregate == b.aggregate ||
      (a.aggregate != nullptr && b.aggregate != nullptr && *a.aggregate == *b.aggregate);
  return a.op == b.op && same_aggregate && a.type == b.type && a.index == b.index &&
         a.property == b.property && columnar::same_value(a.literal, b.literal) && same_pattern &&
         a.operands == b.operands;
}

}  // namespace braid::ir
