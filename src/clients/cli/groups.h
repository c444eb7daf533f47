// SPDX-License-Identifier: Apache-2.0
// The list of command groups, in the order of the help. The group NAME is the file
// commands/NAME.cc, which defines NAME_group::declare().
// Layer: cli.
// Threads: any thread.
#pragma once

#include "clients/cli/command.h"

// clang-format off
#define BRAID_COMMAND_GROUPS(X) \
  X(init)                       \
  X(load)                       \
  X(query)                      \
  X(transaction)                \
  X(embed)                      \
  X(history)                    \
  X(diff)                       \
  X(backup)                     \
  X(verify)                     \
  X(maintenance)                \
  X(erase)                      \
  X(projection)                 \
  X(projection_reads)           \
  X(export)                     \
  X(branch)                     \
  X(merge)                      \
  X(tag)                        \
  X(kv)                         \
  X(blob)                       \
  X(outbox)                     \
  X(work)                       \
  X(job)                        \
  X(broker)                     \
  X(series)                     \
  X(policy) \
X(recovery)                   \
  X(schema)                     \
  X(identity)                   \
  X(serve)                      \
  X(studio)                     \
  X(cluster)                    \
  X(queries)                    \
  X(mcp)                        \
  X(shell)                      \
  X(doctor)                     \
  X(help)
// clang-format on

namespace braid::cli {

#define BRAID_DECLARE_GROUP(name)      \
  namespace name##_group {             \
    void declare(Commands & commands); \
  }
BRAID_COMMAND_GROUPS(BRAID_DECLARE_GROUP)
#undef BRAID_DECLARE_GROUP

/// The commands of all groups.
const Commands& all_commands();

}  // namespace braid::cli
