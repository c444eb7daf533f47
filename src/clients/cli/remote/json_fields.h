// SPDX-License-Identifier: Apache-2.0
// The options of a command as the fields of a JSON request.
// Layer: cli.
// Threads: pure functions.
#pragma once

#include <vector>

#include "clients/cli/remote/request.h"
#include "server/pipeline/call.h"

namespace braid::cli::remote {

std::vector<server::Field> fields_of(const Command& command);
/// Requires: the fields have the types of fields_of(). The values are not checked yet.
Result<CommandRequest> request_of(const Command& command, const Value::Object& fields);

}  // namespace braid::cli::remote
