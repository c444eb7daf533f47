// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merged_rows.h"

#include <algorithm>
#include <map>
#include <utility>

#include "storage/table/effects.h"
#include "txn/merge/row_merge.h"

namespace braid::merge {

bool is_mistyped(const schema::RecordType& type, const table::RowImage& row) {
  for (std::size_t i = 0; i < row.values.size(); ++i) {
    if (!table::check_assigned(type, i, row.values[i])) return true;
  }
  return false;
}

Status RowVersions::seek(const std::string& id) {
  for (OrderedLookup& side : sides_) BRAID_TRY(side.seek(id));
  return Unit{};
}

Result<Sides<MaybeRow>> RowVersions::rows() const {
  Sides<MaybeRow> out;
  for (const Side side : {kBase, kOurs, kTheirs}) {
    BRAID_ASSIGN(out[side], sides_[side].row());
  }
  return out;
}

MergedRows MergedRows::with_ours(const table::Image& ours) const {
  MergedRows later = *this;
  later.images_[kOurs] = &ours;
  return later;
}

Result<MaybeRow> MergedRows::combine(TableId table, const std::string& id,
                                     Sides<MaybeRow> rows) const {
  Conflicts unreported = new_conflicts();
  return merge_row(tables_.at(table), id, std::move(rows), {}, unreported);
}

Result<MergedChange> MergedRows::change(TableId table, const std::string& id) const {
  Conflicts unreported = new_conflicts();
  return merge_stored_row(tables_.at(table), image(kOurs), id, unreported);
}

Result<MaybeRow> MergedRows::row(TableId table, const std::string& id) const {
  BRAID_TRY(store_.step_row());
  if (!is_aligned(table)) {
    BRAID_ASSIGN(MergedChange merged, change(table, id));
    return std::move(merged.after);
  }
  RowVersions found = versions(table);
  BRAID_TRY(found.seek(id));
  if (!found.is_written(kOurs)) return found.of(kTheirs).row();
  if (!found.is_written(kTheirs)) return found.of(kOurs).row();
  BRAID_ASSIGN(Sides<MaybeRow> rows, found.rows());
  return combine(table, id, std::move(rows));
}

Result<bool> MergedRows::exists(TableId table, const std::string& id) const {
  int count = 0;
  for (const Side side : {kOurs, kTheirs}) {
    if (!type_on(side, table)) break;
    BRAID_ASSIGN(const auto found, image(side).find(type_on(side, table)->id, id));
    if (!found) break;
    if (++count == 2) return true;
  }
  BRAID_ASSIGN(const MaybeRow merged, row(table, id));
  return merged.has_value();
}

Result<std::vector<std::string>> MergedRows::edges(TableId table, const std::string& node,
                                                   state::Direction direction,
                                                   std::uint64_t* examined) const {
  std::map<std::string, int> side_counts;
  for (const Side side : {kOurs, kTheirs}) {
    if (!type_on(side, table)) continue;
    BRAID_TRY(image(side).edges(type_on(side, table)->id, node, direction,
                                [&](const table::AdjacentEdge& edge) {
                                  ++side_counts[std::string(edge.id)];
                                  return store_.step_row();
                                }));
  }
  if (examined != nullptr) *examined += side_counts.size();
  std::vector<std::string> ids;
  for (const auto& [id, count] : side_counts) {
    if (count == 1) {
      BRAID_ASSIGN(const MaybeRow edge, row(table, id));
      if (!edge || (direction == state::Direction::kOut ? edge->src : edge->dst) != node) continue;
    }
    ids.push_back(id);
  }
  return ids;
}

Result<std::vector<std::string>> MergedRows::holders(TableId table, std::uint32_t constraint,
                                                     const std::string& tuple) const {
  const schema::RecordType& type = *tables_.at(table).type().record;
  Sides<std::optional<std::string>> candidates;
  for (const Side side : {kOurs, kTheirs}) {
    const schema::TypeRef own = type_on(side, table);
    if ((side == kOurs || is_aligned(table)) && own && own->id == table &&
        keeps_unique_index(*own.record, type, constraint)) {
      BRAID_ASSIGN(candidates[side], image(side).unique_holder(table, constraint, tuple));
    }
  }
  BRAID_ASSIGN(const auto unindexed, new_holders_.get_text({table, tuple, constraint}));
  std::vector<std::string> ids;
  for (const auto& id : {candidates[kOurs], candidates[kTheirs], unindexed}) {
    if (!id || std::ranges::count(ids, *id) > 0) continue;
    BRAID_ASSIGN(const MaybeRow merged, row(table, *id));
    if (merged && !is_mistyped(type, *merged) &&
        table::unique_tuple(type, type.uniques[constraint], *merged) == tuple)
      ids.push_back(*id);
  }
  return ids;
}

}  // namespace braid::merge
