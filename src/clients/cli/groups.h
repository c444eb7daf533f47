// SPDX-License-Identifier: Apache-2.0
// The commands: the table of operations, and the programs and tools that only the command line has.
// The group NAME is the file commands/NAME.cc, which defines NAME_group::declare().
// Layer: cli.
// Threads: any thread.
#pragma once

#include <string_view>

#include "clients/cli/context.h"

// Each group with the command that follows it in the help; "" stands for the end.
// clang-format off
#define BRAID_COMMAND_GROUPS(X) \
  X(refresh, "source") X(policy, "recovery") X(identity, "doctor") X(serve, "doctor") \
  X(studio, "doctor") X(cluster, "doctor") X(queries, "doctor") X(mcp, "doctor") \
  X(shell, "doctor") X(help, "")
// These extend a group of operations, and are given all commands.
#define BRAID_COMMAND_EXTENSIONS(X) \
  X(init_on_server, "") X(transaction, "") X(restore_cluster, "") X(copy_bolt, "") X(worker, "")
// clang-format on

namespace braid::cli {

#define BRAID_DECLARE_GROUP(name, next) \
  namespace name##_group {              \
    void declare(Commands & commands);  \
  }
BRAID_COMMAND_GROUPS(BRAID_DECLARE_GROUP)
BRAID_COMMAND_EXTENSIONS(BRAID_DECLARE_GROUP)
#undef BRAID_DECLARE_GROUP

inline constexpr Field kStoredQueries{
    .name = "queries",
    .placeholder = "PATH",
    .help = "A file or directory of stored queries; can be repeated",
    .repeats = true};

const Commands& all_commands();

/// The row that runs for one of `commands`: `merge` is short for `branch merge`.
const Command& without_alias(const Commands& commands, const Command& command);

/// The end if there is no such command.
Commands::iterator position_of(Commands& commands, std::string_view name);

/// Operation::run for a function that needs the terminal.
template <Status (*Run)(Context&)>
Status in_terminal(ops::Call& call) {
  return Run(dynamic_cast<Context&>(call));
}

}  // namespace braid::cli
