// SPDX-License-Identifier: Apache-2.0
// What the operations search and count share with their endpoints.
// Layer: operations. Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "braid/graph.h"
#include "engine/operations/operation.h"

namespace braid::ops::search_group {

inline constexpr std::uint64_t kSearchLimitMax = 10'000;

/// `given` has the fields of the operation as JSON. `bad_request` {field} if they do not go
/// together; the message spells them as the options of `command`, if that is not null.
Status check_search(const Value::Object& given, const Operation* command = nullptr);

/// In Cypher. Names are quoted, and all values are parameters.
struct Statement {
  std::string text;
  Parameters parameters;
};
/// Requires: check_search() passes.
Statement search_statement(const Value::Object& given);
/// A position would refer to a text that the caller has never seen.
Status without_position(const Status& outcome);

struct RowCount {
  /// "node" or "edge".
  const char* kind = "";
  /// In a schemaless graph, a label or an edge type.
  std::string type;
  Value count;
};
Result<std::vector<RowCount>> count_rows(const Snapshot& snapshot);

}  // namespace braid::ops::search_group
