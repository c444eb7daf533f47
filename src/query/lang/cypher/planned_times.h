// SPDX-License-Identifier: Apache-2.0
// In a schemaless graph, a text that is compared with a property is read as a date or an instant if
// the plan of the loads says that the column holds these. The plan restricts no row, so an equality
// also finds a row that holds the text itself.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <optional>

#include "query/lang/cypher/scope.h"
#include "query/lang/cypher/stored_form.h"
#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

struct PlannedTime {
  bool is_date = false;
  /// Every row that the value can come from has such a plan. Any other text is then an error.
  bool is_certain = false;
  SourceSpan span = {};

  /// Nothing unless the value may come from a column of dates or instants.
  static std::optional<PlannedTime> of(const schema::Schema& schema, const StaticType& type,
                                       SourceSpan span);

  // An error for a literal is added to `failure`.
  /// A list of the values that equal `value`, or with `is_list` one of its elements.
  algebra::Expression forms(algebra::Expression value, bool is_list, Status& failure) const;
  /// As the column holds it. `day`: as in Conversion.
  algebra::Expression stored(algebra::Expression value, Conversion::Day day, Status& failure) const;
  /// In the type that `other`, or its first element, has in the same row.
  algebra::Expression like(algebra::Expression value, algebra::Expression other,
                           Conversion::Day day) const;
};

}  // namespace braid::cypher
