// SPDX-License-Identifier: Apache-2.0
// Transactions over several graphs of one server. The command line prints the same objects.
// Layer: api. Threads: that of the call.
#pragma once

#include <optional>
#include <vector>

#include "braid/multi_graph.h"
#include "engine/api/request.h"

namespace braid::api {

void add_multi_graph_routes(Routes& routes);

/// Commits a SPARQL update of the call's graph that names other graphs, and sends the response.
Status answer_spanning_update(Call& call, const multi_graph::Statement& update);
/// What that adds to receipt_shape().
shape::Fields spanning_update_shape();

Value::Object committed_value(const std::vector<multi_graph::Participant>& participants,
                              const multi_graph::Committed& committed);

}  // namespace braid::api
