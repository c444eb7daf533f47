// SPDX-License-Identifier: Apache-2.0
// Recognises the retry of a load without parsing its sources.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <optional>
#include <vector>

#include "braid/graph_types.h"
#include "txn/load/load_input.h"
#include "txn/load/load_request.h"
#include "txn/write/gateway.h"

namespace braid::write {

/// Reads the sources without parsing them.
Result<LoadRequest> unparsed_request(std::vector<LoadSource>& sources, const LoadOptions& options,
                                     ProgressTeller& progress);
/// Identifies a load whose sources are the steps of a plan, by the sources of that plan.
base::Digest planned_digest(const LoadRequest& request);

/// The stored receipt; nothing if the key is unused. The lists are those of commit_load().
Result<std::optional<Receipt>> answer_of_retry(
    const Gateway& gateway, const commit::MutationBatch& batch, std::vector<LoadSource>& sources,
    std::vector<LoadSource>& requested, const LoadOptions& options, ProgressTeller& progress);

}  // namespace braid::write
