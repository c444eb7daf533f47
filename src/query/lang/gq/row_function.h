// SPDX-License-Identifier: Apache-2.0
// Builds a datum::Function from a computation on one row. Internal to the layer.
// Layer: gq. Threads: pure functions.
#pragma once

#include <functional>
#include <span>
#include <string_view>

#include "query/lang/gq/scalar_functions.h"

namespace braid::gq {

/// Reading this much text counts as one Budget::step().
inline constexpr std::uint64_t kBytesPerStep = 256;

using Arguments = std::span<const datum::ColumnPointer>;
/// Gets three datums: the arguments, none of which is null, followed by nulls.
using RowFunction = std::function<Result<datum::Datum>(const datum::Datum* arguments)>;

/// Calls `compute` for each row without a null argument, and charges the work to the budget.
Result<datum::Column> apply_to_rows(const RowFunction& compute, Arguments arguments,
                                    std::size_t rows, datum::Budget& budget);

FunctionPointer column_function(std::string_view name, bool can_fail,
                                decltype(datum::Function::apply) apply);
FunctionPointer row_function(std::string_view name, bool can_fail, RowFunction compute);

Error out_of_range(columnar::ScalarKind kind);

}  // namespace braid::gq
