// SPDX-License-Identifier: Apache-2.0
// Projections: data that is derived from the commits and can be rebuilt
// (docs/user/versions/projections.md). Reads are exact however far a projection lags. They fail
// with `corrupt` or `format_mismatch` {projection, file, remedy} if its files cannot be trusted. An
// unknown name is `not_found`. Layer: core. Threads: any.
#pragma once

#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/projection_types.h"

namespace braid {

Result<std::vector<ProjectionInfo>> list_projections(const Graph& graph);
/// Validates the files of one projection, or of all if `name` is empty.
Result<std::vector<ProjectionStatus>> projection_status(const Graph& graph,
                                                        std::string_view name = {});

/// Visits the commits of all branches with their rows, oldest first. `feed_gap` at a bulk write
/// whose files are gone, and if `filter.after` is beyond the last commit.
Status read_changes(const Graph& graph, const ChangeFilter& filter,
                    const ProjectionVisitor<CommitDetail>& visit);
/// Visits the selected writes, oldest first.
Status read_audit(const Graph& graph, const AuditFilter& filter,
                  const ProjectionVisitor<AuditEntry>& visit);
/// The commits that wrote a row, also on the branches that it was merged from. `bad_request` for an
/// unknown type.
Result<Lineage> read_lineage(const Snapshot& snapshot, const RowName& row);
/// `bad_request` unless the edge type is marked @transitive.
Status read_closure(const Snapshot& snapshot, const ClosureFilter& filter,
                    const ProjectionVisitor<ClosurePair>& visit);

// These need a handle that writes, but add nothing to the commit log. If one projection fails, the
// others are still processed and the first error is returned.

/// Naming an optional projection enables it permanently.
Status advance_projections(Graph& graph, const ProjectionOptions& options = {},
                           ProjectionEffort effort = ProjectionEffort::kAll);
/// Deletes the stored data, then advances. Reads and commits continue meanwhile.
Status rebuild_projections(Graph& graph, const ProjectionOptions& options = {});
/// Stops storing an optional projection and deletes its files. `bad_request` for any other.
Status disable_projection(Graph& graph, const ProjectionOptions& options);

}  // namespace braid
