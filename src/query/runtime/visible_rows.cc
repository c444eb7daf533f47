// SPDX-License-Identifier: Apache-2.0
// Applies row-level security to whole tables.
#include <algorithm>
#include <vector>

#include "query/runtime/views.h"
#include "storage/table/row_filter.h"

namespace braid::exec {
namespace {

/// For how many row filters the views of one image are cached.
constexpr std::size_t kRestrictedViewsMax = 32;

struct Visibility {
  table::RowBits base;
  std::vector<bool> deltas;
};

Result<Visibility> test_rules(const table::Image& image, TableId table,
                              const table::NumberedRows& all, const table::MayGoOn& may_go_on) {
  Visibility visible;
  BRAID_ASSIGN(visible.base, image.filter()->test_fragments(image, table, all.base(), may_go_on));
  std::vector<table::RowFilter::Row> live;
  for (const auto& delta : all.deltas()) {
    if (delta.is_live) live.push_back({&delta.row});
  }
  BRAID_ASSIGN(const std::vector<bool> passed, image.filter()->test(image, table, live));
  auto next = passed.begin();
  for (const auto& delta : all.deltas()) visible.deltas.push_back(delta.is_live && *next++);
  return visible;
}

/// Hides the edges whose source (kOut) or target (kIn) is not live in `nodes`.
Status hide_dangling_edges(const table::NumberedRows& edges,
                           const index::FragmentTopology& topology,
                           const table::NumberedRows& nodes, state::Direction direction,
                           Visibility& visible) {
  const auto has_endpoint = [&](const table::RowImage& edge) {
    return nodes.find(direction == state::Direction::kOut ? edge.src : edge.dst) != table::kNoRow;
  };
  for (table::RowNumber node = 0; node < nodes.base()->end(); ++node) {
    if (nodes.is_live(node)) continue;
    for (const table::RowNumber edge : topology.range(direction, node).edges)
      visible.base.clear(edge);
  }
  for (const table::RowNumber edge : topology.unresolved()) {
    const table::RowBlock& block = edges.base()->block_of(edge);
    BRAID_ASSIGN(const auto stored,
                 block.source->read({static_cast<std::uint32_t>(block.batch), edge - block.first}));
    if (!has_endpoint(stored.row)) visible.base.clear(edge);
  }
  for (std::size_t i = 0; i < visible.deltas.size(); ++i)
    visible.deltas[i] = visible.deltas[i] && has_endpoint(edges.deltas()[i].row);
  return Unit{};
}

}  // namespace

std::shared_ptr<ImageViews> ImageViews::restricted(
    const std::shared_ptr<const table::RowFilter>& filter) {
  const env::Lock lock(mutex_);
  const auto found = std::find_if(restricted_.begin(), restricted_.end(),
                                  [&](const auto& entry) { return entry.first == filter; });
  if (found != restricted_.end()) {
    restricted_.splice(restricted_.begin(), restricted_, found);
  } else {
    restricted_.emplace_front(filter, std::make_shared<ImageViews>(views_));
    if (restricted_.size() > kRestrictedViewsMax) restricted_.pop_back();
  }
  return restricted_.front().second;
}

Result<std::shared_ptr<const table::NumberedRows>> ImageViews::visible_rows(
    const table::Image& image, TableId table, const table::NumberedRows& all,
    const table::MayGoOn& may_go_on) {
  BRAID_ASSIGN(Visibility visible, test_rules(image, table, all, may_go_on));
  const schema::Schema& schema = image.schema();
  const schema::EdgeType* const edge = schema.edge_type(table);
  if (edge == nullptr) return all.restricted(visible.base, visible.deltas);
  table::VisibilityReads* const reads = image.visibility_reads();
  if (reads != nullptr && image.filter()->has_rules(table)) reads->add_table(table);
  for (const auto& [endpoints, direction] :
       {std::pair(schema.from_type(*edge).id, state::Direction::kOut),
        std::pair(schema.to_type(*edge).id, state::Direction::kIn)}) {
    if (!image.may_hide(endpoints)) continue;
    if (reads != nullptr) reads->add_table(endpoints);
    BRAID_ASSIGN(const auto nodes, rows(image, endpoints, may_go_on));
    if (!nodes->has_hidden_rows()) continue;
    BRAID_ASSIGN(const auto stored, views_.fragment_topology(image, *edge, may_go_on));
    BRAID_TRY(hide_dangling_edges(all, *stored, *nodes, direction, visible));
  }
  return all.restricted(visible.base, visible.deltas);
}

}  // namespace braid::exec
