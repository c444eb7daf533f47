// SPDX-License-Identifier: Apache-2.0
// The keys of the node types at one end of an edge type, which decide how an id may be written.
// Layer: schema.
// Threads: pure; any thread.
#pragma once

#include <span>

#include "schema/schema.h"

namespace braid::schema {

struct EndpointKeys {
  /// The key of at least one type is a single integer.
  bool has_integer = false;
  /// The key of every type has several members.
  bool are_composite = true;
};

/// Describes the source types, or the target types, of `tables`.
inline EndpointKeys endpoint_keys(const Schema& schema, std::span<const EdgeType> tables,
                                  bool is_source) {
  EndpointKeys keys;
  for (const EdgeType& table : tables) {
    const NodeType& node = is_source ? schema.from_type(table) : schema.to_type(table);
    if (node.key.size() < 2) keys.are_composite = false;
    if (node.key.size() == 1 &&
        columnar::is_integer(node.properties[node.key.front().property].type.kind))
      keys.has_integer = true;
  }
  return keys;
}

}  // namespace braid::schema
