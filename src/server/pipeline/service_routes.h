// SPDX-License-Identifier: Apache-2.0
// The routes about the server itself: health, readiness, metrics, OpenAPI and where to sign in.
// Layer: pipeline. Threads: any.
#pragma once

#include "server/pipeline/call.h"

namespace braid::server {

class Pipeline;

/// Only the handlers use `pipeline`.
Routes service_routes(Pipeline* pipeline);

}  // namespace braid::server
