// SPDX-License-Identifier: Apache-2.0
// The operands of the search operators, and the ranking of a query.
// Layer: gq. Threads: pure functions.
#pragma once

#include <vector>

#include "query/lang/gq/ir/query.h"

namespace braid::ir {

inline bool is_search(Operator op) { return op >= Operator::text_match && op <= Operator::rrf; }
/// As fit_operands(). Requires: is_search(op).
Result<ExpressionType> fit_search(Operator op, const std::vector<Expression>& operands);

/// The expression that a sort key stands for, through column names and group keys.
const Expression& sort_source(const ReadQuery& query, const Expression& key);
/// The first sort key if it is text_score, nearest or rrf; otherwise nullptr.
const Expression* ranking_of(const ReadQuery& query);

}  // namespace braid::ir
