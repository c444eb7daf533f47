// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/row_function.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/util/assert.h"
#include "query/lang/gq/ir/type_predicates.h"

namespace braid::gq {

Result<datum::Column> apply_to_rows(const RowFunction& compute, Arguments arguments,
                                    std::size_t rows, datum::Budget& budget) {
  std::array<datum::Datum, 3> values;
  BRAID_ASSERT(arguments.size() <= values.size());
  const bool is_constant = std::all_of(arguments.begin(), arguments.end(),
                                       [](const auto& column) { return column->is_constant(); });
  if (is_constant) rows = 1;
  datum::Column out;
  out.reserve(rows);
  for (std::size_t row = 0; row < rows; ++row) {
    bool has_null = false;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      values[i] = (*arguments[i])[row];
      has_null = has_null || values[i].is_null();
    }
    if (has_null) {
      out.push_back({});
      continue;
    }
    BRAID_TRY(budget.step(values[0].total_bytes() / kBytesPerStep));
    BRAID_ASSIGN(datum::Datum value, compute(values.data()));
    BRAID_TRY(value.charge(budget));
    out.push_back(std::move(value));
  }
  if (is_constant) return datum::Column::constant(out[0]);
  return out;
}

FunctionPointer column_function(std::string_view name, bool can_fail,
                                decltype(datum::Function::apply) apply) {
  return std::make_shared<const datum::Function>(
      datum::Function{.name = std::string(name), .apply = std::move(apply), .can_fail = can_fail});
}

FunctionPointer row_function(std::string_view name, bool can_fail, RowFunction compute) {
  return column_function(name, can_fail,
                         [each = std::move(compute)](Arguments arguments, std::size_t rows,
                                                     datum::CallContext& context) {
                           return apply_to_rows(each, arguments, rows, context.budget);
                         });
}

Error out_of_range(columnar::ScalarKind kind) {
  const std::string type(columnar::name_of(kind));
  return ir::fault("range", "a result is beyond the range of " + type).with("expected", type);
}

}  // namespace braid::gq
