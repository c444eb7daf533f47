// SPDX-License-Identifier: Apache-2.0
// The state and the steps of a transaction of several statements. CrossModalTransaction and
// ClientTransaction are its two handles, and braid/cross_modal.h describes the steps.
// Threads: one at a time.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/cross_modal.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/cross_modal/journal.h"
#include "engine/statements/cross_modal/staging_area.h"
#include "engine/statements/cross_modal/transaction_claims.h"
#include "engine/statements/procedures/command_statement.h"
#include "engine/statements/procedures/staged_command.h"
#include "engine/statements/schema_statement.h"
#include "engine/statements/stored_rows.h"
#include "txn/domain/cross_modal/cross_modal_domain.h"
#include "txn/domain/series/series_cursor.h"
#include "txn/write/write_operation.h"

namespace braid::engine {

class OpenTransaction {
 public:
  using Compiled = Result<std::shared_ptr<const CompiledQuery>>;

  /// `is_known`: the result of is_key_committed().
  OpenTransaction(std::shared_ptr<const SnapshotCore> snapshot, MutateOptions options,
                  bool is_known);
  ~OpenTransaction();
  OpenTransaction(const OpenTransaction&) = delete;
  OpenTransaction& operator=(const OpenTransaction&) = delete;
  static Result<bool> is_key_committed(const SnapshotCore& snapshot, const WriteOptions& options);

  /// The next steps have this caller's permissions and limits. Its row rules must be the same.
  void set_caller(const CallerPointer& caller);
  /// Checks that the caller may write. Only execute(), load() and stage() call it themselves.
  Status admit_write();
  /// Announces a step that cannot run again, or share a transaction with a change of the schema.
  Status use_data();
  /// Announces a query, which the caller adds to journal().
  Status begin_query();
  /// Precedes compile(). The first statement of a transaction that has lost a conflict claims
  /// that attempt's rows here, and then moves to a newer snapshot.
  Status begin_statement(const QueryText& query, const Parameters& parameters);
  Journal& journal() { return journal_; }
  /// It makes no further claims either.
  void end_claims() { claims_.abandon(); }

  /// As the present caller sees it, without the staged writes.
  const std::shared_ptr<const SnapshotCore>& snapshot() const { return snapshot_; }
  const MutateOptions& options() const { return options_; }
  const std::shared_ptr<std::atomic<bool>>& unrecorded_read() const { return unrecorded_read_; }
  StagingArea& area() { return *area_; }
  bool is_replay() const { return is_replay_; }
  bool has_writes() const;
  bool has_committed() const { return command_ != nullptr && command_->has_committed(); }
  /// Whether the commit changes nothing but the rows in area().
  bool has_only_rows() const { return operations_.empty() && schema_edits_.empty() && !command_; }
  void set_purpose(std::string_view purpose) { options_.purpose = purpose; }
  /// An estimate of its memory, without the journal.
  std::uint64_t bytes() const { return area_->bytes() + request_bytes_ + claims_.bytes(); }

  Compiled compile(const QueryText& query) const;
  Result<QueryResult> execute(const QueryText& query, const Compiled& compiled,
                              const Parameters& parameters);
  /// Stages a write in a language that has a FrontEnd. A GraphQL mutation that fails may have
  /// staged its first fields.
  Result<QueryResult> execute_front_end(const QueryText& query, const Parameters& parameters);
  /// For FrontEnd::stage.
  Status run(const write::WriteRequest& request);
  Status apply(const std::vector<GraphOperation>& operations);
  // As in planned_load.h.
  Result<QueryResult> peek(std::string_view cypher);
  /// `bytes_max` limits the parsed rows.
  Result<Receipt> load(std::vector<LoadSource> sources, LoadOptions given,
                       std::vector<LoadSource> requested, std::uint64_t bytes_max);
  Status set_vector(const NodeId& node, const std::string& property, const Value::Vector& vector);
  Result<std::string> put_blob(const LoadSource& source, std::string_view name_space);
  Status check_owner(const series::Id& id);
  Status stage(const DomainRequest& operation);
  Result<QueryResult> read(const DomainRequest& request);
  series::Cursor cursor(const series::Id& id, const series::Range& times);
  Result<std::string> get_blob(std::string_view digest, const blob::Range& bytes,
                               std::string_view name_space);
  Result<Receipt> commit();
  /// Of a transaction without writes, whose reads were consistent at the snapshot.
  Receipt read_receipt() const;
  /// What its statements have staged outside the graph. May be null. commit() publishes them.
  const std::shared_ptr<const runtime::SideEffects>& effects() const { return effects_; }
  /// The commit of a transaction without writes.
  Result<Receipt> commit_reads();

 private:
  Result<QueryResult> run_statement(const QueryText& query, const Compiled& compiled,
                                    const Parameters& parameters);
  Status stage_operation(const DomainRequest& operation);
  /// `index` is its place among the transaction's operations.
  Status admit_operation(const DomainRequest& operation, std::size_t index);
  void add_operation(const DomainRequest& operation);

  // In transaction_commands.cc.
  Result<QueryResult> run_command(const QueryText& query,
                                  const std::shared_ptr<const CompiledQuery>& compiled,
                                  const Parameters& parameters);
  /// Returns whether others may have changed the command's result, so that it is to run again.
  Result<bool> claim_for(const StagedCommand& command);
  Result<QueryResult> stage_shared(StagedCommand& command);
  Result<QueryResult> add_shared(const std::shared_ptr<StagedCommand>& command,
                                 QueryResult returned);
  /// Makes room for another step beside `command_`, if there is one.
  Status share_command();
  /// Whether the transaction that has used the key was more than one command.
  bool replays_steps() const;
  Result<Receipt> commit_command();

  /// Stages what `build` makes, once it has claimed those rows. If others have written them
  /// meanwhile, `build` runs again on a newer snapshot, as far as the journal allows that.
  Status stage_rows(const commit::BuildFunction& build);
  /// Moves to the newest snapshot if all steps so far have the same results there.
  Result<bool> advance(bool has_waited);
  /// Null unless the transaction's branch has moved on, and nothing has been erased.
  std::shared_ptr<const SnapshotCore> newer_snapshot() const;
  const std::string& commit_key();
  Result<Receipt> commit_area(const std::shared_ptr<const SnapshotCore>& on,
                              const StagingArea& staged, write::Retry& retry);
  /// After a conflict, it runs the journal again.
  Result<Receipt> commit_rows();
  Result<Receipt> commit_schema();
  /// As use_data(), for a step that is added to the journal.
  Status use_data_repeatably();
  /// Checks the statement against the snapshot's schema. The commit checks the rows.
  Result<QueryResult> stage_schema_statement(const CompiledQuery& compiled, const QueryText& query,
                                             const Parameters& parameters);
  /// After a write has been added to the digest: stores its rows, or in a replay finds them.
  Result<QueryResult> rows_of_write(const QueryText& query, QueryResult returned);
  /// After a concurrent attempt with the same key has committed: whether that attempt has stored
  /// the rows that this one has returned.
  Result<bool> has_returned_stored_rows();
  Status check_not_cancelled() const;
  Status check_reads_recorded() const;
  void add_rows_to_digest(const base::Digest& step);
  void add_to_digest(std::string_view kind, const Value::Object& fields);
  Status run(write::WriteRequest::Plan plan,
             const std::shared_ptr<embedding::VectorTable>& vectors);
  Status stage_write(const write::WriteRequest& request);
  Result<bool> has_row(TableId table_id, std::string_view id);
  Result<const schema::NodeType*> find_node(const NodeId& node);
  Status update_property(const schema::NodeType& type, const std::string& id,
                         const std::string& property, const Value& value);

  std::shared_ptr<const SnapshotCore> base_;
  std::shared_ptr<const SnapshotCore> snapshot_;
  GraphCore& core_;
  /// Null before the first admit_write().
  const write::Writer* writer_ = nullptr;
  bool may_write_ = false;
  MutateOptions options_;
  bool is_replay_;
  std::unique_ptr<StagingArea> area_;
  Journal journal_;
  /// Of the latest call of run().
  Journal::Run last_run_;
  std::shared_ptr<const runtime::SideEffects> effects_;
  TransactionClaims claims_{core_, options_};
  /// How many steps advance() has run again.
  std::size_t steps_repeated_ = 0;
  std::string generated_key_;
  std::vector<DomainRequest> operations_;
  /// Keeps the sweep away from their chunks.
  std::map<std::string, blob::Staged, std::less<>> blobs_;
  /// Of `operations_`.
  std::vector<std::shared_ptr<commit::Promise>> promises_;
  /// While it is the only step.
  std::shared_ptr<StagedCommand> command_;
  bool has_shared_command_ = false;
  std::shared_ptr<std::atomic<bool>> unrecorded_read_ = std::make_shared<std::atomic<bool>>();
  /// Of the operations and the schema edits.
  std::uint64_t request_bytes_ = 0;
  domain::ModalityCounts counts_;
  std::vector<schema::NamedEdit> schema_edits_;
  /// With the edits so far. Null without any.
  std::shared_ptr<const schema::Catalog> edited_;
  /// Whether one of the edits is not optional.
  bool needs_schema_edits_ = false;
  bool uses_data_ = false;
  bool excludes_schema_edits_ = false;
  commit::ReturnedRowsWriter returned_;
  /// The name and the fingerprint of each of those results.
  std::vector<std::pair<std::string, base::Hash128>> shown_;
  bool has_sent_commit_ = false;
  /// In a replay, from the first write that returns rows.
  std::optional<StoredRows> stored_;
  base::Digest digest_ = base::sha256("cross-modal\n");
};

/// The conflict names the row if the caller may see it. `area` is that of the snapshot.
Error with_conflicting_row(const Error& conflict, const write::ConflictPlace& place,
                           const SnapshotCore& snapshot, const StagingArea& area);

}  // namespace braid::engine
