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

inline constexpr const char* kSearchTextHelp = "A question or some words; it has no operators";
inline constexpr const char* kSearchVectorHelp =
    "The query vector; with a text, the search is hybrid";
inline constexpr const char* kTextPropertyHelp =
    "The property to rank with BM25; by default those with a full-text index, or else all";
inline constexpr const char* kVectorPropertyHelp =
    "The property with the vectors, if several fit; without a vector, the text is embedded";
inline constexpr const char* kSearchWidthHelp =
    "The candidates that a vector index keeps; more are slower and miss fewer nodes";

/// `given` has the fields of the operation as JSON. `bad_request` {field} if they do not go
/// together; the message spells them as the options of `command`, if that is not null.
Status check_search(const Value::Object& given, const Operation* command = nullptr);

/// In Cypher. Names are quoted, and all values are parameters.
struct Statement {
  std::string text;
  Parameters parameters;
};
/// Chooses the properties that `given` does not name, by queries with these options. `bad_request`
/// {field} if none fits, or several vectors do. Requires: check_search() passes.
Result<Statement> search_statement(const Snapshot& snapshot, const Value::Object& given,
                                   const QueryOptions& options, const Operation* command = nullptr);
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
