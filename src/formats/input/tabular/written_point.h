// SPDX-License-Identifier: Apache-2.0
// Points as Neo4j, APOC and spatial databases write them (docs/user/start/neo4j.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <string_view>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::tabular {

/// Reads `{x: 1, y: 2}`, the same in `point(...)`, or well-known text. `crs` names the coordinate
/// system of a point that states none, and may be empty. Errors: `type_error`.
Result<Value> read_written_point(std::string_view text, std::string_view crs);

/// The same for a list of points, with or without square brackets.
Result<Value> read_written_points(std::string_view text, char delimiter, std::string_view crs);

}  // namespace braid::tabular
