// SPDX-License-Identifier: Apache-2.0
// Query languages, cancellation, procedures and results.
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

#include "braid/result.h"
#include "braid/value.h"

namespace braid {

enum class Language : std::uint8_t { kGq, kCypher, kSql, kGraphql, kSparql };

/// Ends the queries that were given a copy of it, with `cancelled`. cancel() may be called from any
/// thread and from a signal handler.
class Cancellation {
 public:
  void cancel() const { flag_->store(true, std::memory_order_relaxed); }
  bool is_cancelled() const { return flag_->load(std::memory_order_relaxed); }

 private:
  std::shared_ptr<std::atomic<bool>> flag_ = std::make_shared<std::atomic<bool>>(false);
};

/// A limit on the memory of several statements together. A statement that does not fit fails with
/// `resource_limit` if it alone exceeds the limit, and otherwise with `unavailable`.
struct MemoryPool {
  explicit MemoryPool(std::uint64_t limit) : bytes_max(limit) {}
  const std::uint64_t bytes_max;
  std::atomic<std::uint64_t> bytes_used{0};
};

/// A function of the embedding program that a Cypher statement runs with CALL.
struct Procedure {
  /// Every type also admits null. kFloat converts an integer.
  enum class Type : std::uint8_t { kAny, kBool, kInteger, kFloat, kNumber, kString, kList, kMap };
  struct Field {
    std::string name;
    Type type = Type::kAny;
  };
  using Rows = std::vector<std::vector<Value>>;

  /// For example "text.words".
  std::string name;
  std::vector<Field> arguments;
  std::vector<Field> results;
  /// Returns rows with one value for each result. It may be called on any thread, on several at
  /// once, and again when a write is repeated after a conflict. It must not use the graph.
  std::function<Result<Rows>(const std::vector<Value>& arguments)> run;
};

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
  std::vector<std::string> warnings = {};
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
  };
  /// The plan that `profile` shows, or that the rows of EXPLAIN show in Cypher and .gq.
  std::vector<PlanStep> plan = {};
};

}  // namespace braid
