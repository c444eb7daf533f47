// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/change_summary.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/table/schemaless_row.h"

namespace braid::merge {

table::RowChange ChangeSummary::add(schema::TypeRef type,
                                    const std::optional<table::StoredRow>& before,
                                    std::optional<table::RowImage>&& after) {
  TypeChange& total =
      totals_.of(table::shown_type_name(*type.record, after ? *after : before->row), type.is_edge);
  if (!before) {
    total.inserted += 1;
    return {table::ChangeKind::insert, {}, *std::move(after)};
  }
  const table::RowImage& old = before->row;
  if (!after) {
    total.deleted += 1;
    return {table::ChangeKind::remove,
            before->stamp,
            {old.id, old.src, old.dst, std::vector<Value>(type->properties.size())}};
  }
  total.updated += old != *after ? 1 : 0;
  if (old.src != after->src)
    moved_edges_.push_back({type->id, old.id, old.src, state::Direction::kOut});
  if (old.dst != after->dst)
    moved_edges_.push_back({type->id, old.id, old.dst, state::Direction::kIn});
  return {table::ChangeKind::update, before->stamp, *std::move(after)};
}

void ChangeSummary::add(ChangeSummary&& other) {
  std::ranges::move(other.moved_edges_, std::back_inserter(moved_edges_));
  for (const TypeChange& part : std::move(other.totals_).take()) {
    TypeChange& total = totals_.of(part.type, part.is_edge);
    total.inserted += part.inserted;
    total.updated += part.updated;
    total.deleted += part.deleted;
  }
}

FinishedRows ChangeSummary::finish() && {
  FinishedRows out;
  out.moved_edges = std::move(moved_edges_);
  out.totals = std::move(totals_).take();
  std::erase_if(out.totals, [](const TypeChange& total) {
    return total.inserted + total.updated + total.deleted == 0;
  });
  table::RowCounts& counts = out.built.counts;
  for (const TypeChange& total : out.totals) {
    (total.is_edge ? counts.edges_inserted : counts.nodes_inserted) += total.inserted;
    (total.is_edge ? counts.edges_updated : counts.nodes_updated) += total.updated;
    (total.is_edge ? counts.edges_deleted : counts.nodes_deleted) += total.deleted;
  }
  return out;
}

}  // namespace braid::merge
