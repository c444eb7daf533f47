// SPDX-License-Identifier: Apache-2.0
// The procedures `algo.*` (docs/user/queries/algorithms.md).
// Layer: algorithms. Threads: any.
#pragma once

#include <vector>

#include "query/runtime/built_in_procedure.h"

namespace braid::algorithms {

std::vector<runtime::BuiltInProcedure> procedures();

}  // namespace braid::algorithms
