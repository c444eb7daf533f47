// SPDX-License-Identifier: Apache-2.0
// Builds ranked searches and reciprocal rank fusion from the ordinary operators. A *ranking* is a
// text_score or vector_distance expression whose first operand is a slot.
// Layer: plan. Threads: pure functions.
#pragma once

#include <optional>
#include <vector>

#include "query/plan/relation.h"

namespace braid::algebra {

/// `field` is a property expression. Its names may go on with the label whose rows are searched in
/// a schemaless graph, or an empty one, and then with further text properties, whose scores are
/// added. Arguments that are left out are null.
Expression search_of(Expression::Kind kind, Expression field, std::vector<Expression> arguments);
/// Whether two searches have the same property and arguments. It may give false for equal ones.
bool is_same_search(const Expression& left, const Expression& right);

/// Drops the rows that do not match or have no vector.
void keep_ranked(const Expression& ranking, Relation& rows);
/// Best first; ties are ordered by id.
Sort best_first(Expression score, bool is_distance, Slot element);

struct FusionArm {
  Relation rows;
  Expression ranking;
};
struct Fusion {
  std::vector<FusionArm> arms = {};
  /// Null: 60.
  Expression k = {};
  /// How many elements a vector arm contributes. Null: `limit`.
  Expression candidates = {};
  /// Null: all.
  Expression limit = {};
  Expression offset = {};
  /// Whether elements that score less than the best `limit + offset` may be left out.
  bool is_truncated = true;
  Slot element = 0;
  Slot score = 0;
  SourceSpan span = {};
};
/// One row for each element that an arm ranks, in any order.
Relation fuse(Fusion fusion, Statement& statement);

}  // namespace braid::algebra
