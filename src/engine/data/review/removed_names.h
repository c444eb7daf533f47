// SPDX-License-Identifier: Apache-2.0
// Keeps a merge from disabling a check by dropping or renaming what the check looks for.
//
// The compiler rejects an unknown name only where it knows what the name belongs to. It accepts
// `n['age']`, a label in a string, and `n.age` if `n` might be a map or a node of another type.
// Threads: pure functions.
#pragma once

#include <string_view>

#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::engine {

/// Fails if a Cypher statement may mean a label, an edge type or a property that only `before` has.
Status refuse_removed_names(std::string_view text, const algebra::Statement& statement,
                            const schema::Schema& before, const schema::Schema& after);

}  // namespace braid::engine
