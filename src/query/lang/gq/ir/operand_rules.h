// SPDX-License-Identifier: Apache-2.0
// The table of operators: how many operands, of which types, and what comes out. Internal to the
// layer: typing.h is the way in.
// Layer: ir.
// Threads: pure functions.
#pragma once

#include <string_view>
#include <vector>

#include "braid/result.h"
#include "query/lang/gq/ir/expression.h"

namespace braid::ir {

/// The type of `op` over these operands, and of a literal or parameter beside an F32, the rounded
/// form in its place. Errors: as make().
Result<ExpressionType> fit_operands(Operator op, std::vector<Expression>& operands);

/// How a text becomes a value of this kind; empty: it does not.
std::string_view text_remedy(columnar::ScalarKind kind);

/// The remedy for an integer that stands where a Date is expected.
inline constexpr std::string_view kIntegerDateRemedy =
    "an integer is not a date; write date(\"2026-05-14\")";

/// A literal text beside an enumeration must be one of its values; of a list each text.
Status check_enumeration(const ExpressionType& enumeration, const Expression& text);

}  // namespace braid::ir
