// SPDX-License-Identifier: Apache-2.0
// Runs one command.
//
// Invariants
//   K3  Exit status 0 means that the command did what it was asked to, and that all of its output
//       was written.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "clients/cli/arguments.h"
#include "clients/cli/context.h"
#include "engine/operations/text/error_text.h"

namespace braid::cli {

/// Says what went wrong, for people or as a line of JSON. Returns the exit status.
int report(const Error& error, const std::optional<ops::Source>& source, bool json,
           Console& console);

/// Prints the help or the usage error. Returns the exit status.
int report(const Usage& usage, bool json, Console& console);

/// The exit status; errors have been reported.
int run(const Arguments& arguments, Console& console);

/// Reads the arguments (without the program's name) and runs what they say.
int main_with(const std::vector<std::string>& arguments, const Surroundings& surroundings,
              Console& console);

}  // namespace braid::cli
