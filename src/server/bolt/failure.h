// SPDX-License-Identifier: Apache-2.0
// Braid's errors as Neo4j's status codes. Drivers retry by these codes.
// Layer: bolt. Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "braid/error.h"
#include "server/packstream/packstream.h"

namespace braid::bolt {

/// `reason` is the last part of a status code.
Error because(std::string_view reason, ErrorCode code, std::string message);
Error because(std::string_view reason, const Error& error);
/// The client has broken the protocol.
Error invalid_request(std::string message);

/// Such as "Neo.ClientError.Statement.SyntaxError". No driver retries the code of an error after
/// which something is, or may be, committed.
std::string status_code(const Error& error);
/// The metadata of a FAILURE.
Value::Object failure_fields(const Error& error, packstream::ProtocolVersion version);

}  // namespace braid::bolt
