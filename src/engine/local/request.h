// SPDX-License-Identifier: Apache-2.0
// A command as a server receives it, from frames.
// Layer: local.
// Threads: one at a time.
#pragma once

#include <optional>

#include "engine/api/command_request.h"
#include "engine/local/frames.h"
#include "formats/json/json.h"

namespace braid::local {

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

Result<CommandRequest> read_request(const ops::Operation& command, const ReadBytes& read,
                                    const json::Hold& hold = {});

}  // namespace braid::local
