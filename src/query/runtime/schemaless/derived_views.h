// SPDX-License-Identifier: Apache-2.0
// The views that stand in for the tables, keys and statistics that a schemaless graph lacks. Each
// is derived from that of an earlier image where possible. All but the censuses include hidden
// rows.
//
// A statement does without a view until that has cost as much as building it. If only many
// statements together have cost so much, the view is built in the background.
// Layer: exec. Threads: any.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "query/runtime/source.h"
#include "storage/index/labelled_rows.h"

namespace braid::index {
struct NameFilter;
}  // namespace braid::index

namespace braid::exec {

class DerivedViews {
 public:
  using Key = ViewCache::Key;
  using View = std::shared_ptr<const void>;

  /// Of an index::LabelledRows.
  static Key labelled_rows(TableId table, const index::LabelTest& labels);
  /// Of an index::Topology with the edges of some types (empty: all) whose far end has the labels.
  static Key selected_edges(TableId table, std::span<const std::string> types,
                            state::Direction direction, const index::LabelTest& far_labels);
  /// Of a ValueIndex.
  static Key value_index(TableId table, const index::LabelTest& labels, std::string_view property);
  /// Of a LabelSample.
  static Key label_sample(TableId table, std::string_view label);
  /// Of an index::RowCensus of the image's visible rows. An empty label stands for all rows, and a
  /// typed table requires that. `inside`: as for index::RowCensus::of().
  static Key row_census(const table::Image& image, TableId table, std::string_view label,
                        std::optional<std::string_view> inside = {});
  /// Of an index::EdgeCensus of its visible rows. Requires: the schema has an edge type.
  static Key edge_census(const table::Image& image, const index::NameFilter& targets);

  DerivedViews(const runtime::Source& source, table::MayGoOn may_go_on)
      : source_(source), may_go_on_(std::move(may_go_on)) {}

  /// Builds it if necessary.
  template <class T>
  Result<std::shared_ptr<const T>> get(const Key& key) const {
    BRAID_ASSIGN(View view, derive(key));
    return std::static_pointer_cast<const T>(std::move(view));
  }
  /// Null unless it is cached or due. The statement has done `work` without it, of which `new_work`
  /// since its last call. Work and cost are in rows that are read one by one.
  Result<View> get_if_due(const Key& key, double work, double new_work,
                          const std::function<double()>& cost) const;

 private:
  /// Cached views with the same key and origin. `earlier` is of an ancestor, `similar` of any
  /// image.
  struct Relatives {
    View earlier;
    View similar;
  };

  View cached(const Key& key) const;
  View similar(const Key& key, const base::Hash128& origin) const;
  /// Adds to the demand for a view, or resets it if the view `is_built`.
  Views::DerivedDemand note_demand(const Key& key, double work, bool is_built) const;
  bool build_in_background(const Key& key) const;

  Result<View> derive(const Key& key) const;
  Result<ViewCache::Version> make(const Key& key, const Relatives& relatives) const;
  Result<ViewCache::Version> make_labelled_rows(const Key& key, const Relatives& relatives) const;
  Result<ViewCache::Version> make_selected_edges(const Key& key, const Relatives& relatives) const;
  Result<ViewCache::Version> make_value_index(const Key& key, const Relatives& relatives) const;
  Result<ViewCache::Version> make_row_census(const Key& key, const Relatives& relatives) const;
  Result<ViewCache::Version> make_edge_census(const Key& key, const Relatives& relatives) const;

  const runtime::Source& source_;
  table::MayGoOn may_go_on_;
};

}  // namespace braid::exec
