// SPDX-License-Identifier: Apache-2.0
// Checks what a job is to compute, and computes the built-in algorithms.
// Threads: any.
#pragma once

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

/// Finds the errors that do not depend on the data, without running the algorithm on it.
Status check_job_definition(const job::Definition& definition, const SnapshotCore& input,
                            const schema::Schema& target);

Result<std::vector<job::NodeResult>> compute_job(const job::Definition& definition,
                                                 const Snapshot& input, QueryOptions options);

}  // namespace braid::engine
