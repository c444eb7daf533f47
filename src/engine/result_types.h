// SPDX-License-Identifier: Apache-2.0
// The Arrow column types of a result whose language does not declare them.
// Threads: pure functions.
#pragma once

#include <vector>

#include "braid/graph_types.h"
#include "ir/expression.h"

namespace braid::engine {

/// A column has a type if all of its values are scalars, or lists of scalars, of one kind. Any
/// other column is Json.
std::vector<ir::ExpressionType> infer_column_types(const QueryResult& result);

}  // namespace braid::engine
