// SPDX-License-Identifier: Apache-2.0
// Which procedures write. Interfaces route a statement by this before they have a schema.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <string_view>

namespace braid::cypher {

inline bool is_writing_procedure(std::string_view name) {
  return name.starts_with("apoc.create.") || name.starts_with("apoc.merge.") ||
         name.starts_with("apoc.refactor.") || name.starts_with("db.create.");
}

}  // namespace braid::cypher
