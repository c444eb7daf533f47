// SPDX-License-Identifier: Apache-2.0
// What a query means, as plainly as it can be said: every combination of rows is tried, every value
// is computed for itself. Written after the comments of src/ir alone; shares nothing with src/exec.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/lang/gq/ir/query.h"
#include "query/runtime/small_graph.h"

namespace braid::query_test {

struct NaiveAnswer {
  /// All rows before offset and limit; in order if the query has one.
  std::vector<std::vector<Value>> rows;
  std::uint64_t offset = 0;
  std::optional<std::uint64_t> limit;
  /// Some value was beyond its kind.
  bool is_error = false;
};

NaiveAnswer evaluate(const ir::ReadQuery& query, const std::vector<Value>& parameters,
                     const SmallGraph& graph);

}  // namespace braid::query_test
