// SPDX-License-Identifier: Apache-2.0
// The state machine of a multi-graph transaction on one graph (docs/formats/multi-graph.md).
// Threads: stateless.
#pragma once

#include <string>

#include "txn/commit/domain.h"
#include "txn/domain/multi_graph/entry.h"

namespace braid::domain {

const commit::DomainHandler* multi_graph_handler();

/// `entry` is the stored one, except that `release` brings the final state and the receipts. Only
/// `prepare` has a hold and images. The scope is the branch, because both have the same fence.
DomainRequest multi_graph_step(std::string step, BranchIncarnation branch,
                               const multi_graph::Entry& entry, std::string hold = {},
                               std::string images = {});

}  // namespace braid::domain
