// SPDX-License-Identifier: Apache-2.0
// Finds the rows that a statement has created or changed, and not deleted. `table` is the position
// of a table. The functions append to `out` in ascending order.
// Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

/// The rows whose properties may have these values.
Status find_changed(GraphView& graph, std::size_t table, const std::vector<std::string>& properties,
                    std::span<const Datum> values, std::vector<Element>& out);
Status find_changed_by_id(GraphView& graph, std::size_t table, std::string_view id,
                          std::vector<Element>& out);
/// One of the ends may be kNoElement, which matches any node.
Status find_created_edges(GraphView& graph, std::size_t table, Element source, Element target,
                          std::vector<Element>& out);

/// Calls `visit(element, draft)` for the changes after `log_size`, which it advances.
template <class Visit>
Status replay_changes(const TableChanges& changed, std::size_t& log_size, datum::Budget& budget,
                      const Visit& visit) {
  const std::vector<std::uint32_t>& log = changed.log;
  for (; log_size < log.size(); ++log_size) {
    if (log_size + 1 < log.size() && log[log_size + 1] == log[log_size]) continue;
    BRAID_TRY(budget.step(4));
    const auto [element, draft] = changed.rows[log[log_size]];
    BRAID_TRY(visit(element, *draft));
  }
  return Unit{};
}

}  // namespace braid::runtime
