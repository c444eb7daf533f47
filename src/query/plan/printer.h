// SPDX-License-Identifier: Apache-2.0
// Plans as text, for EXPLAIN and PROFILE.
// Layer: plan. Threads: pure functions.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::algebra {

using Annotate = std::function<std::string(const Operator&)>;

/// One line for each operator, followed by its annotation. Nested relations are indented.
std::vector<std::string> print(const Statement& statement, const schema::Schema& schema,
                               const Annotate& annotate);

}  // namespace braid::algebra
