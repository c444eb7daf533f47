// SPDX-License-Identifier: Apache-2.0
// Runs a shell command and returns what it prints. Unlike ChildProcess, it changes no signal
// disposition of this process, so the library can use it. Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "braid/result.h"

namespace braid::env {

/// The standard output of `/bin/sh -c COMMAND`, which reads /dev/null and shares standard error.
/// `bad_request` {exit_status} if it fails. It is killed at either limit, with `deadline_exceeded`
/// or `resource_limit`. Errors contain neither the command nor its output.
Result<std::string> capture_output(std::string command, std::uint32_t timeout_ms,
                                   std::size_t bytes_max);

}  // namespace braid::env
