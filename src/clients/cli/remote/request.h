// SPDX-License-Identifier: Apache-2.0
// A command as a server receives it, from frames.
// Layer: cli.
// Threads: one at a time.
#pragma once

#include <optional>

#include "clients/cli/command.h"
#include "clients/cli/remote/frames.h"
#include "engine/api/command_request.h"

namespace braid::cli::remote {

struct Terminal {
  bool can_ask = false;
  bool shows_output = false;
  bool has_colours = false;
};

struct CommandRequest : api::CommandRequest {
  Terminal terminal = {};
  /// The entries of --output, if it is a directory of the client.
  std::optional<Parts> output_listing = {};
};

Result<CommandRequest> read_request(const Command& command, const ReadBytes& read);

}  // namespace braid::cli::remote
