// SPDX-License-Identifier: Apache-2.0
// Options and results for merges, reverts, cherry-picks and schema changes
// (docs/user/versions/merging.md, docs/user/data/schema-changes.md).
//
// Layer: value.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "braid/history.h"
#include "braid/progress.h"
#include "braid/warning.h"

namespace braid {

/// *Ours* is the branch that is written to; *theirs* is what is merged into it.
enum class MergeStrategy : std::uint8_t {
  kFail,    ///< report the conflicts and change nothing
  kOurs,    ///< resolve every conflict in favour of the target
  kTheirs,  ///< resolve every conflict in favour of the source
  kManual,  ///< as kFail, but keep the merge pending for Graph::resolve_conflicts()
  /// As kFail, but changes to different properties of one row also conflict.
  kWholeRows,
};

/// The answer to one conflict.
struct ConflictResolution {
  enum class Choice : std::uint8_t { kOurs, kTheirs, kValue, kBoth };
  /// MergeConflict::id.
  std::string conflict;
  /// kBoth applies only to a conflict with MergeConflict::can_keep_both.
  Choice choice = Choice::kOurs;
  /// For kValue, which applies only to a conflict about the value of one property.
  Value value = {};
  friend bool operator==(const ConflictResolution&, const ConflictResolution&) = default;
};

struct MergeConflict {
  enum class Kind : std::uint8_t {
    kDivergentInsert,
    kDivergentUpdate,
    kDeleteVsUpdate,
    kOrphanEdge,
    kUniqueViolation,
    kCardinalityViolation,
    kValueConstraintViolation,
    kSchemaConflict,
    /// Each side relied on something that the other changed. No strategy decides it.
    kStale,
  };
  /// Derived from the other members, so it changes when one of the values does.
  std::string id = {};
  Kind kind = Kind::kDivergentUpdate;
  std::string type = {};
  bool is_edge = false;
  /// The row's id; empty for a schema conflict. For a cardinality violation, the source node's.
  std::string row = {};
  /// Empty if the conflict is about a whole row or type.
  std::string property = {};
  /// The property's value, the row as an object, the number of edges, or a declaration as text.
  /// Null where it does not exist.
  Value base = {};
  Value ours = {};
  Value theirs = {};
  std::string message = {};
  /// Absent while the conflict is unresolved.
  std::optional<ConflictResolution> resolution = {};
  /// Whether the choice kBoth keeps the work of both sides.
  bool can_keep_both = false;
  /// If it can keep both: each change of the other side that a choice would take back, as text.
  std::vector<std::string> ours_takes_back = {};
  std::vector<std::string> theirs_takes_back = {};
  // The first 10,000 conflicts have the following members, which are not part of `id`.
  /// The rows by their values, such as `(:Person {name: "Ann"})`. Empty for a node with a key.
  std::string subject = {};
  /// The rows of the other side that each choice would delete, as text.
  std::string ours_deletes = {};
  std::string theirs_deletes = {};
  /// Each side has inserted one of the rows, so review::join() can keep both.
  bool can_join = false;
  /// The statement that declares a merge rule for this property, if one seems to fit its values.
  std::string suggested_rule = {};
  friend bool operator==(const MergeConflict&, const MergeConflict&) = default;
};
/// "divergent_insert", "schema_conflict" and so on.
const char* name_of(MergeConflict::Kind kind);

/// The values of one property that both sides changed, and that a merge rule has combined.
struct CombinedProperty {
  struct Example {
    std::string row;
    Value base;
    Value ours;
    Value theirs;
    Value result;
  };
  std::string type;
  bool is_edge = false;
  std::string property = {};
  /// "greatest", "least", "union", "sum" or "edits". With "key", the rows were joined by these
  /// properties, and an example has the ids of both rows.
  std::string rule = {};
  std::uint64_t rows = 0;
  /// The first five.
  std::vector<Example> examples = {};
};

/// A row of the source and a row of the target that stand for one entity.
struct RowPair {
  /// As the source's diff names it.
  RowName row;
  std::string target_id;
  /// In a result, both rows by their values.
  std::string subject = {};
};

struct RowPairs {
  static constexpr std::size_t kListed = 100;
  std::uint64_t count = 0;
  std::vector<RowPair> first = {};
  /// False if the search has stopped at a limit.
  bool is_complete = true;
  /// The statements that declare the keys by which a merge would join the listed rows.
  std::vector<std::string> suggested_keys = {};
};

/// `branch` is the target.
struct MergeOptions : WriteOptions {
  MergeStrategy strategy = MergeStrategy::kFail;
  /// Delete the source branch in the same commit. Only for Graph::merge().
  bool delete_source = false;
  /// Graph::merge() fails with `precondition_failed` {source, expected, actual} unless the source
  /// is at this commit. The zero id stands for a branch without commits.
  std::optional<CommitId> if_source = {};
  ProgressFunction progress = {};
  /// Resolve every stale conflict with ConflictResolution::Choice::kBoth.
  bool keep_both = false;
  /// The source's work can be done again. Graph::merge() then fails with `precondition_failed`
  /// {reason: "touched"} if it touches the target's changes (docs/user/versions/merging.md).
  bool is_repeatable = false;
};

/// What Graph::undo() takes back (docs/user/versions/undo.md).
struct Undo {
  enum class Kind : std::uint8_t {
    kCommit,   ///< the commit `revision`; of a merge, the commits that it brought
    kActor,    ///< the commits of `actor` that `revision` does not contain, except merges
    kVersion,  ///< every difference from `revision`, in rows and schema
    kPurpose,  ///< the commits with `purpose` that `revision`, which may be empty, does not contain
  };
  std::string revision;
  Kind kind = Kind::kCommit;
  std::string actor = {};
  std::string purpose = {};
  friend bool operator==(const Undo&, const Undo&) = default;
};

/// The work that ran on a version with the undone commits, and so may depend on them.
struct BuiltOn {
  static constexpr std::size_t kListed = 100;
  /// Sorted. An actor whose name was erased is given by its pseudonym.
  std::vector<std::string> actors = {};
  /// The newest kListed commits of the branch, newest first. Merges and undos are left out.
  std::vector<CommitId> commits = {};
  std::uint64_t commit_count = 0;
  /// Those of the commits whose recorded reads give another result without the undone work.
  /// It has the newest kListed.
  std::vector<CommitId> relied = {};
  /// The other branches that contain an undone commit, unless this branch has merged them or the
  /// caller may not read them. Sorted.
  std::vector<std::string> branches = {};
};

struct UndoReport {
  static constexpr std::size_t kListed = 100;

  BuiltOn built_on = {};
  /// A plan has the first kListed rows that it changes, unless they do not fit in memory.
  std::vector<RowDiff> rows = {};
};

struct MergeResult {
  enum class Outcome : std::uint8_t {
    kAlreadyUpToDate,  ///< there is nothing to bring in, and no commit
    kFastForward,      ///< the target had no commits of its own since the merge base
    kMerged,
    kConflicts,  ///< at least one conflict is unresolved; the branch is unchanged
  };
  Outcome outcome = Outcome::kAlreadyUpToDate;
  /// The commits that were compared with the target. Absent for an empty graph.
  std::optional<CommitId> base = {};
  std::optional<CommitId> source = {};
  /// Resolved and unresolved. A replayed result lists those that fit in 64 KiB, and counts the
  /// rest.
  std::vector<MergeConflict> conflicts = {};
  /// What changes on the target.
  std::vector<SchemaChange> schema = {};
  std::vector<TypeChange> changes = {};
  bool source_deleted = false;
  /// Absent for a plan and for kConflicts.
  std::optional<Receipt> receipt = {};
  std::vector<CombinedProperty> combined = {};
  /// Of a plan, the likely duplicates. Of review::join(), the rows that it joins.
  RowPairs duplicates = {};
  /// Of review::discard() and review::join(), the selected rows that lack the given label.
  std::vector<Warning> warnings = {};
  /// The conflicts that a strategy has resolved, and that were too many to list in `conflicts`.
  std::uint64_t unlisted_conflicts = 0;
  /// Of a revert.
  std::optional<UndoReport> undo = {};
};

/// A merge, revert, cherry-pick or refresh that was started with MergeStrategy::kManual, and is
/// neither committed nor aborted.
struct PendingMerge {
  /// As it was passed to Graph::merge(). Of a revert or cherry-pick, the id of the named commit.
  /// Of a refresh, the names of its sources.
  std::string source;
  bool delete_source = false;
  /// What the merge would do now, with the resolutions so far.
  MergeResult plan = {};
  /// Set if it is a revert.
  std::optional<Undo> undo = {};
  bool is_cherry_pick = false;
  bool is_refresh = false;
};

/// A row that does not satisfy a new schema.
struct SchemaViolation {
  /// "required", "type", "range", "check", "unique", "endpoint" or "cardinality". In a conversion
  /// also "label" or "key".
  std::string constraint;
  std::string type;
  std::string id;
  std::string property = {};
  std::string message = {};
};

struct SchemaPlan {
  /// Empty if the schema stays as it is, or only its order or layout changes.
  std::vector<SchemaChange> changes = {};
  /// The first 10; of a conversion, 1,000. The schema can be applied only if there is none.
  std::vector<SchemaViolation> violations = {};
  std::uint64_t violation_count = 0;
  /// "Type" or "Type.property" for each one that is dropped while it holds data. A conversion
  /// also describes the values that it changes.
  std::vector<std::string> dropped_data = {};
};

struct SchemaOptions : WriteOptions {
  /// Allows the change to drop types or properties that hold data.
  bool allow_drop = false;
  /// Allows a typed schema on a schemaless branch, whose rows are then converted.
  bool convert = false;
};

struct SchemaResult {
  std::vector<SchemaChange> changes = {};
  /// Without a commit if the branch has this schema already.
  Receipt receipt = {};
  /// They tell of texts that have no vector, or one that may be stale (embedding.h).
  std::vector<Warning> warnings = {};
};

}  // namespace braid
