// SPDX-License-Identifier: Apache-2.0
// The state of manual merges: named values that the merge layer stores for a target branch, so that
// they survive a restart and are removed by the merge's own commit. The domain also holds the
// origins of merged values (txn/history/merge_origins.h).
// Threads: any.
#pragma once

#include "txn/commit/domain.h"

namespace braid::domain {

const commit::DomainHandler* merge_handler();
/// The domain `clone` stores named values in the same way (txn/commit/clone_state.h).
const commit::DomainHandler* clone_handler();
/// So does the domain `source` (txn/load/source_outcomes.h).
const commit::DomainHandler* source_handler();
/// All values of a scope of one of these domains, by name.
Result<Value::Object> named_values(const commit::DomainView& view, std::string_view scope);

/// Sets the values; null removes one.
DomainRequest set_merge_state(BranchIncarnation target, Value::Object values);
/// All values of the branch, by name.
Result<Value::Object> merge_state(const state::StateView& state, Position position,
                                  BranchIncarnation target);

}  // namespace braid::domain
