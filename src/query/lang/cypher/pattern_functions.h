// SPDX-License-Identifier: Apache-2.0
// The internal functions that path patterns and dynamic labels are lowered to.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <cstddef>

#include "query/lang/cypher/scope.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

// These two divide a path into repetitions of `steps` edges. Positions count nodes and edges.
/// The element at one position of each repetition.
algebra::Expression group_variable(algebra::Expression path, std::size_t steps,
                                   std::size_t position);
/// A list of elements for each repetition.
algebra::Expression repetitions_of(algebra::Expression path, std::size_t steps);

algebra::Expression obeys_mode(algebra::Expression path, algebra::PathMode mode);
/// The value itself. Fails unless it is a positive integer.
algebra::Expression selector_count(algebra::Expression value);

/// A string, or a list of strings, as a list. Fails for other values and for invalid names.
algebra::Expression label_names(algebra::Expression value);
/// The concatenation of at least one result of label_names().
algebra::Expression joined_names(std::vector<algebra::Expression> lists);
/// The list itself. Fails unless it has one element.
algebra::Expression single_type(algebra::Expression names);
/// Whether a node or edge has all, or any, of label_names(). `owners`: what it may be.
algebra::Expression has_label_names(algebra::Slot element, TypeSet owners,
                                    algebra::Expression names, bool needs_all,
                                    const schema::Schema& schema);

}  // namespace braid::cypher
