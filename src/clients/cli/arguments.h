// SPDX-License-Identifier: Apache-2.0
// Parses a command line according to the declared commands.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "clients/cli/command.h"
#include "clients/cli/console.h"
#include "clients/cli/reference.h"

namespace braid::cli {

/// The result if there is no command to run: a request for help, or a usage error.
struct Usage {
  /// 0 for help, otherwise kUsageExitStatus.
  int exit_status = 0;
  /// The help, or the error with a hint.
  std::string text;
  /// The error alone.
  std::string message;
};

inline constexpr int kUsageExitStatus = 2;

/// `words` does not include the program name. The result refers to `commands`.
std::variant<Arguments, Usage> parse_arguments(const Commands& commands,
                                               const std::vector<std::string>& words,
                                               const Surroundings& surroundings);

/// The commands as a tree, for the manual page, the completions and spelling suggestions.
CommandText describe_program(const Commands& commands);

}  // namespace braid::cli
