// SPDX-License-Identifier: Apache-2.0
// Analytics jobs read a pinned commit and publish their result once (docs/user/queries/jobs.md).
//
//   auto submitted = braid::job::submit(graph, {.algorithm = "pagerank", .write = {"rank"}});
//   auto finished = braid::job::run(graph, submitted->id);
//
// Errors: `not_found` for an unknown or deleted job, and those of Graph::commit() for every write.
// Layer: data.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/job_types.h"

namespace braid::job {

/// A job as one write left it. A retry with the same key returns the same.
struct Outcome {
  JobId id;
  State state = State::kSubmitted;
  std::uint64_t token = 0;
  std::uint64_t written = 0;
  std::uint64_t skipped = 0;
  Receipt receipt;

  Lease lease() const { return {id, token}; }
};

/// Creates a job for `options.branch`, and keeps its commit from cleanup until the job ends.
/// `bad_request` or `type_error` for an unknown algorithm, option, type or property.
Result<Outcome> submit(Graph& graph, const Definition& definition,
                       const WriteOptions& options = {});
/// Returns a job to `submitted` and revokes its lease. `precondition_failed` if it has succeeded;
/// `history_reclaimed` if cleanup removed its commit after it ended.
Result<Outcome> resume(Graph& graph, JobId id, const WriteOptions& options = {});
// These commit the requests of job_types.h.
Result<Outcome> cancel(Graph& graph, JobId id, std::string_view reason = {},
                       const WriteOptions& options = {});
Result<Outcome> claim(Graph& graph, JobId id, std::uint64_t lease_ms = kLeaseMsDefault,
                      const WriteOptions& options = {});
Result<Outcome> renew(Graph& graph, const Lease& lease, std::uint64_t lease_ms = kLeaseMsDefault,
                      const WriteOptions& options = {});
Result<Outcome> fail(Graph& graph, const Lease& lease, std::string_view reason,
                     const WriteOptions& options = {});
/// Commits delete_request(). The outcome has the state that the job was in.
Result<Outcome> remove(Graph& graph, JobId id, const WriteOptions& options = {});

Result<Job> status(const Graph& graph, JobId id);

struct ListOptions {
  std::optional<State> state = {};
  JobId after = {};
  /// 0: no limit.
  std::uint64_t limit = 0;
};
/// In the order of submission.
Result<std::vector<Job>> list(const Graph& graph, const ListOptions& options = {});

struct NodeResult {
  NodeId node;
  /// One for each property of Definition::write. Null clears the property.
  std::vector<Value> values;
};

/// Reads an Arrow, Parquet, CSV or JSON table with the column `id` or `@id`, one column for each
/// property of Definition::write, and optionally `@type`. Other columns are ignored.
Result<std::vector<NodeResult>> read_results(const Graph& graph, JobId id, LoadSource source);

/// Writes the results to the job's branch and marks the job as succeeded, in one commit. Skips
/// nodes that were deleted after the pinned commit. `fenced`; `not_found` for a node that the job
/// does not read; `key_conflict` for a node that occurs twice; otherwise as Graph::apply().
Result<Outcome> publish(Graph& graph, const Lease& lease, const std::vector<NodeResult>& results,
                        const WriteOptions& options = {});

struct RunOptions : WriteOptions {
  std::uint64_t lease_ms = kLeaseMsDefault;
  /// For the algorithm; 0: default_query_memory_bytes().
  std::uint64_t memory_bytes_max = 0;
};
/// Claims a built-in job, runs its algorithm while renewing the lease, and publishes the result.
/// An error that a retry would repeat also marks the job as failed. A retry with the same key
/// continues under the first call's lease. If the job has already succeeded, nothing is written.
Result<Outcome> run(Graph& graph, JobId id, const RunOptions& options = {});

struct StreamOptions {
  /// One of the job's node types, or one of its edge types. In a schemaless graph, "*" selects
  /// all of the job's nodes or edges.
  std::string type = {};
  std::string edge = {};
  /// Continues after the batch that had this cursor. Empty: starts at the first row.
  std::string cursor = {};
  /// A batch also ends at 64 MiB.
  std::uint64_t batch_rows = 65'536;
  /// 0: no limit.
  std::uint64_t batches_max = 0;
  /// Transforms the values of `@cursor`. A server uses it to bind them to its client.
  std::function<std::string(std::string_view)> wrap_cursor = {};
};
struct StreamProgress {
  std::uint64_t rows = 0;
  /// Of the last batch; StreamOptions::cursor if there was none.
  std::string cursor;
  bool has_more = false;
};
/// KnowledgeStream: sends rows of the pinned commit as an Arrow IPC stream. It has the columns of
/// an export, and `@cursor`, which is set in the last row of each batch. `denied` for a cursor that
/// was altered or belongs to another stream; `precondition_failed` if the job has ended.
Result<StreamProgress> stream(const Graph& graph, JobId id, const StreamOptions& options,
                              const ExportSink& sink);

}  // namespace braid::job
