// SPDX-License-Identifier: Apache-2.0
// The uncommitted changes of a multi-graph transaction to one graph.
// Threads: one.
#pragma once

#include <deque>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "braid/multi_graph.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/cross_modal/staging_area.h"
#include "engine/statements/query_cache.h"
#include "txn/commit/returned_rows.h"
#include "txn/domain/multi_graph/images.h"
#include "txn/write/write_operation.h"

namespace braid::engine {

class Draft {
 public:
  Draft(std::string participant, std::shared_ptr<const SnapshotCore> base, MutateOptions given);

  const std::string& name() const { return name_; }
  GraphCore& core() const { return *snapshot_->core(); }
  const SnapshotCore& snapshot() const { return *snapshot_; }
  const MutateOptions& options() const { return options_; }
  const table::VectorGaps& vector_gaps() const { return area_.vector_gaps(); }

  /// Stored in the record of prepare().
  commit::ReturnedRowsWriter& returned() { return returned_; }

  /// For any statement but SPARQL.
  Result<QueryResult> run(const multi_graph::Statement& statement);
  Status stage(write::WriteRequest::Plan plan,
               const std::shared_ptr<embedding::VectorTable>& vectors);

  /// Call it after the last statement, and before the two below.
  Result<multi_graph::Images> finish();
  const std::vector<TableId>& tables() const { return tables_; }
  /// Validates what was read, and takes the hold. `read_set_changed`.
  Status prepare(const multi_graph::Entry& entry, std::string images) const;

 private:
  Result<QueryResult> run_text(const QueryText& query, const multi_graph::Statement& statement);
  Status stage(const write::WriteRequest& request);

  std::string name_;
  std::shared_ptr<const SnapshotCore> snapshot_;
  MutateOptions options_;
  StagingArea area_;
  commit::ReturnedRowsWriter returned_;
  table::Footprint footprint_;
  std::vector<TableId> tables_;
};

/// Runs a SPARQL update on `own`, and on those of `drafts` that it names. `all` has the statements
/// of its transaction, which may share their parameters.
Status run_spanning_update(const multi_graph::Statement& statement, Draft& own,
                           std::deque<Draft>& drafts, std::span<const multi_graph::Statement> all);

}  // namespace braid::engine
