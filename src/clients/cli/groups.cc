// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/groups.h"

#include <algorithm>
#include <utility>

#include "engine/operations/table.h"

namespace braid::cli {
namespace {

struct Alias {
  std::string_view name;
  std::string_view command;
  /// The command that follows it in the help.
  std::string_view next;
  std::string_view example;
};

constexpr Alias kCommandAliases[] = {
    {"merge", "branch merge", "revert", "braid merge shop.braid trial --into main --dry-run"},
    {"activity", "requests", "requests", "braid activity list shop.braid"},
    {"activity list", "requests list", "requests", "braid activity list shop.braid"},
    {"activity cancel", "requests cancel", "requests",
     "braid activity cancel shop.braid 5f0c2a9e41d7b386"}};

}  // namespace

const Command& without_alias(const Commands& commands, const Command& command) {
  const auto* const alias = std::ranges::find(kCommandAliases, command.name, &Alias::name);
  return *std::ranges::find(
      commands, alias == std::end(kCommandAliases) ? command.name : alias->command, &Command::name);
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
    for (const Alias& alias : kCommandAliases) {
      Command copy = *position_of(commands, alias.command);
      copy.name = alias.name;
      copy.examples = {alias.example};
      copy.access = {};  // it has no route of its own
      commands.insert(position_of(commands, alias.next), std::move(copy));
    }
    return commands;
  }();
  return kAll;
}

}  // namespace braid::cli
