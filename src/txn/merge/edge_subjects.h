// SPDX-License-Identifier: Apache-2.0
// The *subject* of an edge is the end that has fewer edges like it in the base: Ann, and not the
// large firm for which she works. In a tie, both ends are subjects.
// Layer: merge. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "txn/merge/row_facts.h"

namespace braid::merge {

/// The edges of one type and direction at a node.
struct EdgeSite {
  RowId node;
  state::Direction end = state::Direction::kOut;
  std::string type;
  friend auto operator<=>(const EdgeSite&, const EdgeSite&) = default;
};

class EdgeSubjects {
 public:
  /// Returns whether an edge of the base counts.
  using Filter = std::function<bool(TableId table, const table::RowImage& edge)>;

  /// Both outlive it.
  EdgeSubjects(const CorrectedSides& sides, const schema::Schema& schema)
      : sides_(sides), schema_(schema) {}

  std::array<EdgeSite, 2> sites_of(TableId table, const table::RowImage& edge) const;
  /// Calls `visit` for each edge that a side has at a node, of any type.
  Status visit_edges(
      Side side, const RowId& node, state::Direction end,
      const std::function<Status(const MergedTable&, const std::string& id)>& visit) const;
  /// The sites of the edge at which the fewest edges of its type pass the filter. Calls with the
  /// same `filter_key` have the same filter.
  Result<std::vector<EdgeSite>> of(TableId table, const table::RowImage& edge,
                                   const std::string& filter_key, const Filter& filter);

 private:
  struct Count {
    std::vector<RowId> unread;
    std::size_t alike = 0;
  };

  const CorrectedSides& sides_;
  const schema::Schema& schema_;
  std::map<std::pair<EdgeSite, std::string>, Count> counts_;
};

}  // namespace braid::merge
