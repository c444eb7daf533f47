// SPDX-License-Identifier: Apache-2.0
// The public C++ API: open a graph, read snapshots, commit changes, look at history.
//
//   auto graph = braid::Graph::open("shop.braid", {});
//   braid::LoadOptions options; options.key = "import-1";
//   auto receipt = graph->load({braid::LoadSource::from_file("rows.jsonl")}, options);
//   auto result = graph->read()->query("query q() { match { $p: Person } return { $p.name } }");
//
// Layer: core.
// No exception leaves the library. One that leaves a function of yours (a source, a sink, progress,
// authorise) ends the call with `cancelled` {function, cause}.
// Threads: a Graph may be used from any thread; a Snapshot is immutable and may outlive later
// commits, but not its Graph.
// Files of the graph are mapped: if somebody cuts one short while it is open, or the disk cannot
// deliver a part of it, the system ends the process by SIGBUS (docs/user/administration/files.md).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/error.h"
#include "braid/graph_types.h"
#include "braid/history.h"
#include "braid/ids.h"
#include "braid/merge.h"
#include "braid/operations.h"
#include "braid/result.h"
#include "braid/statement.h"
#include "braid/value.h"

namespace braid {

namespace engine {
class GraphCore;
class SnapshotCore;
struct Handles;
}  // namespace engine

/// An immutable view of one branch at one commit.
class Snapshot {
 public:
  explicit Snapshot(std::shared_ptr<const engine::SnapshotCore> core);
  /// The head commit it shows.
  CommitId commit() const;
  Version version() const;
  /// Runs the query named `name` of `text` (the only one, if empty). `parse_error` and `type_error`
  /// carry a span in `text`; `unsupported` names the construct that is not there yet.
  Result<QueryResult> query(std::string_view text, const Parameters& parameters = {},
                            std::string_view name = {}) const;
  Result<QueryResult> query(std::string_view text, const Parameters& parameters,
                            const QueryOptions& options) const;
  /// Compiles a read or a write once, to run it many times. Errors: those of the text.
  Result<PreparedStatement> prepare(std::string_view text, Language language = Language::kGq,
                                    std::string_view name = {}) const;
  /// A prepared statement has its own language and name; those in the options are ignored.
  Result<QueryResult> query(const PreparedStatement& statement, const Parameters& parameters = {},
                            const QueryOptions& options = {}) const;
  /// Runs a query as its rows are read, so that the result need not fit in memory.
  Result<QueryCursor> stream(std::string_view text, const Parameters& parameters = {},
                             const QueryOptions& options = {}) const;
  Result<QueryCursor> stream(const PreparedStatement& statement, const Parameters& parameters = {},
                             const QueryOptions& options = {}) const;
  /// The result of a query as an Arrow IPC file, each column of the type of its values
  /// (docs/inputs/arrow.md). Whole nodes and edges are JSON texts: return their properties to have
  /// them typed.
  Status query_arrow(std::string_view text, const Parameters& parameters,
                     const QueryOptions& options, const ExportSink& sink) const;
  /// Reads domain data as it was when this snapshot was taken; see kv.h for typed functions.
  /// `unsupported` for a snapshot of an earlier commit or time, or for an unknown domain.
  Result<QueryResult> read(const DomainRequest& request) const;
  /// The canonical text of the schema.
  std::string schema() const;
  /// Every row as JSON Lines that load() reads: node types by name, then edge types by name, rows
  /// by id. The same rows give the same bytes, whatever commits wrote them. `bad_request` {type}
  /// for a type that the schema does not have.
  Status export_jsonl(const ExportOptions& options, const ExportSink& sink) const;
  /// The rows of one node or edge type, by id, as an Arrow IPC file: the columns `id`, of edges
  /// `src` and `dst`, and one for each property (docs/formats/fragments.md says which Arrow type).
  /// `bad_request` {type} for a name that the schema does not have or that both kinds have.
  Status export_arrow(std::string_view type, const ExportSink& sink) const;

 private:
  friend struct engine::Handles;
  std::shared_ptr<const engine::SnapshotCore> core_;
};

/// An open graph. Movable handle; the last one to go closes the graph.
class Graph {
 public:
  /// Makes a new graph in the directory `path` (created if absent; must hold nothing else) with the
  /// `.pg` schema. Safe to repeat after a crash: an unfinished init starts over. `already_exists`;
  /// `bad_request` {inside} for a place in another graph; those of a wrong schema.
  static Result<Graph> init(std::string_view path, std::string_view schema,
                            const InitOptions& init_options = {}, const OpenOptions& options = {});
  /// `not_found`, `locked` {holder}, `corrupt` {file, offset}, `format_mismatch`; for a writer,
  /// `read_only` {file, links} for a hard-linked log, `bad_request` {target} for a linked folder.
  static Result<Graph> open(std::string_view path, const OpenOptions& options = {});
  /// A graph without a directory; gone with its last handle.
  static Result<Graph> in_memory(std::string_view schema, const OpenOptions& options = {});

  /// Another handle of this graph, through which every read and write is that of `caller`
  /// (caller.h). `denied` if this handle already has a caller.
  Result<Graph> as(std::shared_ptr<const Caller> caller) const;

  /// The newest durable snapshot of a branch. Never waits for writers. `not_found`.
  Result<Snapshot> read(std::string_view branch = "main") const;
  /// `not_found`; `history_reclaimed` if a cleanup gave it up, or its branch was deleted.
  Result<Snapshot> read(const ReadAt& at) const;

  /// Commits all rows of the sources at once, or none. Errors of the input (`parse_error`,
  /// `type_error`, `constraint_violation`, `key_conflict`) carry file, line, byte, field, value and
  /// expected type. Others: `denied`, `not_found` (the branch), `idempotency_conflict`,
  /// `precondition_failed`, `stale_version`, `stale_fence`, `resource_limit` (2^32 rows,
  /// memory_bytes), `busy`, `no_space`, `read_set_changed` (a large load whose rows others kept
  /// changing), `read_only`, `unavailable` (closed, or nothing was written: try again), and
  /// `outcome_unknown` {batch_id, key}: ask again with that key.
  Result<Receipt> load(std::vector<LoadSource> sources, const LoadOptions& options = {});

  /// Runs the mutation `text`: its statements in order, each on what the ones before it left, and
  /// all of them in one commit, or none. Without effect there is no commit. Errors of the text
  /// carry a span in it: `parse_error`, `type_error`, `mixed_mutation`, `unsupported`. Others:
  /// `confirmation_required` for an update or delete without `where` unless `options.all`;
  /// `constraint_violation`, `key_conflict`, and those of load(). After a conflict it runs again.
  Result<Receipt> mutate(std::string_view text, const Parameters& parameters = {},
                         const MutateOptions& options = {});

  /// Runs any statement on `options.branch` and returns its rows. A write commits as in mutate().
  /// A read sees the head of the branch, and ignores the key, the fence and the preconditions.
  Result<StatementResult> execute(std::string_view text, const Parameters& parameters = {},
                                  const MutateOptions& options = {});
  Result<StatementResult> execute(const PreparedStatement& statement,
                                  const Parameters& parameters = {},
                                  const MutateOptions& options = {});

  /// Commits domain operations, such as those of kv.h, and an optional graph mutation atomically.
  /// The fence applies to every scope that the operations address and to the mutation's branch.
  ///
  /// Domain data does not belong to a branch. Without a mutation, `branch` and `if_commit` must not
  /// be set, `if_version` is compared with the version of the one scope that is addressed, and the
  /// receipt has version 0. Errors: `bad_request`, `unsupported` {domain}, `resource_limit`, those
  /// of the operations and those of mutate().
  Result<Receipt> commit(const Transaction& transaction, const MutateOptions& options = {});
  /// As commit(), and also returns the mutation's rows. A caller that may not read the branch
  /// still commits, and gets `rows_unavailable`.
  Result<StatementResult> execute(const Transaction& transaction,
                                  const MutateOptions& options = {});

  /// Applies the operations in order and commits them atomically. Without effect there is no
  /// commit. `type_error`, `constraint_violation`, `key_conflict` and `bad_request` have the detail
  /// `operation` if one operation caused them. Other errors: those of load().
  Result<Receipt> apply(const std::vector<GraphOperation>& operations,
                        const WriteOptions& options = {});
  /// Replaces all nodes and edges of the branch with one commit, which stores only the difference.
  /// `stale_version` unless the branch is at `expected` (Snapshot::version()); otherwise as
  /// apply(), with the detail `node` or `edge` in place of `operation`.
  Result<Receipt> replace(const GraphContent& content, Version expected,
                          const WriteOptions& options = {});

  /// Makes a branch: one small record, however large the graph. A name has 1 to 255 bytes of UTF-8
  /// without control characters and does not begin with '-'. `already_exists`, `bad_request`,
  /// `not_found` and `history_reclaimed` for where it is to begin; otherwise as load().
  Result<BranchReceipt> create_branch(std::string_view name, const BranchOptions& options = {});
  /// By name.
  Result<std::vector<BranchInfo>> branches() const;
  /// Snapshots of it stay; what is being written to it is refused with `not_found`. Branches that
  /// were forked from it stay whole. Sent again with its key it deletes nothing more, also if
  /// another branch has the name by then. `not_found`, `bad_request` for "main"; otherwise as
  /// load().
  Result<BranchReceipt> delete_branch(std::string_view name, const BranchOptions& options = {});

  /// Merges the revision `source` into `options.branch` with one commit that has two parents.
  /// Conflicts are not an error: check MergeResult::outcome. If a manual merge of this source is
  /// pending on the branch, its resolutions apply. `not_found`; `history_reclaimed` if cleanup has
  /// removed the merge base; `already_exists` if a merge of another source is pending; otherwise
  /// as mutate().
  Result<MergeResult> merge(std::string_view source, const MergeOptions& options = {});
  /// What merge() would return, without writing.
  Result<MergeResult> plan_merge(std::string_view source, const MergeOptions& options = {}) const;
  /// `not_found` if no manual merge is pending on the branch.
  Result<PendingMerge> pending_merge(std::string_view branch = "main") const;
  /// Durably records resolutions for the merge that is pending on `options.branch`. Call merge(),
  /// undo() or cherry_pick() again to commit it. `not_found` for the merge or a conflict;
  /// `type_error` for a value.
  Result<PendingMerge> resolve_conflicts(const std::vector<ConflictResolution>& resolutions,
                                         const WriteOptions& options = {});
  /// Discards the pending merge and its resolutions. `not_found`.
  Status abort_merge(const WriteOptions& options = {});
  /// The commit that a merge of the two revisions starts from: their most recently committed
  /// common ancestor. Absent if they have none.
  Result<std::optional<CommitId>> merge_base(std::string_view first, std::string_view second) const;

  /// Computes the history of `options.branch` again without some commits, and commits the
  /// difference. Conflicts are handled as by merge(): *ours* keeps the later work, and *theirs*
  /// undoes it too. Undo::Kind::kActor fails with `history_reclaimed` or `unsupported` if the
  /// history cannot be computed again.
  Result<MergeResult> undo(const Undo& what, const MergeOptions& options = {});
  /// What undo() would return, without writing.
  Result<MergeResult> plan_undo(const Undo& what, const MergeOptions& options = {}) const;
  /// undo() of one commit.
  Result<MergeResult> revert(std::string_view revision, const MergeOptions& options = {});
  /// Commits a commit's change against its first parent to `options.branch`. Conflicts are handled
  /// as by merge().
  Result<MergeResult> cherry_pick(std::string_view revision, const MergeOptions& options = {});
  /// What cherry_pick() would return, without writing.
  Result<MergeResult> plan_cherry_pick(std::string_view revision,
                                       const MergeOptions& options = {}) const;

  /// Replaces the schema of `options.branch` with one commit. Errors of the text carry a span.
  /// `constraint_violation` with the first violating rows; `unsupported` {code} for a change of
  /// type or key; `confirmation_required` for a drop without SchemaOptions::allow_drop; otherwise
  /// as mutate().
  Result<SchemaResult> apply_schema(std::string_view schema, const SchemaOptions& options = {});
  /// The changes that apply_schema() would make, and the rows that prevent them.
  Result<SchemaPlan> plan_schema(std::string_view schema, std::string_view branch = "main") const;
  /// A typed schema for the rows and declarations of a schemaless branch, as `.pg` text.
  /// plan_schema() lists the rows that no type could hold. A typed branch gives its own schema.
  Result<std::string> propose_schema(std::string_view branch = "main") const;

  /// Gives the revision `options.from` a permanent name. Tags and branches share one set of names.
  /// Cleanup keeps a tagged commit readable. Errors: those of create_branch().
  Result<BranchReceipt> create_tag(std::string_view name, const BranchOptions& options = {});
  Result<BranchReceipt> delete_tag(std::string_view name, const BranchOptions& options = {});
  /// By name.
  Result<std::vector<TagInfo>> tags() const;

  /// The commit that a revision names; absent for a branch without commits. `HEAD` refers to
  /// `branch`. `not_found`; `bad_request` for an ambiguous prefix.
  Result<std::optional<CommitId>> resolve(std::string_view revision,
                                          std::string_view branch = "main") const;
  /// The net change between two revisions. Its cost follows the number of rows that the commits
  /// between them wrote. Errors: those of resolve(); `history_reclaimed`.
  Result<Diff> diff(std::string_view from, std::string_view to,
                    const DiffOptions& options = {}) const;
  /// The ancestors of a revision, newest first.
  Result<std::vector<CommitInfo>> history(const HistoryOptions& options) const;
  /// The commits that changed one row, along first parents. `bad_request` for an unknown type.
  Result<RowHistory> row_history(const RowName& row, const HistoryOptions& options = {}) const;
  /// The next commits of a branch after a cursor, with their changes. `feed_gap` if cleanup has
  /// removed them or the cursor is not in the branch's history: start again from a baseline.
  Result<FeedPage> feed(const FeedOptions& options = {}) const;

  /// Newest first, along first parents. `limit` 0: all.
  Result<std::vector<CommitInfo>> log(std::string_view branch = "main",
                                      std::uint64_t limit = 0) const;
  /// The commits that changed a domain, newest first. `limit` 0: all. `unsupported` {domain}.
  Result<std::vector<CommitInfo>> domain_log(std::string_view domain,
                                             std::uint64_t limit = 0) const;
  /// Takes any revision (history.h). `not_found`; `bad_request` for an ambiguous prefix.
  Result<CommitDetail> show(std::string_view commit) const;

  /// Of the log as it was up to a position, or as it is; reads all of that. `not_found` beyond its
  /// end, `corrupt`.
  Result<AuditHead> audit_head(Position up_to = {}) const;
  /// A JSON text (docs/formats/proof.md) which proves to whoever has that head who committed it,
  /// when, and with which content hash; `braid-verify-proof` checks it without the graph.
  /// `bad_request` if the head is older than the commit; otherwise as show() and audit_head().
  Result<std::string> prove(std::string_view commit, Position up_to = {}) const;
  /// Likewise, that nothing was changed between two heads: the later one stands for all that the
  /// one at `since` does, and for what came then. Who has that can go on with the later one.
  Result<std::string> prove_continuation(Position since, Position up_to = {}) const;

  /// Large changes whose owners were gone before they ended, and what became of them, by the time
  /// at which they began; those under way, too, and those that have lost a file. Looks at no byte
  /// of the files: verify() does.
  Result<std::vector<RecoveryInfo>> recoveries() const;
  /// What has this actor's key, as far as the handle shows; for who cannot write now. Nothing does
  /// not prove that no change with it is under way or unknown: only sending it again does. Errors
  /// of read().
  Result<std::optional<KeyUse>> find_key(std::string_view key, std::string_view actor) const;
  /// Of a handle that only reads: waits, a quarter of a second at most, until it shows all that was
  /// acknowledged by now. True if it may not: the writer is held up, or is gone without close().
  /// Then its last changes show once anybody has opened the graph for writing. Errors of read().
  Result<bool> awaits_recovery() const;

  /// Re-checks frames, chain, content hashes, files and folds against the commits that they stand
  /// for, that edges have both ends and unique values one row, the state against the log, and that
  /// each known name belongs to its pseudonym.
  Result<VerifyReport> verify() const;

  /// Puts small changes into columnar files and merges small or sparse files. What is read does not
  /// change, nor does any commit. The background does the same where much has come together.
  /// `denied`, `read_only`, errors of the file system.
  Result<OptimizeReport> optimize(const OptimizeOptions& options = {});
  /// Gives up history, then removes whatever nobody can read any more. Snapshots that are held, and
  /// branches, keep what they show; a confirmed load that recovery could not publish yet keeps all
  /// since it began, unless the disk stays full or its record is damaged. `log` and the rows of
  /// small commits in `show` stay for ever.
  /// `bad_request` for options out of bounds, `locked` while another process reads the graph,
  /// `denied`, `read_only`, errors of the file system: repeat it then.
  Result<CleanupReport> cleanup(const CleanupOptions& options = {});

  /// Writes what is pending and marks the log as cleanly closed; other calls are `unavailable` from
  /// then on. Repeating it gives the first call's answer. An error here loses no commit: the next
  /// open recovers. The exception has the detail `not_restored`: somebody replaced the log's last
  /// file, and it could not be put back (docs/user/administration/files.md).
  /// Let snapshots go first: while one is alive or a call is under way, whoever opens the graph for
  /// writing waits (OpenOptions::lock_wait_ms).
  Status close();

 private:
  friend struct engine::Handles;
  explicit Graph(std::shared_ptr<engine::GraphCore> core);
  std::shared_ptr<engine::GraphCore> core_;
  std::shared_ptr<const Caller> caller_;
};

}  // namespace braid
