// SPDX-License-Identifier: Apache-2.0
// The families of procedures in docs/languages/apoc.md.
// Layer: apoc. Threads: any.
#pragma once

#include <vector>

#include "query/runtime/built_in_procedure.h"

namespace braid::apoc {

using Procedures = std::vector<runtime::BuiltInProcedure>;

Procedures create_procedures();
/// `built_ins` returns the procedures that an inner statement can call.
Procedures cypher_procedures(algebra::ProcedureSignatures (*built_ins)());
Procedures declaration_procedures();
Procedures expand_procedures();
Procedures meta_procedures();
/// The compiler calls them. A space in their names keeps them out of listings.
Procedures name_procedures();
Procedures refactor_procedures();
Procedures system_procedures();

}  // namespace braid::apoc
