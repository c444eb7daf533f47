// SPDX-License-Identifier: Apache-2.0
// Carries the requests of a clone to its origin: to a server, to the program that holds the
// origin's directory, or to a handle that it opens itself.
// Layer: local. Threads: one at a time for each result.
#pragma once

#include <string>

#include "braid/clone.h"
#include "engine/local/endpoint.h"

namespace braid::local {

/// A graph that it opens stays open as long as the result. `actor` is that of the transfer.
Result<Origin> connect_origin(const std::string& location, const std::string& actor,
                              Credentials credentials, const OpenOptions& open);

}  // namespace braid::local
