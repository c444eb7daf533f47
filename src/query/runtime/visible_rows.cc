// SPDX-License-Identifier: Apache-2.0
// Applies row-level security to whole tables. After a commit only the changed rows are tested,
// unless a node became visible or hidden, which also affects unchanged edges.
#include <algorithm>
#include <array>
#include <bit>
#include <vector>

#include "query/runtime/views.h"
#include "storage/table/row_filter.h"

namespace braid::exec {
namespace {

/// For how many row filters the views of one image are cached.
constexpr std::size_t kRestrictedViewsMax = 32;

struct FilteredRows {
  table::NumberedRows::Pointer all;
  table::NumberedRows::Pointer visible;
};

struct VisibleRows {
  std::shared_ptr<const table::RowFilter> filter;
  FilteredRows rows;
  /// The sources and targets of an edge table; null if they have no rules.
  std::array<FilteredRows, 2> ends;
};

bool follows_from(const FilteredRows& now, const FilteredRows& earlier) {
  return now.all->is_comparable_to(*earlier.all) && now.all->keeps_numbers_of(*earlier.all);
}

/// Whether each node that exists in both is visible in both or in neither.
bool keeps_visibility(const FilteredRows& now, const FilteredRows& earlier) {
  if (now.all == nullptr) return true;
  return follows_from(now, earlier) &&
         std::ranges::all_of(now.all->changed_since(*earlier.all), [&](table::RowNumber row) {
           return row >= earlier.all->end() || !earlier.all->is_live(row) ||
                  !now.all->is_live(row) ||
                  now.visible->is_live(row) == earlier.visible->is_live(row);
         });
}

/// Hides the edges of fragments whose source (kOut) or target (kIn) is hidden.
Status hide_dangling_edges(const index::Topology& topology, state::Direction direction,
                           const FilteredRows& nodes, table::RowBits& visible) {
  std::vector<table::RowNumber> buffer;
  for (table::RowNumber word = 0; word <= nodes.all->end() / 64; ++word) {
    std::uint64_t hidden = nodes.all->live_word(word) & ~nodes.visible->live_word(word);
    for (; hidden != 0; hidden &= hidden - 1) {
      const auto node = 64 * word + static_cast<table::RowNumber>(std::countr_zero(hidden));
      BRAID_ASSIGN(const auto range, topology.read(direction, node, table::kNoRow, buffer));
      for (const table::RowNumber edge : range.edges) {
        if (edge < topology.tables().edges->base()->end()) visible.clear(edge);
      }
    }
  }
  return Unit{};
}

Result<std::vector<bool>> test_changed_rows(const table::Image& image, TableId table,
                                            const VisibleRows& view,
                                            std::span<const table::RowNumber> changed) {
  std::vector<table::RowFilter::Row> live;
  for (const table::RowNumber row : changed) {
    if (const table::RowImage* const delta = view.rows.all->delta(row)) live.push_back({delta});
  }
  BRAID_ASSIGN(const std::vector<bool> passed, image.filter()->test(image, table, live));
  const auto has_end = [&](std::size_t side, const std::string& id) {
    return view.ends[side].all == nullptr || view.ends[side].visible->find(id) != table::kNoRow;
  };
  std::vector<bool> visible;
  auto next = passed.begin();
  for (const table::RowNumber row : changed) {
    const table::RowImage* const delta = view.rows.all->delta(row);
    visible.push_back(delta != nullptr && *next++ && has_end(0, delta->src) &&
                      has_end(1, delta->dst));
  }
  return visible;
}

/// `earlier` may be null, and `topology` is null unless an endpoint is hidden.
Result<table::NumberedRows::Pointer> apply_row_rules(const table::Image& image, TableId table,
                                                     const VisibleRows& view,
                                                     const VisibleRows* earlier,
                                                     const index::Topology* topology,
                                                     const table::MayGoOn& may_go_on) {
  const table::NumberedRows& all = *view.rows.all;
  table::NumberedRows::Pointer start;
  std::vector<table::RowNumber> changed;
  if (earlier != nullptr && follows_from(view.rows, earlier->rows) &&
      std::ranges::equal(view.ends, earlier->ends, keeps_visibility)) {
    start = earlier->rows.visible;
    changed = all.changed_since(*earlier->rows.all);
    if (changed.empty()) return start;
  } else {
    BRAID_ASSIGN(table::RowBits stored,
                 image.filter()->test_fragments(image, table, all.base(), may_go_on));
    for (const auto direction : {state::Direction::kOut, state::Direction::kIn}) {
      const FilteredRows& nodes = view.ends[static_cast<std::size_t>(direction)];
      if (topology != nullptr && nodes.all != nullptr)
        BRAID_TRY(hide_dangling_edges(*topology, direction, nodes, stored));
    }
    start = table::NumberedRows::restricted(all.base(), std::move(stored));
    changed = all.changed();
  }
  BRAID_ASSIGN(const std::vector<bool> visible, test_changed_rows(image, table, view, changed));
  BRAID_TRY(all.base()->damage());
  for (const FilteredRows& nodes : view.ends) {
    if (nodes.all != nullptr) BRAID_TRY(nodes.all->base()->damage());
  }
  return start->restricted_after(all, changed, visible);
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

Result<table::NumberedRows::Pointer> ImageViews::visible_rows(const table::Image& image,
                                                              TableId table,
                                                              const table::MayGoOn& may_go_on) {
  const auto view = std::make_shared<VisibleRows>();
  view->filter = image.filter();
  BRAID_ASSIGN(view->rows.all, all_rows(image, table, may_go_on));
  Position written_at = view->rows.all->written_at();
  index::Topology::Pointer edges;
  const schema::Schema& schema = image.schema();
  if (const schema::EdgeType* const edge = schema.edge_type(table)) {
    table::VisibilityReads* const reads = visibility_reads(image);
    if (reads != nullptr && image.filter()->has_rules(table)) reads->add_table(table);
    for (std::size_t side = 0; side < 2; ++side) {
      const TableId nodes = (side == 0 ? schema.from_type(*edge) : schema.to_type(*edge)).id;
      if (!image.may_hide(nodes)) continue;
      if (reads != nullptr) reads->add_table(nodes);
      FilteredRows& ends = view->ends[side];
      BRAID_ASSIGN(ends.all, all_rows(image, nodes, may_go_on));
      BRAID_ASSIGN(ends.visible, rows(image, nodes, may_go_on));
      written_at = std::max(written_at, ends.all->written_at());
      if (!ends.visible->has_hidden_rows()) continue;
      BRAID_ASSIGN(edges, all_edges(image, *edge, may_go_on));
    }
  }
  const ViewCache::Key key{ViewCache::Kind::kVisibleRows, table, view->filter.get()};
  BRAID_ASSIGN(const base::Hash128 wanted, origin(image, key));
  const ViewCache::Ancestor found = views_.cache_.find(key, wanted, image.lineage());
  BRAID_ASSIGN(
      view->rows.visible,
      apply_row_rules(image, table, *view, static_cast<const VisibleRows*>(found.view.get()),
                      edges.get(), may_go_on));
  if (table::is_cacheable(image)) {
    const table::NumberedRows& all = *view->rows.all;
    views_.add(
        key, image,
        {view, wanted, written_at, all.base().get(),
         Views::bytes_of(*all.base()) + all.memory_bytes(), all.end() / 8 + all.memory_bytes() / 4},
        found);
  }
  return view->rows.visible;
}

}  // namespace braid::exec
