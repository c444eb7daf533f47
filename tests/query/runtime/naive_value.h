// SPDX-License-Identifier: Apache-2.0
// Operators on single values, for the plain evaluator.
#pragma once

#include <vector>

#include "query/lang/gq/ir/expression.h"

namespace braid::query_test {

/// -1, 0, 1; 2 if one of them is NaN. Requires: not null, of types that compare.
int compare(const Value& a, const Value& b);
/// Nulls first, NaN last.
int order(const Value& a, const Value& b);
/// Equal in groups and for `distinct`.
bool is_same(const Value& a, const Value& b);

/// Operators with operands that are there already: all but `and`, `or`, `coalesce`.
class Calculator {
 public:
  /// `type`: what comes out.
  Value apply(ir::Operator op, const std::vector<Value>& operands, const ir::ExpressionType& type);
  /// A number as another kind of number; other values as they are.
  Value as(const Value& value, columnar::ScalarKind kind);
  /// The exact sum of integers, as `kind`.
  Value total(const std::vector<Value>& integers, columnar::ScalarKind kind);
  /// Some value was beyond its kind since the beginning.
  bool is_beyond() const { return is_beyond_; }

 private:
  __extension__ typedef __int128 Wide;
  Value integer(Wide value, columnar::ScalarKind kind);
  Value arithmetic(ir::Operator op, const Value& a, const Value& b, columnar::ScalarKind kind);
  Value rounded(ir::Operator op, const Value& a, columnar::ScalarKind kind);

  bool is_beyond_ = false;
};

}  // namespace braid::query_test
