// SPDX-License-Identifier: Apache-2.0
// One run of a read query on a snapshot, or the plan that stands in for its rows.
// Threads: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "braid/warning.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/compiled_query.h"
#include "engine/statements/front_end.h"
#include "engine/statements/result_types.h"
#include "query/runtime/execution.h"

namespace braid::engine {

class QueryRun {
 public:
  /// Sees the source and the request of an execution before it starts, and may change them.
  using Observer = std::function<void(runtime::Source&, runtime::Request&)>;
  /// The snapshot outlives the run. `bad_request` {method} for a statement that writes.
  static Result<std::unique_ptr<QueryRun>> start(const SnapshotCore& snapshot,
                                                 const QueryText& query,
                                                 const Parameters& parameters,
                                                 const QueryOptions& options,
                                                 const Observer& observe = {});
  explicit QueryRun(GraphCore& core) : core_(core) {}

  const std::vector<std::string>& columns() const { return result_.columns; }
  /// QueryResult::warnings, for the rows so far.
  std::vector<Warning> warnings() const;
  /// QueryResult::plan, after the last row.
  const std::vector<algebra::PlanStep>& plan() const { return result_.plan; }
  /// Empty after the last row.
  Result<runtime::Rows> next();
  /// All rows. The run is then used up.
  Result<QueryResult> collect();
  Result<TypedResult> collect_with_types();
  /// Null unless read_batches() can take the place of the rows.
  const CompiledQuery* batched() const {
    return execution_ && !columns().empty() ? compiled_.get() : nullptr;
  }
  Status read_batches(const runtime::Execution::BatchReader& read);
  /// Adds warnings if a result that begins with these rows is an empty answer. Only a reader of
  /// batches calls it; two rows suffice.
  void note_first_rows(const runtime::Rows& rows);

 private:
  Status execute(runtime::Source source, runtime::Request request);
  Status open_stream(const SnapshotCore& snapshot, const QueryText& query,
                     const Parameters& parameters, const QueryOptions& options);
  Result<runtime::Rows> next_streamed();
  /// Reports the end of the execution to the graph.
  template <class T>
  void note_end(const Result<T>& outcome);

  GraphCore& core_;
  std::shared_ptr<const CompiledQuery> compiled_;
  std::shared_ptr<const algebra::Statement> plan_;
  std::optional<runtime::Execution> execution_;
  /// In place of the execution, for a language with a FrontEnd.
  std::unique_ptr<RowStream> stream_;
  std::uint64_t rows_max_ = 0;
  std::uint64_t rows_streamed_ = 0;
  bool keeps_profile_ = false;
  /// What note_first_rows() needs. It is set until then, in a schemaless graph.
  struct Unanswered {
    const SnapshotCore& snapshot;
    std::vector<datum::Datum> parameters;
    std::optional<Cancellation> cancellation;
  };
  std::optional<Unanswered> unanswered_;
  /// Why the answer is empty.
  std::vector<Warning> reasons_;
  /// Has rows only if there is no execution.
  QueryResult result_;
};

/// All rows of a read query. Ignores the name and language of the options.
Result<QueryResult> collect_query(const SnapshotCore& snapshot, const QueryText& text,
                                  const Parameters& parameters, const QueryOptions& options);
/// The same with the name and language of the options.
Result<QueryResult> query_snapshot(const SnapshotCore& snapshot, std::string_view text,
                                   const Parameters& parameters, const QueryOptions& options = {});

/// One row for each step, in the column `plan`.
QueryResult plan_result(std::span<const algebra::PlanStep> plan);
/// The columns of the statement's own rows, whatever its mode.
std::vector<std::string> output_names(const algebra::Statement& statement);
void add_counts(StatementCounts& all, const StatementCounts& more);

}  // namespace braid::engine
