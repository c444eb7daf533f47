// SPDX-License-Identifier: Apache-2.0
// Evaluates Expression::Kind::one_type_per_id and one_row_per_id for one run of a statement.
// Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <string>
#include <unordered_map>

#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

class IdGuard {
 public:
  explicit IdGuard(GraphView& graph) : graph_(graph), memory_(graph.context().budget) {}

  /// A column of true, or `type_error` {reason: AmbiguousId}.
  Result<Column> check(std::span<const ColumnPointer> operands, std::size_t rows);

 private:
  GraphView& graph_;
  /// By its id and the hashes of the other operands.
  std::unordered_map<std::string, Element> first_;
  datum::Reservation memory_;
};

/// For one_row_per_id. It returns what IdGuard::check() does.
Result<Column> check_integer_ids(std::span<const ColumnPointer> operands, std::size_t rows,
                                 GraphView& graph);

}  // namespace braid::runtime
