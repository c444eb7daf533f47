// SPDX-License-Identifier: Apache-2.0
// Runs a command for the command line of another process (docs/formats/command-frames.md). A name
// in its request is never looked up in this machine's file system.
// Layer: local. Threads: that of the call.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/api/call.h"
#include "engine/operations/call.h"

namespace braid::local {

/// api::command_route(), which also accepts frames. An error for which `is_private` holds goes
/// through api::Call::report() unless the caller is trusted. It may be null.
api::Route framed_route(const ops::Operation& command, bool (*is_private)(const Error&));
bool has_frames(const api::Call& call);
/// Runs the frames in the call's body. `lent` are inputs that they name but do not carry.
Status run_framed(const ops::Operation& command, api::Call& call,
                  const std::vector<LoadSource>& lent, bool (*is_private)(const Error&) = nullptr);

/// What the command line prints for an error. It may be empty.
std::string error_message(const Error& error, const std::optional<ops::Source>& source, bool json,
                          bool colours);
/// The same for the error of a call, with its bad rows.
std::string failure_message(const ops::Call& call, const Error& error, bool colours);

}  // namespace braid::local
