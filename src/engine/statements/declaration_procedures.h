// SPDX-License-Identifier: Apache-2.0
// `db.indexes` and `db.constraints`, which also supply the rows of SHOW INDEXES and SHOW
// CONSTRAINTS. Threads: any.
#pragma once

#include <vector>

#include "query/runtime/built_in_procedure.h"

namespace braid::engine {

std::vector<runtime::BuiltInProcedure> declaration_procedures();

}  // namespace braid::engine
