// SPDX-License-Identifier: Apache-2.0
// Plans a statement with the statistics of a snapshot.
// Layer: runtime. Threads: any.
#pragma once

#include "query/plan/relation.h"
#include "query/runtime/options.h"
#include "query/runtime/source.h"

namespace braid::runtime {

/// The size of a table that a plan was made for.
struct PlannedSize {
  TableId table;
  double flushed = 0;
  double estimated = 0;
};

/// The plan is correct for every snapshot that has the same schema. Errors: those of
/// optimizer::optimize().
Result<algebra::Statement> make_plan(const algebra::Statement& statement, const Source& source,
                                     const Options& options, const datum::Budget& budget,
                                     std::vector<PlannedSize>* sizes = nullptr);
/// Whether a table has grown or shrunk so much that another plan may be better.
bool have_sizes_changed(const std::vector<PlannedSize>& sizes, const Source& source);

/// The rows in a table's fragments, including those that were replaced after the last flush.
double flushed_rows(const table::Image& image, TableId table);
/// Whether reading the table may take many requests to a back end.
bool has_remote_fragments(const Source& source, TableId table);
/// Reads no row. It includes the unflushed rows if a statement has numbered them.
double estimated_rows(const Source& source, TableId table);

}  // namespace braid::runtime
