// SPDX-License-Identifier: Apache-2.0
// KnowledgeStream: the pinned rows of an analytics job, for workers that sign their requests.
// Layer: routes. Threads: any.
#pragma once

#include "braid/job.h"
#include "server/pipeline/route.h"

namespace braid::api {

void add_knowledge_routes(server::Routes& routes);

/// Opens the cursor of `options`, and makes the stream seal its cursors for this caller.
Status seal_stream(const server::Call& call, job::StreamOptions& options);

}  // namespace braid::api
