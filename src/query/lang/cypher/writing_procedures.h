// SPDX-License-Identifier: Apache-2.0
// Which procedures write. Interfaces route a statement by this before they have a schema.
// Layer: cypher. Threads: any.
#pragma once

#include <algorithm>
#include <atomic>
#include <string_view>

namespace braid::cypher {

inline bool is_writing_procedure(std::string_view name) {
  return name.starts_with("apoc.create.") || name.starts_with("apoc.merge.") ||
         name.starts_with("apoc.refactor.") || name.starts_with("db.create.") ||
         name == "apoc.cypher.doIt" || name == "apoc.cypher.runWrite" ||
         name == "apoc.cypher.runMany" || (name.starts_with("gds.") && name.ends_with(".write"));
}

/// A command changes no rows of its statement, but makes a commit of its own.
inline constexpr std::string_view kCommandProcedures[] = {"apoc.schema.assert",
                                                          "apoc.periodic.iterate"};

/// Knows the commands in `braid.*`. The layer that defines them sets it at startup.
inline std::atomic<bool (*)(std::string_view)> is_added_command{nullptr};

inline bool is_command_procedure(std::string_view name) {
  const auto is_added = is_added_command.load();
  if (is_added != nullptr && name.starts_with("braid.") && is_added(name)) return true;
  return std::ranges::count(kCommandProcedures, name) > 0;
}

}  // namespace braid::cypher
