// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/groups.h"

namespace braid::cli {

const Commands& all_commands() {
  static const Commands kAll = [] {
    Commands commands;
#define BRAID_ADD_GROUP(name) name##_group::declare(commands);
    BRAID_COMMAND_GROUPS(BRAID_ADD_GROUP)
#undef BRAID_ADD_GROUP
    return commands;
  }();
  return kAll;
}

}  // namespace braid::cli
