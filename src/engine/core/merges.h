// SPDX-License-Identifier: Apache-2.0
// Graph::merge() for callers that commit domain operations with the merge. Threads: any.
#pragma once

#include <functional>
#include <span>
#include <string_view>

#include "braid/graph.h"

namespace braid::merge {
class RevisionLock;
}  // namespace braid::merge
namespace braid::write {
class Writer;
}  // namespace braid::write

namespace braid::engine {

/// The caller has authorised it.
Result<MergeResult> run_merge(GraphCore& core, std::string_view source, const MergeOptions& options,
                              std::span<const DomainRequest> operations = {});

using MergeWork = std::function<Result<MergeResult>(const write::Writer&, merge::RevisionLock&)>;
/// The same for a caller that makes its own plan.
Result<MergeResult> run_merge(GraphCore& core, std::string_view target, const MergeWork& work);

/// Calls `change` while no merge or other schema change can commit, then writes the index files
/// that the new schema of `branch` needs.
Result<StatementResult> run_schema_change(GraphCore& core, std::string_view branch,
                                          const std::function<Result<StatementResult>()>& change);

}  // namespace braid::engine
