// SPDX-License-Identifier: Apache-2.0
// Which operands fit which operator, and what comes out: the one place where that is written, for
// every language (N1).
//
// Numbers of all kinds compare with each other, exactly; integers are computed as I64, or as U64 if
// a U64 is among them and nothing signed; with a float among them, as F64. What does not fit its
// kind is an error while it runs, never another number.
// Literals and parameters that are compared with an F32 are rounded to F32 first (precision.h).
// Layer: ir.
// Threads: pure functions.
#pragma once

#include <vector>

#include "braid/result.h"
#include "query/lang/gq/ir/expression.h"
#include "query/lang/gq/ir/query.h"
#include "storage/schema/schema.h"

namespace braid::ir {

/// Of null, a bool, a number, text, Date, DateTime, Blob, a Vector or a list of one kind.
Expression literal(Value value);
Expression parameter(const std::vector<Parameter>& parameters, std::size_t index);
/// Requires: the variable's type has the property.
Expression property(const std::vector<Variable>& variables, std::size_t index, std::size_t property,
                    const schema::Schema& schema);
/// The variable itself, or with row_id, source_id, target_id or type_name what is said of it.
Expression variable(const std::vector<Variable>& variables, std::size_t index,
                    Operator op = Operator::variable);
Expression now();
/// Errors: resource_limit for a pattern as deep as kDepthMax.
Result<Expression> exists(Pattern pattern);
/// An aggregate of the matches of a pattern. Errors: as exists().
Result<Expression> block(std::shared_ptr<const Pattern> pattern, Aggregate aggregate);
/// A group key, an aggregate or an output column of that type.
Expression result(Operator op, std::size_t index, ExpressionType type);

/// An operator with operands. Lists of literals become one literal, and so does minus of a number.
/// Errors: type_error with the details `reason` and `operand` (from 0, where one of them is to
/// blame). Reasons: `operands` (how many there are), `enumeration` (a literal that its enumeration
/// does not have), `list` (lists, Vectors and Blobs are neither equal nor in order), `blob`,
/// `incomparable`, `kind` (an operand of the wrong kind), `range` (a literal too large);
/// resource_limit for a tree deeper than kDepthMax.
Result<Expression> make(Operator op, std::vector<Expression> operands);

/// Errors: type_error with the detail `reason` as above: sum and average take numbers, minimum and
/// maximum what has an order, collect what is neither Blob nor list.
Result<Aggregate> aggregate(AggregateFunction function, bool distinct, Expression argument);

/// What a query may return and group by: anything but a Blob or a list without a type. Errors:
/// type_error with `reason`.
Status check_column(const Expression& value);
/// What it may order by: single values. Errors: type_error with `reason`.
Status check_order(const Expression& value);

/// The property's value that an assignment of this expression gives: numbers may be of another kind
/// where the value fits when it runs. type_error with `reason` if none ever fits.
Status check_assignable(const columnar::PropertyType& property, const Expression& value);

}  // namespace braid::ir
