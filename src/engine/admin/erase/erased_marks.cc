// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/erased_marks.h"

#include <algorithm>
#include <optional>

#include "storage/table/row_hash.h"
#include "txn/history/edge_moves.h"

namespace braid::engine {

ErasedMarks::ErasedMarks(const GraphId& graph, const ErasedEntity& entity)
    : entity_(entity), salt_(table::content_hash_salt(graph)), rows_(entity.hashed_rows(salt_)) {
  for (const auto& [table, row] : rows_) tables_.insert(table);
}

bool ErasedMarks::contains(const table::Mark& mark) const {
  const auto is_erased = [&](std::uint64_t row) { return rows_.contains({mark.table, row}); };
  if (is_erased(mark.row)) return true;
  if (mark.kind == table::MarkKind::kMoved)
    return std::ranges::any_of(history::successors_in(mark.detail), is_erased);
  return mark.kind == table::MarkKind::kJoined &&
         is_erased(table::row_mark_hash(salt_, table::JoinEnd::decode(mark.detail).other_id));
}

bool ErasedMarks::is_looked_up(const table::PatternPart& part, std::uint64_t key) const {
  const auto [known, is_new] = keys_.try_emplace(part);
  std::set<std::uint64_t>& keys = known->second;
  if (!is_new) return keys.contains(key);
  for (const auto& [naming, row] : entity_.versions) {
    if (const auto own = naming.key_of(row, {.keys = part.keys}, salt_)) keys.insert(*own);
  }
  for (const auto& [table, ids] : entity_.named) {
    for (const std::string& id : ids) {
      table::LookupKey by_id(salt_);
      by_id.add_text(part.keys.front(), id);
      keys.insert(by_id.value());
    }
  }
  return keys.contains(key);
}

Result<bool> ErasedMarks::redact_footprints(std::vector<table::Mark>& marks) const {
  bool has_any = false;
  for (table::Mark& mark : marks) {
    if (mark.kind != table::MarkKind::kFootprint) continue;
    BRAID_ASSIGN(table::CommitFootprint footprint, table::decode_footprint(mark.detail));
    std::erase_if(footprint.rows, [&](table::UsedRows& group) {
      const auto is_erased = [&](std::uint64_t row) { return rows_.contains({group.table, row}); };
      return std::erase_if(group.rows, is_erased) > 0 && group.rows.empty();
    });
    for (table::PatternReads& pattern : footprint.patterns) {
      // The key 0 finds no row.
      for (auto key = pattern.keys.begin(); key != pattern.keys.end();) {
        for (const table::PatternPart& part : pattern.shape.parts) {
          if (part.keys.empty()) continue;
          if (is_looked_up(part, *key)) *key = 0;
          ++key;
        }
      }
    }
    std::string rest = table::encode(footprint);
    has_any = has_any || rest != mark.detail;
    mark.detail = std::move(rest);
  }
  return has_any;
}

Result<std::string> ErasedMarks::redacted(std::string_view section) const {
  BRAID_ASSIGN(std::vector<table::Mark> marks, table::decode_marks(section));
  std::erase_if(marks, [this](const table::Mark& mark) { return contains(mark); });
  BRAID_TRY(redact_footprints(marks));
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
  const auto redact = [&](std::string_view key, std::string_view value) -> Status {
    BRAID_ASSIGN(std::vector<table::Mark> marks, table::marks_of_entry(key, value));
    BRAID_ASSIGN(const bool is_changed, redact_footprints(marks));
    if (is_changed) writes.push_back({std::string(key), table::entry_value(marks)});
    return Unit{};
  };
  BRAID_TRY(visit_state(state, table_key_prefix(state::KeyFamily::mark, {}), redact));
  return Unit{};
}

}  // namespace braid::engine
