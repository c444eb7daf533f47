// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/erased_marks.h"

#include <algorithm>
#include <optional>

#include "storage/table/row_hash.h"
#include "txn/history/edge_moves.h"

namespace braid::engine {

ErasedMarks::ErasedMarks(const GraphId& graph, const ErasedEntity& entity)
    : salt_(table::content_hash_salt(graph)) {
  for (const IdsByTable* const tables : {&entity.named, &entity.rows}) {
    for (const auto& [table, ids] : *tables) {
      tables_.insert(table);
      for (const std::string& id : ids) rows_.emplace(table, table::row_mark_hash(salt_, id));
    }
  }
}

bool ErasedMarks::contains(const table::Mark& mark) const {
  const auto is_erased = [&](std::uint64_t row) { return rows_.contains({mark.table, row}); };
  if (is_erased(mark.row)) return true;
  if (mark.kind == table::MarkKind::kMoved)
    return std::ranges::any_of(history::successors_in(mark.detail), is_erased);
  return mark.kind == table::MarkKind::kJoined &&
         is_erased(table::row_mark_hash(salt_, table::JoinEnd::decode(mark.detail).other_id));
}

Result<std::string> ErasedMarks::redacted(std::string_view section) const {
  BRAID_ASSIGN(std::vector<table::Mark> marks, table::decode_marks(section));
  std::erase_if(marks, [this](const table::Mark& mark) { return contains(mark); });
  return marks.empty() ? std::string() : table::encode(marks);
}

Result<bool> ErasedMarks::is_in_entry(std::string_view key, std::string_view value) const {
  BRAID_ASSIGN(const auto marks, table::marks_of_entry(key, value));
  return std::ranges::any_of(marks, [this](const table::Mark& mark) { return contains(mark); });
}

Status ErasedMarks::append_removals(const state::State& state,
                                    std::vector<state::StateWrite>& writes) const {
  const auto remove = [&](std::string_view key, std::string_view value) -> Status {
    BRAID_ASSIGN(const bool is_removed, is_in_entry(key, value));
    if (is_removed) writes.push_back({std::string(key), std::nullopt});
    return Unit{};
  };
  for (const TableId table : tables_)
    BRAID_TRY(visit_state(state, table_key_prefix(state::KeyFamily::mark, table), remove));
  return Unit{};
}

}  // namespace braid::engine
