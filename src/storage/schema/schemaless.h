// SPDX-License-Identifier: Apache-2.0
// How a schemaless graph is stored: one node table and one edge table, both without a key.
//
// Labels are sorted by bytes, distinct and not empty. An edge's type is not empty. `properties` is
// a canonical object (base/value/document.h) in which no member is null.
// Layer: schema.
// Threads: constants.
#pragma once

#include <cstddef>
#include <string_view>

namespace braid::schema {

inline constexpr std::string_view kSchemalessTables =
    "node Node { labels: [String] properties: Json }\n"
    "edge Edge: Node -> Node { type: String properties: Json }\n";

/// Positions in RecordType::properties, and in the values of a row.
inline constexpr std::size_t kLabelsProperty = 0;
inline constexpr std::size_t kTypeProperty = 0;
inline constexpr std::size_t kPropertiesProperty = 1;

}  // namespace braid::schema
