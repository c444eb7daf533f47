// SPDX-License-Identifier: Apache-2.0
// db.schema.visualization() and apoc.meta.graph() describe labels and edge types as maps, because a
// statement's nodes are always rows of the graph. Visual tools draw only nodes and relationships.
// Layer: bolt. Threads: pure functions.
#pragma once

#include "braid/value.h"

namespace braid::bolt {

/// Replaces those maps, at any depth, by nodes and edges.
Value with_schema_elements(const Value& value);

}  // namespace braid::bolt
