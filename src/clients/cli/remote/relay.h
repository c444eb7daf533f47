// SPDX-License-Identifier: Apache-2.0
// For `studio` and `mcp` while another program holds their graph: they read it themselves, and send
// what needs the write lock to that program.
// Layer: cli. Threads: any.
#pragma once

#include <functional>
#include <memory>

#include "engine/local/holder.h"
#include "server/pipeline/call.h"

namespace braid::cli::remote {

using FindHolder = std::function<Result<std::unique_ptr<local::Guest>>()>;

/// The routes for a read-only handle. A holder applies no policy, so a write under one is `locked`.
server::Routes relayed_routes(server::Routes routes, const FindHolder& find);

}  // namespace braid::cli::remote
