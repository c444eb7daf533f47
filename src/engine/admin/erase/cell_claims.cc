// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/cell_claims.h"

#include "txn/commit/marks_record.h"
#include "txn/load/erased_keys.h"
#include "txn/load/suppliers.h"

namespace braid::engine {

void CellClaims::note(const std::vector<table::Mark>& marks) {
  for (const table::Mark& mark : marks) {
    if (mark.kind != table::MarkKind::kSupplied) continue;
    if (mark.table != TableId{}) {
      if (mark.row != 0) claims_[mark.table].insert(mark.row);
    } else if (const auto all = write::Suppliers::decode(mark.detail)) {  // or it is a load's trace
      for (const auto& [id, supplier] : all->by_id) sources_.insert(id);
    }
  }
}

Status CellClaims::read(const log::Record& record) {
  BRAID_ASSIGN(const auto marks, commit::marks_of(record));
  note(marks);
  return Unit{};
}

Status CellClaims::add_to(ErasedEntity& entity, const state::State& state, std::uint64_t salt) {
  const auto note_entry = [&](std::string_view key, std::string_view value) -> Status {
    BRAID_ASSIGN(const auto marks, table::marks_of_entry(key, value));
    note(marks);
    return Unit{};
  };
  for (const auto& [table, ids] : entity.rows)
    BRAID_TRY(visit_state(state, table_key_prefix(state::KeyFamily::mark, table), note_entry));
  if (claims_.empty()) return Unit{};
  BRAID_TRY(visit_state(state, table_key_prefix(state::KeyFamily::mark, {}), note_entry));
  for (const auto& [table, row] : entity.hashed_rows(salt)) {
    const auto stored = claims_.find(table);
    if (stored == claims_.end()) continue;
    for (const std::uint64_t source : sources_) {
      const std::uint64_t key = write::cell_claim_key(salt, row, source);
      if (stored->second.contains(key)) entity.marked.emplace(table, key);
    }
  }
  return Unit{};
}

}  // namespace braid::engine
