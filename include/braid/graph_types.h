// SPDX-License-Identifier: Apache-2.0
// Options and results of the methods of Graph and Snapshot (graph.h).
//
// Layer: value.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/cleanup_types.h"
#include "braid/domain.h"
#include "braid/error.h"
#include "braid/export_types.h"
#include "braid/ids.h"
#include "braid/load_types.h"
#include "braid/query_types.h"
#include "braid/result.h"
#include "braid/schema_change.h"
#include "braid/value.h"

namespace braid {

struct InitOptions {
  /// Succeeds without a change when the graph is already there with this schema.
  bool if_not_exists = false;
  /// Who creates it; a pseudonym of this name goes into the log.
  std::string actor = "unknown";
  /// For a graph in PostgreSQL: `s3://BUCKET/PREFIX` for its data files. Empty: in PostgreSQL.
  std::string objects = {};
};

/// What a change needs leave for.
enum class Permission : std::uint8_t {
  kChangeRows,    ///< load(), mutate()
  kCreateBranch,  ///< create_branch(), and a load() with `from`
  kDeleteBranch,
  kOptimize,
  kCleanup,
  kChangeDomain,  ///< commit(), once for each scope that its operations address
  kChangeSchema,  ///< apply_schema(), and a merge, revert or cherry-pick that changes the schema
  kChangeTags,    ///< create_tag() and delete_tag(); Access::branch is the tag's name
  kErase,         ///< erase()
  kClearFence,    ///< clear_fence()
};

/// Who wants to do what, and where. The views end with the call that they are given to.
struct Access {
  std::string_view actor;
  Permission permission = Permission::kChangeRows;
  /// As the caller named it: there may be none such. Empty for optimize() and cleanup().
  std::string_view branch;
  /// Set for kChangeDomain, which has no branch.
  std::string_view domain = {};
  std::string_view scope = {};
};

struct Caller;
struct EmbeddingOptions;

/// For a graph in S3 or PostgreSQL. An empty or zero member takes the named environment variable,
/// or else the default.
struct StorageOptions {
  /// BRAID_CACHE_DIR; `braid` in the user's cache directory.
  std::string cache_directory = {};
  /// Of cached data files and log entries, for each handle. BRAID_CACHE_MIB; 4 GiB.
  std::uint64_t cache_bytes_max = 0;
  /// How long a silent writer keeps its lease. BRAID_LEASE_MS; 3,000.
  std::uint32_t lease_ms = 0;
  /// Where others can reach this process while it is the writer (WriterLease::address).
  std::string advertised_address = {};
};

struct OpenOptions {
  /// Takes no lock, changes no file, follows a live writer: sees a change with the next one, or up
  /// to about 100 ms after it was acknowledged.
  bool read_only = false;
  /// How long opening waits for whoever holds the graph: another process, or a snapshot or call
  /// that outlives close(). Then `locked` {holder}. init() and cleanup() may wait as long again.
  std::uint32_t lock_wait_ms = 10'000;
  /// Batches that may wait for the sequencer; then `busy`. 1 … 65,536.
  std::uint32_t queue_batches_max = 4'096;
  /// Commits the state may lag behind the log; then `busy`. 1,024 … 1,048,576.
  std::uint32_t state_lag_records_max = 65'536;
  /// What this process is called in `locked` errors of others, e.g. its command line.
  std::string process_name = "braid";
  /// Changes are dated by the machine's clock even if it is more than a day behind the graph's last
  /// change, or more than 366 days ahead of it. Otherwise they are `unavailable` {clock, last}
  /// then: a graph's time never goes back, so a wrong clock would date all later changes.
  bool accept_clock = false;
  /// Does without the state that is there, which may be damaged: it is made again from the log, by
  /// a handle that only reads for itself alone. A writer removes its checkpoints, too.
  bool renew_state = false;
  /// With `read_only`: the graph as it was after this record, made from the log alone; no writer is
  /// followed. It saves the rows of a graph whose next record cannot be replayed. `not_found`
  /// beyond the log's end, `bad_request` for a writer. 0: all of it.
  Position up_to = {};
  /// Asked for each change through this handle, a retry too, before anything is looked up; false
  /// makes it `denied` {actor, method, branch}. On the caller's thread, so on many at once; it may
  /// read the graph. Empty: all is allowed. See docs/user/interfaces/cpp.md.
  std::function<bool(const Access&)> authorise = {};
  /// What Cypher statements can run with CALL.
  std::vector<Procedure> procedures = {};
  /// The endpoint that turns text into vectors (embedding.h). Null: none is contacted.
  std::shared_ptr<const EmbeddingOptions> embedding = {};
  /// Whether a handle that writes advances projections in the background. optimize() always does.
  bool background_projections = true;
  StorageOptions storage = {};
  /// LOAD CSV reads the files below this directory. Empty: none. "/" allows every file, including
  /// links and names relative to the working directory. See also Caller::may_import.
  std::string import_directory = {};
  bool pack_log = true;  ///< False, or BRAID_PACK_LOG=0, turns off automatic packing of the log.
};

enum class LoadMode : std::uint8_t {
  kAppend,  ///< an id that exists is `key_conflict`
  kMerge,   ///< upsert by id: named properties are set, others keep their value
  /// The types that have rows here have these rows and no others afterwards; `constraint_violation`
  /// if an edge of another type would lose an end.
  kOverwrite,
  /// Upsert by id that replaces the whole row: omitted properties become null, and an edge can
  /// move.
  kReplace,
  /// Applies what has changed in the sources since their last refresh, and keeps other changes.
  kRefresh,
};

/// Shuts out a writer that was superseded and does not know it (docs/user/versions/retries.md). A
/// branch keeps the highest fence of its changes, by epoch and then by token, and refuses each
/// change with a lower one or none: `stale_fence` {branch, expected, actual}. Its forks begin
/// without one.
struct Fence {
  /// Of the placement: who hands out tokens. From 1.
  std::uint64_t epoch = 1;
  /// Grows with each new owner within an epoch.
  std::uint64_t token = 0;
};

/// What every change may say about itself.
struct WriteOptions {
  std::string branch = "main";
  /// The idempotency key: a retry by the same actor with the same key and the same request gets the
  /// first receipt, and from execute() the first rows. Empty: a fresh one is made.
  std::string key;
  /// Terminal precondition: the branch's head must be exactly this commit.
  std::optional<CommitId> if_commit;
  /// Who; a pseudonym of this name goes into the log, the name into the erasable directory.
  std::string actor = "unknown";
  /// Why; part of the replay identity.
  std::string purpose;
  /// Terminal precondition: the branch's head must have this version, 0 without a commit; else
  /// `stale_version` {expected, actual}.
  std::optional<Version> if_version = {};
  /// No part of the replay identity: a stored receipt is given under any fence.
  std::optional<Fence> fence = {};
  /// Set by a handle from Graph::as().
  std::shared_ptr<const Caller> caller = {};
  /// For a write that was requested earlier: the commit that its revision named then, or the zero
  /// id if it named none. A revert, a cherry-pick and a load with `from` use this commit. A merge,
  /// a discard and a join fail with `read_set_changed` if their source is at another one. It is no
  /// part of the replay identity, which has the revision as written.
  std::optional<CommitId> resolved = {};
  /// For a load or a statement: the computed vectors (embedding.h) that it gives belong to their
  /// texts, and are stored as they are.
  bool given_vectors = false;
};

struct RefreshOptions;

struct LoadOptions : WriteOptions {
  LoadMode mode = LoadMode::kAppend;
  /// Where the branch begins if it is not there yet: another branch, as it is now, or a commit that
  /// one has. A load that is refused leaves no new branch behind; a crash, a failing disk, a full
  /// queue or close() may. Empty: the branch must be there.
  std::string from = {};
  /// How many threads may work on it; 0: as many as the machine can run. The outcome, errors too,
  /// does not depend on it.
  std::uint32_t threads = 0;
  /// How much memory it may take, roughly; at least kLoadMemoryBytesMin. Rows that do not fit wait
  /// in private files of the graph's. Unique values stay in memory in addition (see
  /// docs/user/data/loading.md). A record's text may take a quarter of it, and at most 256 MiB.
  std::uint64_t memory_bytes = std::uint64_t{1} << 30;
  /// Told now and then, once for each MiB of text or so; each number only grows. By one thread at a
  /// time, perhaps not the caller's, and never after load() has returned. May not use the graph.
  std::function<void(const LoadProgress&)> progress = {};
  /// Called once for each kind of warning in each column. Threads: as for `progress`.
  std::function<void(const LoadWarning&)> warn = {};
  /// Receives the first kBadRowsReported bad rows of a load that fails, or all rows that are
  /// skipped, before the commit. An error ends the load. Threads: as for `progress`.
  std::function<Status(const BadRow&)> bad_row = {};
  /// Commits the other rows instead of failing.
  bool skip_bad_rows = false;
  /// Checks the rows and commits nothing. The receipt has the counts but no commit.
  bool dry_run = false;
  /// With kOverwrite, a table without rows empties its stated type instead of causing a warning.
  bool allow_empty = false;
  std::string plan = {};  ///< `load` declarations to follow and store; see SchemaProposal.
  /// The whole schema under which the rows are read, and which the load's commit stores. It may
  /// only add to the branch's schema and widen its types; otherwise `bad_request`. Empty: the
  /// branch's schema.
  std::string schema = {};
  /// The branch's schema text from which `schema` was computed. If a commit has changed more than
  /// its plan since, the load fails with `read_set_changed`. Set it whenever `schema` is inferred.
  std::string base_schema = {};
  /// Only for LoadMode::kRefresh. Null: the defaults (refresh.h).
  std::shared_ptr<const RefreshOptions> refresh = {};
};

/// What a committed (or replayed) change is answered with.
struct Receipt {
  /// Absent when nothing had to change.
  std::optional<CommitId> commit;
  Version version;
  Position position;
  Sequence sequence;
  std::uint64_t nodes_inserted = 0;
  std::uint64_t nodes_updated = 0;
  std::uint64_t edges_inserted = 0;
  std::uint64_t edges_updated = 0;
  /// With the edges that went because their node did.
  std::uint64_t nodes_deleted = 0;
  std::uint64_t edges_deleted = 0;
  std::string key;
  /// 0: the key is not kept (nothing was committed, and the caller gave none).
  std::int64_t key_valid_until_ms = 0;
  /// True when this is the stored answer to an earlier call with the same key.
  bool replayed = false;
  /// One for each operation of a Transaction, in order.
  std::vector<DomainResult> results = {};
  /// The vectors (embedding.h) that were not computed because no endpoint is configured. The count
  /// is not stored for a replay.
  std::uint64_t vectors_missing = 0;
  friend bool operator==(const Receipt&, const Receipt&) = default;
};

/// What a query may take unless it is told otherwise: half of the machine's memory, or of what this
/// process may have of it. Asked once.
std::uint64_t default_query_memory_bytes();

/// What a query may take. 0: as much as it wants, but for memory.
struct QueryOptions {
  /// Which query of the text; may be empty if there is one.
  std::string name;
  /// Of results, groups, sorts and joins; beyond it, `resource_limit`.
  std::uint64_t memory_bytes_max = default_query_memory_bytes();
  /// Of the answer; beyond it, `resource_limit`.
  std::uint64_t rows_max = 0;
  /// Beyond it, `deadline_exceeded`.
  std::uint64_t time_ms_max = 0;
  enum class Mode : std::uint8_t {
    kRun,
    kExplain,  ///< the plan instead of the answer: one column, an operation a row
    kProfile,  ///< runs the query, and answers with the plan and what came out of each operation
  };
  /// `explain` and `profile` in the text mean the same.
  Mode mode = Mode::kRun;
  Language language = Language::kGq;
  std::optional<Cancellation> cancellation = {};
  /// A Cursor that is not read for this long releases its snapshot, and its next call fails with
  /// `deadline_exceeded`. 0: never.
  std::uint64_t idle_ms_max = 600'000;
  /// Makes a vector search compare every vector instead of using an approximate index.
  bool exact_search = false;
  /// How many threads may work on it; 0: one for each core. The result does not depend on it.
  std::uint32_t threads = 0;
  /// Of the temporary files of sorts, joins and aggregates that exceed `memory_bytes_max`; beyond
  /// it, `resource_limit`. 0: nothing is written to disk.
  std::uint64_t temporary_bytes_max = std::uint64_t{32} << 30U;
  /// Lets a vector search omit the nodes whose texts have no computed vector yet.
  bool partial_search = false;
};

/// Rows of one type that a commit touched.
struct TypeChange {
  std::string type;
  bool is_edge = false;
  std::uint64_t inserted = 0;
  std::uint64_t updated = 0;
  std::uint64_t deleted = 0;
  friend bool operator==(const TypeChange&, const TypeChange&) = default;
};

/// One changed row, for `show`.
struct RowChange {
  enum class Kind : std::uint8_t { kInserted, kUpdated, kDeleted };
  Kind kind = Kind::kInserted;
  std::string type;
  bool is_edge = false;
  std::string id;
  /// Of an edge.
  std::string from;
  std::string to;
  /// The row after the change: properties in schema order, nulls left out.
  Value::Object after;
  /// Of an updated row, each property that changed as it was, perhaps null; of a deleted one, the
  /// row. Nothing if a cleanup has given that up.
  std::optional<Value::Object> before = {};
  /// Of a node in a schemaless graph, sorted. Its `type` is these labels joined by ":".
  std::vector<std::string> labels = {};
  /// Set if an update changed the labels.
  std::optional<std::vector<std::string>> labels_before = {};
  /// The node types of the endpoints, if the edge type joins several pairs of them.
  std::string from_type = {};
  std::string to_type = {};
};

/// A commit as `log` lists it. One that changed only domain data has no branch, parents or content
/// hash, and version 0.
struct CommitInfo {
  CommitId id;
  std::vector<CommitId> parents;
  Version version;
  Position position;
  Sequence sequence;
  std::string branch;
  /// "principal:sha256:…".
  std::string principal;
  /// The name behind it, if the directory of names still has it.
  std::optional<std::string> actor;
  /// "init", "load", …
  std::string surface;
  std::string purpose;
  std::string key;
  std::int64_t authored_ms = 0;
  std::int64_t committed_ms = 0;
  /// Hexadecimal: 32 digits for the content of the branch after it, 64 for its link in the audit
  /// chain.
  std::string content_hash;
  std::string record_hash;
  std::vector<TypeChange> changes;
  /// The names of the sources of a refresh. Another load has the names that it was given, or else
  /// the locations of its inputs.
  std::vector<std::string> sources = {};
  /// A clone has named this author for the commit, and `actor` has pushed it. Nobody has verified
  /// the name. It is a pseudonym if the name was erased, and empty for other commits.
  std::string author = {};
};

struct CommitDetail {
  CommitInfo info;
  std::vector<RowChange> rows;
  /// The domain operations that changed something, by domain and then in order.
  std::vector<DomainResult> operations = {};
  std::vector<OutboxRow> outbox = {};
  /// Against the first parent.
  std::vector<SchemaChange> schema = {};
};

/// One hash for all that the log has up to a position. Who keeps it elsewhere can have any commit
/// proven that was there then, and sees if one was changed or left out.
struct AuditHead {
  Position position;
  /// 64 hexadecimal digits.
  std::string hash;
  friend bool operator==(const AuditHead&, const AuditHead&) = default;
};

struct MutateOptions : WriteOptions {
  /// Which query of the text; may be empty if there is one.
  std::string name = {};
  /// Statements that change or remove every row of a type are meant.
  bool all = false;
  /// Of what updates and deletes look for, as in QueryOptions; 0: default_query_memory_bytes().
  std::uint64_t memory_bytes_max = 0;
  Language language = Language::kGq;
  /// These end a statement that is still computing its changes; nothing is committed then.
  std::uint64_t time_ms_max = 0;
  std::optional<Cancellation> cancellation = {};
  /// A .gq `insert` of an existing key sets the properties that it omits to null.
  bool replace_on_insert = false;
  /// Whether the log stores the returned rows for a retry, if `key` is given.
  bool stores_rows = true;
};

/// The outcome of Graph::execute().
struct StatementResult {
  Receipt receipt;
  /// What the statement returns. A replay has the stored rows, or sets `rows_unavailable`.
  QueryResult returned;
};

/// Changes that commit together or not at all.
struct Transaction {
  /// Applied in order; each sees the effects of those before it.
  std::vector<DomainRequest> operations;
  /// The text of a graph mutation, as for Graph::mutate().
  std::optional<std::string> mutation = {};
  Parameters parameters = {};
};

struct BranchInfo {
  std::string name;
  /// Its newest commit, which may be older than the branch; none in an empty graph.
  std::optional<CommitId> commit;
  Version version;
  /// When that was committed, milliseconds since 1970.
  std::int64_t committed_ms = 0;
  friend bool operator==(const BranchInfo&, const BranchInfo&) = default;
};

struct BranchOptions {
  /// Of a new branch, where it begins: any revision (history.h). For a tag, the revision to tag.
  std::string from = "main";
  /// As in WriteOptions.
  std::string actor = "unknown";
  std::string purpose = {};
  std::string key = {};
  /// To delete a branch that has one. A new branch takes none: `bad_request`.
  std::optional<Fence> fence = {};
  /// Set by a handle from Graph::as().
  std::shared_ptr<const Caller> caller = {};
  /// As in WriteOptions. A new branch or tag gets this commit. The deletion of a branch with
  /// another head fails with `read_set_changed`.
  std::optional<CommitId> resolved = {};
};

/// What is answered to who made or deleted a branch, and to whoever sends the same again: the
/// branch as it was then.
struct BranchReceipt : BranchInfo {
  Position position;
  std::string key;
  std::int64_t key_valid_until_ms = 0;
  /// True when this is the stored answer to an earlier call with the same key.
  bool replayed = false;
  friend bool operator==(const BranchReceipt&, const BranchReceipt&) = default;
};

/// Which state of the graph a snapshot shows: the newest one, or one of the past.
struct ReadAt {
  std::string branch = "main";
  /// The graph as this commit left it, whatever its branch.
  std::optional<CommitId> commit;
  /// The branch as it was at this time, milliseconds since 1970 by the graph's clock.
  std::optional<std::int64_t> time_ms;
  /// A revision (history.h), in place of `commit`. `HEAD` refers to `branch`.
  std::string revision = {};
};

/// What has an idempotency key.
struct KeyUse {
  /// Of a large change that has reserved the key and is not ended; else the key has its answer.
  std::optional<Ulid> operation;
  /// Of the record that reserved the key, or that has the answer.
  Position position;
};

/// A change that is, or was, written by files of its own, and did not come to its end by itself, or
/// has lost a file since.
struct RecoveryInfo {
  enum class Outcome : std::uint8_t {
    kUnderWay,    ///< not ended: its process is at work, or is gone and recovery is still to come
    kPublished,   ///< finished as it was meant: `commit`
    kRolledBack,  ///< nothing is left of it; sent again, it runs
  };
  Ulid operation;
  Outcome outcome = Outcome::kUnderWay;
  /// Of one under way its phase: "armed", "confirmed", "rolling_back". Else what was found:
  /// "no_effect" (no file), "partial" (some), "confirmed" (all), "foreign" (a file was missing or
  /// another one). "violation": it was published, and `file` is missing or cut short now. What
  /// needs that is `corrupt`, to be read or to be checked by a change; all else goes on.
  std::string state;
  /// Why it was rolled back or is a violation, by the name of an error's code; empty if it was not
  /// confirmed. Of one under way, "corrupt": a record of it is damaged. If it was confirmed, it
  /// keeps its files and its key until `file` is restored.
  std::string reason;
  /// Of a violation, or of a damaged record.
  std::string file;
  std::optional<CommitId> commit;
  std::string branch;
  std::string principal;
  /// As in CommitInfo.
  std::optional<std::string> actor;
  std::string surface;
  std::string key;
  std::int64_t authored_ms = 0;
  /// When it was published or began to be rolled back; 0: it was not.
  std::int64_t recovered_ms = 0;
};

struct VerifyReport {
  std::uint64_t records = 0;
  std::uint64_t commits = 0;
  std::uint64_t rows = 0;
  /// Empty: everything holds.
  std::vector<Error> findings;
  /// There are more than are listed.
  bool findings_truncated = false;
  /// What could not be checked, and problems that lose no data.
  std::vector<Error> warnings = {};
};

struct OptimizeOptions {
  /// Writes every table again, into full pieces without deleted rows.
  bool compact_all = false;
  /// Then copies the state, so that it is soon made again should it be lost; the background does so
  /// in long histories. `unsupported` for a graph in memory.
  bool checkpoint = false;
  /// For OpenOptions::authorise; it is not recorded.
  std::string actor = "unknown";
};
struct OptimizeReport {
  std::uint64_t tables_folded = 0;
  /// Of those tables.
  std::uint64_t fragments_before = 0;
  std::uint64_t fragments_after = 0;
  /// Of its record, if one was asked for.
  std::optional<Position> checkpoint = {};
};

}  // namespace braid
