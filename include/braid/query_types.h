// SPDX-License-Identifier: Apache-2.0
// Query languages and results.
//
// Layer: value.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "braid/cancellation.h"
#include "braid/procedure.h"
#include "braid/result.h"
#include "braid/value.h"
#include "braid/warning.h"

namespace braid {

enum class Language : std::uint8_t { kGq, kCypher, kSql, kGraphql, kSparql };

/// What the clauses of a Cypher statement did, counted as Neo4j counts it. A Receipt has the net
/// change instead.
struct StatementCounts {
  std::uint64_t nodes_created = 0;
  std::uint64_t nodes_deleted = 0;
  std::uint64_t edges_created = 0;
  std::uint64_t edges_deleted = 0;
  std::uint64_t properties_set = 0;
  std::uint64_t labels_added = 0;
  std::uint64_t labels_removed = 0;
  std::uint64_t indexes_added = 0;
  std::uint64_t indexes_removed = 0;
  std::uint64_t constraints_added = 0;
  std::uint64_t constraints_removed = 0;
  friend bool operator==(const StatementCounts&, const StatementCounts&) = default;
};

struct QueryResult {
  std::vector<std::string> columns;
  std::vector<std::vector<Value>> rows;
  /// What the run itself noticed, such as a CSV row with extra fields. See also query_warnings.h.
  std::vector<Warning> warnings = {};
  /// All 0 in a replay.
  StatementCounts counts = {};
  /// The plan of a PROFILE statement under Caller::has_bolt_results, one operator in each line.
  std::vector<std::string> profile = {};
  /// A replay lacks the write's rows and columns. The warning "rows_unavailable: ..." says why.
  bool rows_unavailable = false;

  /// One operator. It takes the rows of the step before it.
  struct PlanStep {
    std::string name;
    /// Its whole line, without indentation.
    std::string text;
    /// Unset under row rules.
    std::optional<double> estimated_rows;
    /// Unset under EXPLAIN.
    std::optional<std::uint64_t> rows;
    std::vector<PlanStep> nested;
    /// The variables that it uses, defines or passes on; a long list is cut short. The last step
    /// of a plan has all columns of the statement instead.
    std::vector<std::string> identifiers = {};
  };
  /// The plan that `profile` shows, or that the rows of EXPLAIN show in Cypher and .gq.
  std::vector<PlanStep> plan = {};
};

}  // namespace braid
