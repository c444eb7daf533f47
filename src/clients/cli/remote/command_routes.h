// SPDX-License-Identifier: Apache-2.0
// The routes of a server. Those of the operations also accept the command line's frames
// (docs/formats/command-frames.md).
// Layer: cli.
// Threads: any.
#pragma once

#include "server/pipeline/call.h"

namespace braid::cli {

server::Routes served_routes();

}  // namespace braid::cli
