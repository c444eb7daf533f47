// SPDX-License-Identifier: Apache-2.0
// The procedures and functions `gds.*` (docs/languages/gds.md).
// Layer: gds. Threads: any.
#pragma once

#include <vector>

#include "query/gds/catalog.h"
#include "query/runtime/built_in_procedure.h"

namespace braid::gds {

/// Authorises the caller of the statement, and returns what it may see of the catalog.
using ScopeFinder = Result<Scope> (*)(runtime::Context& context);

std::vector<runtime::BuiltInProcedure> procedures(ScopeFinder find_scope);

}  // namespace braid::gds
