// SPDX-License-Identifier: Apache-2.0
// Runs a command in the server or the holder of its graph (docs/user/interfaces/remote.md).
// Layer: cli.
// Threads: one thread.
#pragma once

#include <optional>
#include <string>

#include "clients/cli/context.h"

namespace braid::cli::remote {

/// The exit status, or an error that has not been printed yet. Nothing if the command is to run in
/// this process: no server has the graph, or the command is one that runs in the client.
Result<std::optional<int>> run_in_server(Context& context);

/// As run_in_server(), but returns the command's output or error instead of printing it.
Result<std::optional<std::string>> capture(const Arguments& arguments, Console& console);

}  // namespace braid::cli::remote
