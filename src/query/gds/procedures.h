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
/// The procedures that the queries of gds.graph.project.cypher may call.
using BuiltIns = algebra::ProcedureSignatures (*)();

std::vector<runtime::BuiltInProcedure> procedures(ScopeFinder find_scope, BuiltIns built_ins);

}  // namespace braid::gds
