// SPDX-License-Identifier: Apache-2.0
// Refuses a SPARQL update that tests for the absence of a misspelt `braid:` name.
// Threads: any.
#pragma once

#include "query/lang/sparql/sparql.h"
#include "txn/write/write_operation.h"

namespace braid::engine {

class GraphCore;

/// Makes the plan of the update fail with `type_error` if the update has such a name.
void refuse_misspelt_terms(GraphCore& core, const sparql::Request& update,
                           const MutateOptions& options, write::WriteRequest::Plan& plan);

}  // namespace braid::engine
