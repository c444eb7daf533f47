// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_exactness.h"

#include <algorithm>
#include <array>
#include <memory>
#include <set>
#include <string>

#include "base/env/cap.h"
#include "base/util/error_reason.h"

namespace braid::merge::undo {

bool prevents_recomputing(const Error& error) {
  return is_obstacle(error) || error.code() == ErrorCode::resource_limit;
}

Error cannot_recompute(const Error& cause, std::string_view problem, std::string_view remedy) {
  const std::string* const resource = cause.detail("resource");
  const bool lacks_memory = resource != nullptr && resource->ends_with("memory_bytes");
  if (cause.code() == ErrorCode::resource_limit && !lacks_memory) return cause;
  std::string message = std::string(problem) + ": ";
  std::string advice;
  if (lacks_memory) {
    message += "it exceeds the memory limit";
    advice = "repeat it with more memory (BRAID_MEMORY_MIB, or the server's limit); or ";
  } else if (cause.code() == ErrorCode::history_reclaimed) {
    message += "a version in between has expired";
  } else {
    message += cause.message();
  }
  return base::rewritten(cause, message, base::without_detail(cause, "remedy").details())
      .with("remedy", advice + std::string(remedy));
}

Result<bool> are_disjoint(Versions& versions, const std::vector<const Commit*>& own,
                          const std::vector<const Commit*>& others) {
  constexpr env::Cap kCommitsAtOnce{256, 2, env::Beyond::kSpills};
  std::set<TableId> tables;
  for (const Commit* const commit : own)
    tables.insert(commit->tables.begin(), commit->tables.end());
  IdsByTable own_ids;
  for (const Commit* const commit : others) {
    for (const TableId table : tables) {
      BRAID_TRY(versions.check_ids(commit->catalog, table));
      if (std::ranges::count(commit->tables, table) +
              std::ranges::count(commit->joined, table, &commit::JoinedRow::table) >
          0)
        own_ids[table];
    }
  }
  for (const Commit* const commit : own) {
    BRAID_ASSIGN(const bool is_known, versions.graph().add_written(*commit, 0, own_ids));
    if (!is_known) return false;
  }
  for (std::size_t first = 0; first < others.size(); first += kCommitsAtOnce()) {
    IdsByTable ids = own_ids;
    for (std::size_t i = first; i < std::min(others.size(), first + kCommitsAtOnce()); ++i) {
      BRAID_ASSIGN(const bool is_known, versions.graph().add_written(*others[i], 1, ids));
      if (!is_known) return false;
      for (const commit::JoinedRow& row : others[i]->joined) {  // a merge need not write such a row
        if (!ids.contains(row.table)) continue;
        const auto joined = std::make_shared<history::ChargedIds>(versions.graph().store());
        BRAID_TRY(joined->insert(row.id));
        ids.at(row.table).add(1, joined);
      }
    }
    for (auto& [table, merged] : ids) {
      constexpr std::array<std::size_t, 2> kGroups{0, 1};
      std::vector<std::size_t> tags;
      BRAID_ASSIGN(const auto shared, merged.next_shared(versions.graph().store(), kGroups, tags));
      if (shared) return false;
    }
  }
  return true;
}

}  // namespace braid::merge::undo
