// SPDX-License-Identifier: Apache-2.0
// Checks what a job is to compute, and computes the built-in algorithms.
// Threads: any.
#pragma once

#include <memory>
#include <vector>

#include "braid/job.h"
#include "engine/core/snapshot_core.h"

namespace braid::engine {

/// The node tables that the job reads.
std::vector<const schema::NodeType*> job_node_types(const job::Definition& definition,
                                                    const schema::Schema& schema);
/// Those of them that have every property that the job writes. `type_error` if none has, or, for
/// an algorithm, if any lacks it.
Result<std::vector<const schema::NodeType*>> job_result_types(const job::Definition& definition,
                                                              const schema::Schema& schema);

/// `type_error` for a label, edge type or weight that no row of a schemaless graph has.
Status check_job_selection(const job::Definition& definition, const Snapshot& input);
/// Finds unknown names and invalid options, without running the algorithm on the data.
Status check_job_definition(const job::Definition& definition,
                            const std::shared_ptr<const SnapshotCore>& pinned,
                            const schema::Schema& target);

Result<std::vector<job::NodeResult>> compute_job(const job::Definition& definition,
                                                 const Snapshot& input, QueryOptions options);

}  // namespace braid::engine
