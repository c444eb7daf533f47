// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/lost_references.h"

#include <algorithm>
#include <string>

#include "storage/table/foreign_keys.h"

namespace braid::merge {
namespace {

Status drop_edges_of_value(const CorrectedSides& sides, const schema::Reference& reference,
                           const std::string& owner, Side side, const RowSight& sight,
                           Draft& draft) {
  const schema::NodeType& type = *reference.owner->type;
  const MergedTable& edges = sides.tables.at(reference.table->id);
  BRAID_ASSIGN(const MaybeRow own, sides.tables.at(type.id).row(side, owner, {}));
  BRAID_ASSIGN(const MaybeRow merged, draft.peek(type.id, owner));
  if (!own || !merged || !table::RowFields(type, *own).has_label(reference.owner->label))
    return Unit{};
  const auto lost = table::possible_keys(reference, table::RowFields(type, *own));
  const auto kept = table::possible_keys(reference, table::RowFields(type, *merged));
  BRAID_ASSIGN(const auto ids, edges.edges_at(side, owner, table::direction_of(reference)));
  for (const std::string& id : ids) {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, edges.rows(id));
    if (!rows[side] || rows[kBase] || rows[opposite(side)] ||
        !table::is_edge_of(reference, *rows[side]))
      continue;
    BRAID_ASSIGN(const MaybeRow target,
                 sides.tables.at(reference.target->type->id)
                     .row(side, table::target_of(reference, *rows[side]), {}));
    const std::string key = target ? table::referred_key(reference, *target) : "";
    if (std::ranges::count(lost, key) == 0 || std::ranges::count(kept, key) > 0) continue;
    BRAID_TRY(sight.require(edges, id));
    BRAID_ASSIGN(Draft::Row* const row, draft.row(reference.table->id, id));
    row->after.reset();
  }
  return Unit{};
}

}  // namespace

bool have_same_column(const schema::Reference& reference, const MaybeRow& one,
                      const MaybeRow& other) {
  return std::ranges::all_of(reference.column.key, [&](const std::string& name) {
    const auto text_in = [&](const MaybeRow& row) {
      return table::key_text_of(row ? table::RowFields(*reference.owner->type, *row).find(name)
                                    : nullptr);
    };
    return text_in(one) == text_in(other);
  });
}

Status drop_edges_of_lost_values(const CorrectedSides& sides, const RowSight& sight, Draft& draft) {
  for (const schema::Reference& each : draft.schema().bindings().references()) {
    const MergedTable& nodes = sides.tables.at(each.owner->type->id);
    BRAID_ASSIGN(history::IdMerge owners, sides.candidates(nodes, kTheirs));
    BRAID_TRY(visit_ids(draft.store(), owners, [&](const std::string& id) -> Status {
      BRAID_ASSIGN(const Sides<MaybeRow> rows, nodes.rows(id));
      if (have_same_column(each, rows[kBase], rows[kOurs]) ||
          have_same_column(each, rows[kBase], rows[kTheirs]) ||
          have_same_column(each, rows[kOurs], rows[kTheirs]))
        return Unit{};
      for (const Side side : {kOurs, kTheirs})
        BRAID_TRY(drop_edges_of_value(sides, each, id, side, sight, draft));
      return Unit{};
    }));
  }
  return Unit{};
}

}  // namespace braid::merge
