// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/planned_rows.h"

#include <optional>
#include <utility>

#include "txn/history/diff.h"
#include "txn/history/shown_rows.h"

namespace braid::merge {

Result<std::vector<RowDiff>> first_planned_rows(const history::CommitView& target,
                                                const PlannedCommit& planned, std::size_t limit) {
  const schema::Schema& earlier = target.image.schema();
  const schema::Schema& later = planned.catalog != nullptr ? planned.catalog->schema() : earlier;
  std::vector<RowDiff> rows;
  for (const table::TableChanges& changes : planned.rows.built.changes.tables) {
    const schema::TypeRef type{table::type_of(later, changes.table),
                               later.edge_type(changes.table) != nullptr};
    if (!type) continue;
    const schema::RecordType* const old = table::type_of(earlier, changes.table);
    const schema::TypeRef old_type{old != nullptr ? old : type.record, type.is_edge};
    const schema::Pairing properties = schema::pair_properties(*old_type.record, *type.record);
    for (const table::RowChange& change : changes.rows) {
      if (rows.size() == limit) return rows;
      std::optional<table::StoredRow> before;
      table::RowImage after = change.row;
      const bool stays = change.kind != table::ChangeKind::remove;
      if (old != nullptr) {
        BRAID_ASSIGN(before, target.image.row(changes.table, change.row.id));
        if (stays && old == type.record) BRAID_TRY(target.image.resolve(changes.table, after));
      }
      if (!before && !stays) continue;
      auto row = history::compare_rows({old_type, before ? &before->row : nullptr},
                                       {type, stays ? &after : nullptr}, properties);
      if (!row) continue;
      history::set_endpoint_types(later, changes.table, *row);
      rows.push_back(*std::move(row));
    }
  }
  return rows;
}

}  // namespace braid::merge
