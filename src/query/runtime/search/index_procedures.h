// SPDX-License-Identifier: Apache-2.0
// The procedures `db.index.fulltext.*` and `db.index.vector.*`
// (docs/user/queries/search.md). Layer: runtime. Threads: any.
#pragma once

#include <vector>

#include "query/runtime/built_in_procedure.h"

namespace braid::runtime {

std::vector<BuiltInProcedure> search_index_procedures();

}  // namespace braid::runtime
