// SPDX-License-Identifier: Apache-2.0
// Nodes, relationships and paths in the notation of Cypher patterns.
// Layer: operations. Threads: pure functions.
#pragma once

#include <string>

#include "braid/value.h"

namespace braid::ops {

/// Appends JSON, except that graph elements at any depth look like `(:Person {name: "Ann"})`.
void append_readable(std::string& out, const Value& value);

}  // namespace braid::ops
