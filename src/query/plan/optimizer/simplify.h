// SPDX-License-Identifier: Apache-2.0
// Rewrites that let a read use fewer values, so that more of its pattern can be counted or searched
// breadth first:
//
//   a.key <> b.key, id(a) <> id(b)   a <> b, for nodes of one type
//   count(n.key)                     count(n)
//   count(n)                         count(*), or the count of an optional match's marker
//   NOT a = b                        a <> b
//   size([pattern | x])              COUNT { pattern }
//   COUNT { } > 0, COUNT { } = 0     EXISTS { }, NOT EXISTS { }
//   length(p), relationships(p)      the same of its list of edges, for a path of one search
//   min(length(path))                the minimum of a Traversal::nearest
//
// Layer: plan. Threads: pure functions.
#pragma once

#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::optimizer {

/// Requires: the statement does not write, and is not planned yet.
void simplify(algebra::Statement& statement, const schema::Schema& schema);

}  // namespace braid::optimizer
