// SPDX-License-Identifier: Apache-2.0
// KnowledgeStream: the pinned rows of an analytics job, for workers that sign their requests.
// Layer: api. Threads: any.
#pragma once

#include "braid/job.h"
#include "engine/api/route.h"

namespace braid::api {

void add_knowledge_routes(Routes& routes);

/// Opens the cursor of `options`, and makes the stream seal its cursors for this caller.
Status seal_stream(const Call& call, job::StreamOptions& options);

}  // namespace braid::api
