// SPDX-License-Identifier: Apache-2.0
// Finds the server or the holder of a command's graph, with the command line's credentials.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <optional>

#include "clients/cli/command.h"
#include "engine/local/endpoint.h"

namespace braid::cli::remote {

using local::Endpoint;
using local::refusal_in;

/// The token or the signing key of the environment.
local::Credentials credentials_of(const Arguments& arguments);
/// Requires: is_server_url() for the graph of `arguments`.
Result<Endpoint> endpoint_of_url(const Arguments& arguments);
/// Nothing unless the command needs the write lock, and a program that has it answers.
std::optional<Endpoint> endpoint_of_holder(const Arguments& arguments);

}  // namespace braid::cli::remote
