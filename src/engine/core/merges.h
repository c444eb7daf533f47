// SPDX-License-Identifier: Apache-2.0
// Graph::merge() for callers that commit domain operations with the merge. Threads: any.
#pragma once

#include <span>
#include <string_view>

#include "braid/graph.h"

namespace braid::engine {

/// The caller has authorised it.
Result<MergeResult> run_merge(GraphCore& core, std::string_view source, const MergeOptions& options,
                              std::span<const DomainRequest> operations = {});

}  // namespace braid::engine
