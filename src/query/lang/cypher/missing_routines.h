// SPDX-License-Identifier: Apache-2.0
// The error for a function or procedure of Neo4j's libraries that Braid does not have.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <optional>
#include <string_view>

#include "braid/error.h"

namespace braid::cypher {

/// Nothing if the name belongs to no such library.
std::optional<Error> missing_routine(std::string_view name, bool is_procedure, SourceSpan span);

}  // namespace braid::cypher
