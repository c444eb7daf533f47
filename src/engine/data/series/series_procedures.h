// SPDX-License-Identifier: Apache-2.0
// The Cypher procedures series.range() and series.windows().
// Threads: any.
#pragma once

#include <vector>

#include "query/runtime/built_in_procedure.h"

namespace braid::engine {

std::vector<runtime::BuiltInProcedure> series_procedures();

}  // namespace braid::engine
