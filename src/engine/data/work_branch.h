// SPDX-License-Identifier: Apache-2.0
// Protects the commits on the branch of a work attempt, which is deleted when its lease ends.
// Layer: engine.
#pragma once

#include "braid/work.h"

namespace braid::work {

/// `precondition_failed` if the attempt still runs and has committed to its branch.
Status check_nothing_to_merge(Graph& graph, const std::string& tenant, const Ticket& ticket);

}  // namespace braid::work
