// SPDX-License-Identifier: Apache-2.0
// The keys of the node types at one end of an edge type, which decide how an id may be written.
// Layer: schema.
// Threads: pure; any thread.
#pragma once

#include <algorithm>
#include <span>

#include "storage/schema/schema.h"

namespace braid::schema {

struct EndpointKeys {
  /// The key of at least one type is a single integer.
  bool has_integer = false;
  /// The key of at least one type is a single member other than a string.
  bool has_non_string = false;
  /// The key of at least one type has a member that is a float, a Date or a DateTime.
  bool has_other_spellings = false;
  bool has_composite = false;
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
    if (node.key.size() > 1) keys.has_composite = true;
    for (const Member& member : node.key) {
      const columnar::ScalarKind kind = node.properties[member.property].type.kind;
      if (kind == columnar::ScalarKind::string) continue;
      keys.has_non_string = keys.has_non_string || node.key.size() == 1;
      if (kind != columnar::ScalarKind::boolean && !columnar::is_integer(kind))
        keys.has_other_spellings = true;
    }
    if (node.key.size() == 1 &&
        columnar::is_integer(node.properties[node.key.front().property].type.kind))
      keys.has_integer = true;
  }
  return keys;
}

/// Whether one of those types has a key of a single member with this kind, in either float width.
inline bool has_endpoint_key_of(const Schema& schema, std::span<const EdgeType> tables,
                                bool is_source, columnar::ScalarKind kind) {
  const auto widened = [](columnar::ScalarKind each) {
    return each == columnar::ScalarKind::f32 ? columnar::ScalarKind::f64 : each;
  };
  return std::ranges::any_of(tables, [&](const EdgeType& table) {
    const NodeType& node = is_source ? schema.from_type(table) : schema.to_type(table);
    return node.key.size() == 1 &&
           widened(node.properties[node.key.front().property].type.kind) == widened(kind);
  });
}

}  // namespace braid::schema
