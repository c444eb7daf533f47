// SPDX-License-Identifier: Apache-2.0
// Which procedures write. Interfaces route a statement by this before they have a schema.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <algorithm>
#include <string_view>

namespace braid::cypher {

inline bool is_writing_procedure(std::string_view name) {
  return name.starts_with("apoc.create.") || name.starts_with("apoc.merge.") ||
         name.starts_with("apoc.refactor.") || name.starts_with("db.create.");
}

/// A command changes no rows of its statement, but makes a commit of its own.
inline constexpr std::string_view kCommandProcedures[] = {
    "apoc.schema.assert",          "braid.branch.create",   "braid.branch.delete",
    "braid.branch.merge",          "braid.request.open",    "braid.request.comment",
    "braid.request.deleteComment", "braid.request.approve", "braid.request.reject",
    "braid.request.withdraw",      "braid.request.merge",   "braid.request.close",
    "apoc.periodic.iterate"};

inline bool is_command_procedure(std::string_view name) {
  return std::ranges::count(kCommandProcedures, name) > 0;
}

}  // namespace braid::cypher
