// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/groups.h"

#include <algorithm>
#include <utility>

#include "engine/operations/table.h"

namespace braid::cli {
const Command& without_alias(const Commands& commands, const Command& command) {
  return *std::ranges::find(commands, command.name == "merge" ? "branch merge" : command.name,
                            &Command::name);
}

Commands::iterator position_of(Commands& commands, std::string_view name) {
  return std::ranges::find(commands, name, &Command::name);
}

const Commands& all_commands() {
  static const Commands kAll = [] {
    Commands commands = ops::all_operations();
    std::erase_if(commands, [](const Command& row) { return !row.not_in.command_line.empty(); });
    const auto add = [&](void (*declare)(Commands&), std::string_view next) {
      Commands group;
      declare(group);
      commands.insert(position_of(commands, next), group.begin(), group.end());
    };
#define BRAID_ADD_GROUP(name, next) add(name##_group::declare, next);
    BRAID_COMMAND_GROUPS(BRAID_ADD_GROUP)
#undef BRAID_ADD_GROUP
#define BRAID_EXTEND(name, next) name##_group::declare(commands);
    BRAID_COMMAND_EXTENSIONS(BRAID_EXTEND)
#undef BRAID_EXTEND
    Command merge = *position_of(commands, "branch merge");
    merge.name = "merge";
    merge.examples = {"braid merge shop.braid trial --into main --dry-run"};
    merge.access = {};  // it has no route of its own
    commands.insert(position_of(commands, "revert"), std::move(merge));
    return commands;
  }();
  return kAll;
}

}  // namespace braid::cli
