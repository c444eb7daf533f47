// SPDX-License-Identifier: Apache-2.0
// An edge may name its ends by their keys, written as in the nodes' own rows. The id of a node
// differs from that if the key has a date, a time, a float or several members.
// Threads: pure functions.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "storage/schema/schema.h"
#include "storage/table/row_source.h"

namespace braid::table {

/// Reads a Date or DateTime. If it returns null, the text is read as an id or as ISO 8601.
using KeyTimeReader = std::function<Value(std::string_view text, columnar::ScalarKind kind)>;

/// Null if the text is not a value of this kind.
Value parse_key_member(columnar::ScalarKind kind, std::string_view text,
                       const KeyTimeReader& read_time = {});

/// The id of the node that has this key; nothing if the text is no key of the type.
std::optional<std::string> node_id_of_key(const schema::NodeType& type, std::string_view key,
                                          const KeyTimeReader& read_time = {});

/// Replaces the key at one end by its node's id, unless it is already an id of a possible type or
/// does not tell the type. If only one type has such keys, `edge` becomes a table with that type,
/// and the end is no longer `unknown`.
void resolve_endpoint_key(const schema::Schema& schema, bool is_source, std::string& key,
                          const schema::EdgeType*& edge, UnknownEndpoints& unknown,
                          const KeyTimeReader& read_time = {});

}  // namespace braid::table
