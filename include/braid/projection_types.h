// SPDX-License-Identifier: Apache-2.0
// Options and results of the functions in projections.h.
// Layer: value.
// Threads: values.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "braid/history.h"
#include "braid/warning.h"

namespace braid {

struct ProjectionInfo {
  std::string name;
  std::string description;
  /// It is stored only after it has been enabled. The others are stored if the schema needs them.
  bool is_optional = false;
  /// It is enabled, or the schema of a branch needs it.
  bool is_active = false;
};

struct ProjectionProgress {
  /// The last outbox event that the stored data covers. 0 for the text and vector projections,
  /// which track data files instead.
  Sequence cursor = {};
  /// Work that a read has to do itself. A projection counts in one of the two units.
  std::uint64_t commits_pending = 0;
  std::uint64_t rows_pending = 0;
};

struct ProjectionStatus {
  ProjectionInfo info;
  ProjectionProgress progress = {};
  /// The size of its files.
  std::uint64_t bytes = 0;
  /// Why its files cannot be used, or why this handle's last attempt to advance it failed.
  std::optional<Error> error = {};
};

/// How much work advancing a projection does.
enum class ProjectionEffort : std::uint8_t {
  kBrief,  ///< as kDue, but starts no work that is expected to take more than about 100 ms
  kDue,    ///< skips work that is too small to be worth writing a file
  kAll,    ///< leaves nothing pending
};

struct ProjectionOptions {
  /// Empty: every active projection.
  std::string name = {};
  /// For OpenOptions::authorise, which is asked for Permission::kOptimize. It is not recorded.
  std::string actor = "unknown";
  /// Makes advance_projections() stop with `busy` if another writer is waiting to open the graph.
  bool yields_to_writers = false;
  /// While advance_projections() runs, receives the name of the current projection a few times a
  /// second. It is called by one thread at a time, and may not use the graph.
  std::function<void(const std::string&)> progress = {};
};

/// Selects commits of the change-data projection. Empty strings match everything.
struct ChangeFilter {
  /// Only commits with a higher outbox sequence number.
  Sequence after = {};
  std::string branch = {};
  /// Only the rows and schema changes of this node type, edge type or label.
  std::string type = {};
};

/// Selects entries of the audit projection. Empty strings match everything.
struct AuditFilter {
  /// A name that has not been erased, or a pseudonym ("principal:sha256:...").
  std::string actor = {};
  std::string key = {};
  /// The half-open range [since_ms, until_ms), in milliseconds since 1970.
  std::optional<std::int64_t> since_ms = {};
  std::optional<std::int64_t> until_ms = {};
};

/// A commit, or the creation or deletion of a branch or tag.
struct AuditEntry {
  Position position = {};
  std::int64_t time_ms = 0;
  std::string principal = {};
  /// Absent if the name has been erased.
  std::optional<std::string> actor = {};
  /// "load", "merge", "branch delete" and so on.
  std::string surface = {};
  /// The branch or tag. Empty for a commit that changed only domain data.
  std::string branch = {};
  std::optional<CommitId> commit = {};
  std::string key = {};
  std::string purpose = {};
};

struct Lineage {
  struct Entry {
    AuditEntry write;
    RowChange::Kind change = RowChange::Kind::kInserted;
    /// The merge commit that brought this write in. Absent on the branch's first-parent history.
    std::optional<CommitId> merged_by = {};
  };
  /// Newest first.
  std::vector<Entry> entries = {};
  /// Cleanup has removed the files of a bulk write that may have written the row.
  bool is_truncated = false;
  /// Not empty if the id selected a schemaless row that lacks the given label.
  std::vector<Warning> warnings = {};
};

/// Selects pairs of the transitive closure of an edge type that is marked @transitive.
struct ClosureFilter {
  std::string edge_type;
  /// Node ids.
  std::optional<std::string> from = {};
  std::optional<std::string> to = {};
};

/// Two nodes that are joined by a path of one or more edges.
struct ClosurePair {
  std::string from_type;
  std::string from;
  std::string to_type;
  std::string to;
};

/// Receives one result. Returning false ends the read; an error ends it and is passed on.
template <class Item>
using ProjectionVisitor = std::function<Result<bool>(const Item&)>;

}  // namespace braid
