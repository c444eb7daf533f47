// SPDX-License-Identifier: Apache-2.0
// Options and results for revisions, diffs, tags, the change feed and the history of one row
// (docs/user/versions/history.md).
//
// A *revision* is a text that names a commit: a branch, a tag, a commit id, a unique prefix of one,
// or `HEAD`; optionally followed by `~N` (N first parents back) and `^N` (the Nth parent).
//
// Layer: value.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "braid/warning.h"

namespace braid {

/// A row on one side of a diff.
struct RowState {
  /// Of an edge.
  std::string from = {};
  std::string to = {};
  /// In schema order, without nulls, named as in the schema of that side.
  Value::Object properties = {};
  /// Of a node in a schemaless graph, sorted.
  std::vector<std::string> labels = {};
  /// The node types of the endpoints, if the edge type joins several pairs of them.
  std::string from_type = {};
  std::string to_type = {};
  friend bool operator==(const RowState&, const RowState&) = default;
};

struct RowDiff {
  RowChange::Kind kind = RowChange::Kind::kInserted;
  /// For a node in a schemaless graph, its labels joined by ":".
  std::string type;
  bool is_edge = false;
  std::string id;
  std::optional<RowState> before = {};
  std::optional<RowState> after = {};
  /// Of an update: the properties whose values differ, by their later names.
  std::vector<std::string> changed = {};
  /// The same properties by their names in `before`; empty for one that the earlier schema lacks.
  std::vector<std::string> changed_before = {};
  friend bool operator==(const RowDiff&, const RowDiff&) = default;
};

struct DiffOptions {
  /// The branch that `HEAD` refers to.
  std::string branch = "main";
  /// Start from the merge base of the two revisions instead of the first one.
  bool from_merge_base = false;
  /// Only rows of these types; empty: all.
  std::vector<std::string> types = {};
  /// Count the rows, but leave Diff::rows empty.
  bool totals_only = false;
};

/// The net change from one commit to another. The values of a dropped type or property are implied
/// by the schema change and are not listed as rows.
struct Diff {
  /// Absent for a branch without commits.
  std::optional<CommitId> from = {};
  std::optional<CommitId> to = {};
  std::vector<SchemaChange> schema = {};
  /// Node types, then edge types, in schema order; rows by id.
  std::vector<RowDiff> rows = {};
  std::vector<TypeChange> totals = {};
};

struct HistoryOptions {
  /// Where to start; empty: at the head of `branch`.
  std::string revision = {};
  /// The branch that `HEAD` refers to.
  std::string branch = "main";
  /// Also list the commits that merges brought in.
  bool all_parents = false;
  /// 0: all.
  std::uint64_t limit = 0;
  /// Graph::history() lists only the commits whose actor, purpose and one of whose sources contain
  /// these texts. The case of ASCII letters does not matter.
  std::string actor = {};
  std::string purpose = {};
  std::string source = {};
};

/// Names one node or edge. In a schemaless graph, `type` is a label or an edge type, and `id` is
/// read first as a key of that label and then as an id. The type "*" selects by the id alone
/// (docs/user/data/schemaless.md#naming-a-row).
struct RowName {
  std::string type;
  std::string id;
  bool is_edge = false;
};

struct RowHistory {
  struct Entry {
    CommitInfo commit;
    RowDiff change;
  };
  /// Newest first.
  std::vector<Entry> entries = {};
  /// Cleanup has removed earlier versions, so the list may be incomplete. The oldest entry may be
  /// an update without `before`.
  bool is_truncated = false;
  /// Not empty if the id selected a schemaless row that lacks the given label.
  std::vector<Warning> warnings = {};
};

struct TagInfo {
  std::string name;
  CommitId commit;
  Version version;
  std::int64_t committed_ms = 0;
  friend bool operator==(const TagInfo&, const TagInfo&) = default;
};

/// The cursor before the first commit of a branch.
inline constexpr const char* kFeedBeginning = "beginning";

struct FeedOptions {
  std::string branch = "main";
  /// kFeedBeginning, the cursor of an earlier page, or a revision such as the commit of a snapshot
  /// that serves as a baseline. The feed starts after it.
  std::string cursor = kFeedBeginning;
  /// The maximum number of commits in the page; at least 1.
  std::uint64_t limit = 100;
};

struct FeedPage {
  struct Entry {
    CommitInfo commit;
    /// Against the commit's first parent.
    Diff changes;
  };
  /// In commit order. Empty if the consumer has caught up. Each commit's id is also a cursor.
  std::vector<Entry> entries = {};
  /// Where to continue.
  std::string cursor = {};
};

}  // namespace braid
