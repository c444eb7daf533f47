// SPDX-License-Identifier: Apache-2.0
// Makes the pattern of a MERGE look for the values that it would store in loaded columns
// (plan/loaded_columns.h), so that it finds what it has created.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/plan/loaded_columns.h"
#include "query/plan/relation.h"

namespace braid::cypher {

struct MergedElement {
  bool is_edge = false;
  std::vector<std::string> labels = {};
  /// A list of further labels.
  std::optional<algebra::Expression> dynamic_labels = {};
};

/// Whether a column may convert this property of the element.
bool may_have_column(const schema::Schema& schema, const MergedElement& element,
                     const std::string& name);
/// The value to look for. Without a name, `value` is the map of all properties. The expression
/// converts nothing until bind_columns() has run. The schema outlives it.
algebra::Expression in_column_types(algebra::Expression value, const schema::Schema& schema,
                                    MergedElement element, std::optional<std::string> name);

/// Prepares a compiled statement for writing to loaded columns.
void bind_columns(algebra::Statement& statement, const schema::Schema& schema,
                  algebra::OpenColumn open);

}  // namespace braid::cypher
