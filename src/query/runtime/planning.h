// SPDX-License-Identifier: Apache-2.0
// Plans a statement with the statistics of a snapshot.
// Layer: runtime. Threads: any.
#pragma once

#include "query/plan/relation.h"
#include "query/runtime/options.h"
#include "query/runtime/source.h"

namespace braid::runtime {

/// The plan is correct for every snapshot that has the same schema. Errors: those of
/// optimizer::optimize().
Result<algebra::Statement> make_plan(algebra::Statement statement, const Source& source,
                                     const Options& options, const datum::Budget& budget);

/// One line for each operator, with its estimated rows.
std::vector<std::string> explain(const algebra::Statement& plan, const schema::Schema& schema);

/// The rows in a table's fragments, including replaced ones.
double flushed_rows(const table::Image& image, TableId table);

}  // namespace braid::runtime
