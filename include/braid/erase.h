// SPDX-License-Identifier: Apache-2.0
// Removes nodes, edges or an actor's name from all retained history
// (docs/user/administration/erasure.md). Layer: admin. Threads: any. Writes wait while rows are
// erased.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "braid/graph.h"
#include "braid/job_types.h"
#include "braid/warning.h"

namespace braid {

/// Set either `actor_name`, or `row`, `rows` or both.
struct EraseOptions {
  /// An edge, or a node with its time series and every edge that ever had it as an endpoint. Its
  /// `id` is the row's id, or its key as written: "2020-01-01" for a Date, a JSON array or object
  /// for a composite key.
  std::optional<RowName> row = {};
  /// The actor's commits keep their pseudonym.
  std::optional<std::string> actor_name = {};
  /// Only counts what would be erased.
  bool dry_run = false;
  /// Who erases, and why. Both are logged.
  std::string actor = "unknown";
  std::string purpose = {};
  /// More rows, as `row`. All are erased in one pass.
  std::vector<RowName> rows = {};
  /// A row or a name that matches nothing is skipped instead of failing the call.
  bool if_exists = false;
};

struct EraseCounts {
  std::uint64_t nodes = 0;
  std::uint64_t edges = 0;
  std::uint64_t names = 0;
};

struct EraseReport {
  /// The log record of the erasure. Absent for a dry run, and if nothing was found.
  std::optional<Position> position = {};
  EraseCounts erased = {};
  std::uint64_t records_rewritten = 0;
  std::uint64_t data_files_rewritten = 0;
  /// Why files with erased values may remain. The next cleanup or erase deletes them.
  std::optional<Error> unfinished = {};
  /// With `if_exists`, the given rows of which nothing is stored.
  std::vector<RowName> unmatched = {};
  /// The jobs that held a key or a value of the rows, ascending. Those that had not ended and held
  /// it in their definition are cancelled.
  std::vector<job::JobId> jobs = {};
  /// Whether the graph is in a bucket that keeps the earlier versions of deleted objects, which
  /// still hold the data. Absent if the bucket does not tell.
  std::optional<bool> bucket_keeps_versions = false;
  /// Schemaless rows that have the id of a given row and were not erased, because their labels fit
  /// another type. The expired history does not show whether they were relabelled and converted.
  /// Also the other id of a joined row, if another entity may have it.
  std::vector<RowName> namesakes = {};
  /// Remaining rows that MERGE created in one pattern with a row that is erased or has expired.
  /// Their ids can confirm a guess of its values, or of its endpoints.
  std::vector<RowName> derived_ids = {};
  /// The time series of the nodes, including deleted ones that the history still holds.
  std::uint64_t series = 0;
  /// Salted hashes of the keys remain, by which refreshes keep the rows out. They can confirm a
  /// guess of a key.
  bool keeps_key_hashes = false;
};

/// A logged erasure. The log does not identify an erased row.
struct ErasureInfo {
  Position position;
  std::int64_t time_ms = 0;
  /// The pseudonym if the name is not known.
  std::string actor;
  std::string purpose;
  EraseCounts erased;
};

/// Repeating a call that was interrupted finishes it. Snapshots from before an erasure of rows fail
/// with `history_reclaimed`. Needs the actions `reclaim` and `admin`. Errors: `not_found` if a row
/// or the name matches nothing; `bad_request` for an unknown type, and for a name that fits several
/// schemaless rows; `type_error` for an invalid key; `busy` during a bulk write or a multi-graph
/// transaction; `unsupported` for rows of a graph in memory; those of a commit.
Result<EraseReport> erase(Graph& graph, const EraseOptions& options);

/// Oldest first. Reads the whole log.
Result<std::vector<ErasureInfo>> list_erasures(const Graph& graph);

}  // namespace braid
