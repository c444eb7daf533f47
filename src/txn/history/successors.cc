// SPDX-License-Identifier: Apache-2.0
#include "txn/history/successors.h"

#include <set>

#include "storage/table/row_hash.h"

namespace braid::history {

Result<std::optional<std::string>> Successors::next(TableId table, std::uint64_t row,
                                                    const Lineage& since) {
  const AncestryIndex& index = reach_.index();
  BRAID_ASSIGN(const auto marks, index.marks(table::MarkKind::kJoined, table, row,
                                             {manifest::kMainIncarnation, {}, table::kNoLimit}));
  for (const table::Mark& mark : marks) {
    table::JoinEnd end = table::JoinEnd::decode(mark.detail);
    if (!end.is_earlier) continue;
    BRAID_ASSIGN(const bool is_contained, index.contains(lineage_, mark.origin));
    BRAID_ASSIGN(const bool is_old, index.contains(since, mark.origin));
    if (!is_contained || is_old) continue;
    if (!omitted_) {
      BRAID_ASSIGN(omitted_, reach_.omissions());
    }
    if (omitted_ && !omitted_->has(mark.origin)) return std::optional(std::move(end.other_id));
  }
  return std::optional<std::string>();
}

Result<bool> Successors::has_any(TableId table, std::uint64_t row) {
  BRAID_ASSIGN(const auto first, next(table, row, {}));
  return first.has_value();
}

Result<std::optional<std::string>> Successors::find(TableId table, std::uint64_t row,
                                                    const Exists& exists, const Lineage& since) {
  const std::uint64_t salt = table::content_hash_salt(reach_.index().store().graph);
  for (std::set<std::uint64_t> seen; seen.insert(row).second;) {
    BRAID_ASSIGN(std::optional<std::string> id,
                 next(table, row, seen.size() == 1 ? since : Lineage()));
    if (!id) break;
    BRAID_ASSIGN(const bool is_there, exists(*id));
    if (is_there) return id;
    row = table::row_mark_hash(salt, *id);
  }
  return std::optional<std::string>();
}

}  // namespace braid::history
