// SPDX-License-Identifier: Apache-2.0
// Rules for expressions in which numbers of different precision meet. They make a value compare
// through `coalesce`, `abs`, `-` or a list as it does on its own. Internal to the layer: make()
// applies them.
//
// A constant is an expression whose leaves are all literals and parameters. Applying a rule to its
// own result changes nothing, which the verifier relies on.
// Layer: gq.
// Threads: pure functions.
#pragma once

#include <optional>
#include <vector>

#include "braid/result.h"
#include "query/lang/gq/ir/expression.h"

namespace braid::ir {

/// `value` as it is compared with an F32: its constants are rounded to F32. A number beyond the
/// range of F32 is not rounded, so it equals no F32. Errors: resource_limit for too deep a tree.
Result<Expression> rounded_to_f32(Expression value);

/// Converts the literals among the operands of `coalesce` or a list to F32, if the other operands
/// are F32. Changes nothing if a literal would print differently or, in a list, change its value.
void narrow_literals(Operator op, std::vector<Expression>& operands);

/// Rewrites a comparison or membership test of which one operand mixes F32 or 64-bit integers into
/// an F64, so that each alternative is compared at its own type. Returns nothing if the test is
/// right as it stands. Requires: fit_operands() has accepted the operands.
/// Errors: resource_limit for too deep or too large a tree.
Result<std::optional<Expression>> split_by_precision(Operator op,
                                                     const std::vector<Expression>& operands);

}  // namespace braid::ir
