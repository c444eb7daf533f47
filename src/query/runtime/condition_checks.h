// SPDX-License-Identifier: Apache-2.0
// Refuses the conditions that cannot be meant, before a write runs or a check passes. The
// comparisons of a write are judged while it runs (eval/comparison_checks.h).
//
// Only visible rows count, and nothing enters a read set.
// Layer: runtime. Threads: any.
#pragma once

#include <span>

#include "query/plan/name_uses.h"
#include "query/plan/relation.h"
#include "query/runtime/context.h"

namespace braid::runtime {

/// In a schemaless graph: `type_error` if no row has a name whose lack matters to the statement,
/// and it looks like a misspelling of one in use. A name that the statement writes or the schema
/// declares is accepted. `statement` is not planned.
Status refuse_misspelt_names(const algebra::Statement& statement,
                             std::span<const datum::Datum> parameters, const ReadContext& graph);

/// The same for one name whose lack matters, and which may be any of these.
Status refuse_misspelt_name(std::span<const algebra::RowName> readings, const ReadContext& graph);

/// refuse_misspelt_names() for a read whose lack of rows permits something. It also fails for a
/// comparison that can never match. With `may_run`, it runs the statement if the stored values do
/// not tell.
Status refuse_unmeant_conditions(const algebra::Statement& statement, const Source& source,
                                 Request request, bool may_run);

}  // namespace braid::runtime
