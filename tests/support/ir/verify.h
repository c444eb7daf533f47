// SPDX-License-Identifier: Apache-2.0
// Whether a query may be planned and run (N3): every type computed again, every index looked up.
// What a user writes is judged by his language; what fails here is a fault of that language.
// Threads: pure functions.
#pragma once

#include "braid/result.h"
#include "query/lang/gq/ir/query.h"
#include "storage/schema/schema.h"

namespace braid::ir {

/// Beyond what the structs say:
///   - each variable is bound once, by `nodes` or as the edge of a step; names are bound before
///   use,
///     and steps use no variable that only an `optional` binds;
///   - an `optional` sees what those before it bind; filters and `absent` see what all of them
///   bind;
///   - more than one hop only over edges whose ends have one type;
///   - columns have different names; there is at least one.
/// Errors: type_error; resource_limit for what is deeper than kDepthMax (N2).
Status verify(const ReadQuery& query, const schema::Schema& schema);

/// Beyond what the structs say: an update sets at least one property, never one of a key, and no
/// property is assigned twice. Patterns have no place in a mutation.
/// Errors: as above.
Status verify(const Mutation& mutation, const schema::Schema& schema);

}  // namespace braid::ir
