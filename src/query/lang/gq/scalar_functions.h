// SPDX-License-Identifier: Apache-2.0
// The scalar functions whose rules are specific to .gq. Their arguments have been type-checked.
// Unless noted, a null argument gives null.
// Errors: type_error with the detail `reason` (`range`, `zero` or `text`).
// Layer: gq. Threads: pure functions.
#pragma once

#include <memory>
#include <string>

#include "query/datum/function.h"
#include "query/lang/gq/ir/expression.h"

namespace braid::gq {

using FunctionPointer = std::shared_ptr<const datum::Function>;

/// The function that computes an expression from its operands. Requires: the algebra has no
/// expression kind for the operator.
FunctionPointer function_of(const ir::Expression& expression);
/// The same for the arithmetic operators, from `add` to `to_f32`, and for abs and rounding.
FunctionPointer number_function_of(const ir::Expression& expression);

/// Converts a number for use as a value of another type; nullptr if no conversion is needed.
FunctionPointer number_conversion(const ir::ExpressionType& from, const ir::ExpressionType& to);

/// The value of `offset` or `limit`: `if_null` for null, and `bad_request` for a negative number.
FunctionPointer row_count_function(std::string clause, std::int64_t if_null, SourceSpan span);

/// The nodes, or the edges, of a path as a list.
FunctionPointer path_elements_function(datum::Type type);
FunctionPointer length_function();

}  // namespace braid::gq
