// SPDX-License-Identifier: Apache-2.0
// How the help groups commands and options by task.
// Layer: cli.
// Threads: pure; any thread.
#pragma once

#include <string>
#include <string_view>

#include "clients/cli/command.h"

namespace braid::cli {

/// The list of commands in `braid --help`. The common ones have their summaries.
std::string command_overview(const Commands& commands);

/// The heading under which the help of a command lists this option.
std::string_view option_heading(const Command& command, const Field& option);

}  // namespace braid::cli
