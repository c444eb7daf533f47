// SPDX-License-Identifier: Apache-2.0
// One HTTP route for each command that works on a graph (docs/user/remote.md).
// Layer: cli.
// Threads: any.
#pragma once

#include "server/pipeline/call.h"

namespace braid::cli {

server::Routes command_routes();

}  // namespace braid::cli
