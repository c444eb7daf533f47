// SPDX-License-Identifier: Apache-2.0
// Runs the root fields of GraphQL requests on a snapshot, or on a private overlay of it.
// Threads: one at a time.
#pragma once

#include "braid/blob.h"
#include "engine/statements/cross_modal/staging_area.h"
#include "engine/statements/graphql/graphql_state.h"
#include "query/lang/graphql/lower.h"
#include "txn/domain/cross_modal/cross_modal_domain.h"
#include "txn/write/retry.h"

namespace braid::engine {

class GraphqlRun {
 public:
  /// Reads the snapshot, which outlives the run. The time limit counts from `started_ns`.
  GraphqlRun(const SnapshotCore& snapshot, QueryOptions options, std::int64_t started_ns);
  /// Stages writes, and records what it reads: in `area`, or in its own if that is null.
  GraphqlRun(const SnapshotCore& snapshot, const MutateOptions& options, std::int64_t started_ns,
             StagingArea* area = nullptr);

  /// One row, with a column for each root field. An error names its field in the detail
  /// `root_field`, and makes the run unusable.
  Result<QueryResult> run(const GraphqlRequest& request);
  /// The plans of the root fields that read rows.
  Result<QueryResult> explain(const GraphqlRequest& request);
  /// Commits all that was staged. `owner` holds the snapshot, and `digest` identifies a retry.
  /// `returned` is the body of the record's section of that name, or empty.
  Result<Receipt> commit(const std::shared_ptr<const SnapshotCore>& owner,
                         const base::Digest& digest, write::Retry& retry,
                         const std::string& returned);

 private:
  Status update_time_left();
  Result<Value::List> column(const graphql::Statement& statement, const Ulid* first_id = nullptr);
  Result<Value> resolve(const GraphqlRequest& request, std::size_t index);
  Result<Value> write_rows(const GraphqlRequest& request, std::size_t index);
  Result<QueryResult> read_domain(const DomainRequest& request);
  Status stage(const DomainRequest& operation);
  Result<Value> read_blob(const graphql::BoundField& field);
  Result<Value> read_measurements(const graphql::BoundField& field);
  Result<Value> put_blob(const graphql::BoundField& field);
  Result<Value> append_measurements(const graphql::BoundField& field);

  const SnapshotCore& snapshot_;
  QueryOptions reading_;
  MutateOptions writing_;
  std::int64_t started_ns_;
  std::uint64_t time_ms_max_;
  std::uint64_t response_bytes_max_;
  std::unique_ptr<StagingArea> own_area_;
  StagingArea* area_ = nullptr;
  std::vector<DomainRequest> operations_;
  /// Keeps their chunks from being swept.
  std::map<std::string, blob::Staged> blobs_;
  domain::ModalityCounts counts_;
  /// The notes about the writes of the present run(). Those about its Cypher would mislead.
  std::vector<Warning> warnings_;
};

}  // namespace braid::engine
