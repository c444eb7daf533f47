// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/change_checks.h"

#include <algorithm>

#include "base/env/cap.h"
#include "storage/table/edge_tables.h"
#include "storage/table/effects.h"

namespace braid::merge {

Result<bool> check_own_values(const schema::RecordType& type, const table::RowImage& row,
                              Draft& draft) {
  if (check_values(type, row, draft.store())) return true;
  BRAID_ASSIGN(Draft::Row* const invalid, draft.row(type.id, row.id));
  invalid->is_rechecked = true;
  if (!is_mistyped(type, row)) return true;
  // After a repair, all of its tuples are new.
  if (invalid->before) std::ranges::fill(invalid->before->row.values, Value());
  return false;
}

ChangeCheck::ChangeCheck(const MergedRows& merged, Draft& draft, table::SpillMap* new_holders)
    : merged_(merged), draft_(draft), new_holders_(new_holders) {
  for (const schema::EdgeType& edge : merged.schema().edge_types()) {
    if (!merged.is_aligned(edge.id)) unaligned_edges_.push_back(&edge);
  }
}

bool ChangeCheck::concerns(TableId table, std::uint64_t removed) const {
  const schema::Schema& schema = merged_.schema();
  return !merged_.is_aligned(table) ||
         std::ranges::any_of(unaligned_edges_, [&](const schema::EdgeType* edge) {
           if (schema.from_type(*edge).id == table) return removed > 0 || edge->cardinality.min > 0;
           return schema.to_type(*edge).id == table && removed > 0;
         });
}

Status ChangeCheck::check(schema::TypeRef type, const table::RowImage* before,
                          const table::RowImage* after) {
  if (!type.is_edge && (before == nullptr) != (after == nullptr))
    BRAID_TRY(check_edges_at(type->id, (after != nullptr ? after : before)->id, after == nullptr));
  if (merged_.is_aligned(type->id)) return Unit{};
  if (after != nullptr) {
    BRAID_ASSIGN(const bool has_tuples, check_own_values(*type.record, *after, draft_));
    if (has_tuples) BRAID_TRY(check_uniques(*type.record, before, *after));
  }
  return type.is_edge ? check_edge(*type.edge(), before, after) : Unit{};
}

Status ChangeCheck::check_uniques(const schema::RecordType& type, const table::RowImage* before,
                                  const table::RowImage& after) {
  for (const std::uint32_t i : table::uniques_for(type, after)) {
    const auto tuple = table::unique_tuple(type, type.uniques[i], after);
    const bool is_indexed =
        before != nullptr && std::ranges::count(merged_.alignment(type.id).new_indexes, i) == 0;
    if (!tuple || (is_indexed && table::unique_tuple(type, type.uniques[i], *before) == tuple))
      continue;
    BRAID_ASSIGN(const auto holders, merged_.holders(type.id, i, *tuple));
    for (const std::string& holder : holders) {
      if (holder == after.id) continue;
      BRAID_TRY(draft_.row(type.id, holder));
      BRAID_TRY(draft_.row(type.id, after.id));
    }
    if (new_holders_ != nullptr) BRAID_TRY(new_holders_->set_text({type.id, *tuple, i}, after.id));
  }
  return Unit{};
}

Status ChangeCheck::check_edge(const schema::EdgeType& type, const table::RowImage* before,
                               const table::RowImage* after) {
  const auto is_kept = [&](std::string table::RowImage::* end) {
    return before != nullptr && after != nullptr && before->*end == after->*end &&
           !merged_.alignment(type.id).rechecks_endpoints;
  };
  const schema::Schema& schema = merged_.schema();
  for (const auto& [nodes, end] : {std::pair(schema.from_type(type).id, &table::RowImage::src),
                                   std::pair(schema.to_type(type).id, &table::RowImage::dst)}) {
    if (after == nullptr || is_kept(end)) continue;
    BRAID_ASSIGN(const bool exists, merged_.exists(nodes, after->*end));
    if (!exists) BRAID_TRY(draft_.row(type.id, after->id));
  }
  if (!type.cardinality.limits() || is_kept(&table::RowImage::src)) return Unit{};
  if (before != nullptr) BRAID_TRY(check_source(type, before->src));
  return after != nullptr ? check_source(type, after->src) : Unit{};
}

Status ChangeCheck::check_edges_at(TableId nodes, const std::string& id, bool is_removed) {
  const schema::Schema& schema = merged_.schema();
  for (const schema::EdgeType* const type : unaligned_edges_) {
    if (!is_removed && type->cardinality.min > 0 && schema.from_type(*type).id == nodes)
      BRAID_TRY(check_source(*type, id));
    for (const auto& [end, direction] :
         {std::pair(schema.from_type(*type).id, state::Direction::kOut),
          std::pair(schema.to_type(*type).id, state::Direction::kIn)}) {
      if (!is_removed || end != nodes) continue;
      BRAID_ASSIGN(const auto edges, merged_.edges(type->id, id, direction));
      for (const std::string& edge : edges) BRAID_TRY(draft_.row(type->id, edge));
    }
  }
  return Unit{};
}

Status ChangeCheck::check_source(const schema::EdgeType& type, const std::string& node) {
  constexpr env::Cap kHubsMax{65'536, 2, env::Beyond::kSpills};
  const auto tables = table::tables_with_same_source(merged_.schema(), type);
  const TableId first = tables.front()->id;
  if (hubs_.contains({first, node})) return Unit{};
  std::uint64_t count = 0;
  std::uint64_t examined = 0;
  for (const schema::EdgeType* const counted : tables) {
    BRAID_ASSIGN(const auto edges,
                 merged_.edges(counted->id, node, state::Direction::kOut, &examined));
    count += edges.size();
  }
  if (hubs_.size() == kHubsMax()) {
    hubs_.clear();
    hub_edges_min_ *= 2;
  }
  if (examined >= hub_edges_min_) hubs_.emplace(first, node);
  if (count >= type.cardinality.min && count <= type.cardinality.max.value_or(count)) return Unit{};
  BRAID_ASSIGN(const bool exists, merged_.exists(merged_.schema().from_type(type).id, node));
  // If a missing node has edges, a repair may restore it.
  return exists || count > 0 ? draft_.recheck_source(first, node) : Unit{};
}

}  // namespace braid::merge
