// SPDX-License-Identifier: Apache-2.0
// The routes `commands/NAME`, which are derived from the table of operations (docs/user/remote.md).
// Layer: api. Threads: that of the call.
#pragma once

#include "engine/api/call.h"
#include "engine/api/command_request.h"

namespace braid::api {

/// Requires: the row has a function, and outlives the route.
Route command_route(const ops::Operation& command);

// For a handler that reads and answers the same route in another format.

/// Adds the caller's actor, write options and cancellation, and checks the values.
Status apply_caller(const Call& call, ops::Arguments& arguments);
Error without_location(const Call& call, const Error& error);
/// Whether its result may name the graph's files.
bool reports_errors(const ops::Operation& command);
/// The size of one folder of the call's graph.
Result<std::uint64_t> folder_bytes(Call& call, const char* folder);

}  // namespace braid::api
