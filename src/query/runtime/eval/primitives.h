// SPDX-License-Identifier: Apache-2.0
// The expressions of the algebra that are functions of their operands and of the graph.
// Layer: runtime. Threads: one.
#pragma once

#include <span>

#include "query/plan/expression.h"
#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

/// A batch is compared with values up to this size without checking the deadline between rows.
inline constexpr std::uint64_t kQuickComparisonBytesMax = 4096;

/// For the kinds from is_null to target, except in_list.
Result<Column> primitive(const algebra::Expression& expression,
                         std::span<const ColumnPointer> operands, std::size_t rows,
                         GraphView& graph);

/// The entries of a map, or the properties of a node or edge. `what` names the user in an error.
Result<Datum::Map> entries_of(const Datum& value, std::string_view what, GraphView& graph);

}  // namespace braid::runtime
