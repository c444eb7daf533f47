// SPDX-License-Identifier: Apache-2.0
// The oldest disk format whose readers accept a schema (docs/formats/directory.md).
// Layer: schema.
// Threads: pure; any thread.
#pragma once

#include <cstdint>

#include "storage/schema/schema.h"

namespace braid::schema {

inline std::uint32_t required_format(const Schema& schema) {
  for (const EdgeType& edge : schema.edge_types()) {
    if (edge.property_index("id") || edge.property_index("src") || edge.property_index("dst"))
      return 4;
  }
  return schema.needs_format_3() ? 3 : 1;
}

}  // namespace braid::schema
