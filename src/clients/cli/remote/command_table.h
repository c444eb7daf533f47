// SPDX-License-Identifier: Apache-2.0
// Where each command runs, and what it may do in a server.
// Layer: cli.
// Threads: any.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/caller.h"
#include "clients/cli/command.h"

namespace braid::cli::remote {

struct CommandRule {
  std::vector<std::string_view> commands;
  /// As in server::Route. A command without actions runs in the client and has no route.
  std::vector<Action> actions = {};
  std::vector<std::string> commit_owners = {};

  bool is_served() const { return !actions.empty(); }
  bool writes() const { return !commit_owners.empty(); }
};

/// Null if the table lacks the command, which then has no route.
const CommandRule* rule_of(const Command& command);
/// Such as "/commands/work/claim".
std::string path_of(const Command& command);

}  // namespace braid::cli::remote
