// SPDX-License-Identifier: Apache-2.0
// The domain operations that a client may put in a transaction.
//
// Requests are built by each domain's public functions and never passed through. Other operations
// rely on checks that the engine makes before it commits them: a raw one could forge a blob's
// manifest, a job's result, a pending merge, an outbox position or a nonce.
// Layer: api. Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "braid/domain.h"
#include "braid/graph.h"
#include "braid/result.h"
#include "engine/api/shape.h"

namespace braid::api {

/// Such as "kv.put".
std::vector<std::string> domain_operation_names();
/// Takes an object with `op` and its arguments. `bad_request` {field}.
Result<DomainRequest> parse_domain_operation(const Value::Object& members);
/// Refuses to finish a work item whose attempt has unmerged commits, which would be discarded.
Status check_finish(Graph& graph, const DomainRequest& request);
/// The member `results` of a response.
Value domain_results(const Receipt& receipt);
shape::Field domain_results_field();

}  // namespace braid::api
