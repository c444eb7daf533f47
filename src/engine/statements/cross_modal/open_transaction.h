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
#include "engine/statements/procedures/command_statement.h"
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
  static Result<bool> is_key_committed(const SnapshotCore& snapshot, const WriteOptions& options);

  /// The next steps have this caller's permissions and limits. Its row rules must be the same.
  void set_caller(const CallerPointer& caller);
  /// Checks that the caller may write. Only execute(), load() and stage() call it themselves.
  Status admit_write();
  /// Announces a step that cannot run again, or share a transaction with a change of the schema.
  Status use_data();
  /// Announces a query, which the caller adds to journal().
  Status begin_query();
  /// Precedes compile(). The first statement of a transaction that has lost a conflict waits for a
  /// turn here, and then moves to a newer snapshot.
  Status begin_statement(const QueryText& query, const Parameters& parameters);
  Journal& journal() { return journal_; }

  /// As the present caller sees it, without the staged writes.
  const std::shared_ptr<const SnapshotCore>& snapshot() const { return snapshot_; }
  const MutateOptions& options() const { return options_; }
  const std::shared_ptr<std::atomic<bool>>& unrecorded_read() const { return unrecorded_read_; }
  StagingArea& area() { return *area_; }
  bool is_replay() const { return is_replay_; }
  bool has_writes() const;
  /// As StagedCommand::has_committed.
  bool has_committed() const { return has_committed_; }
  /// Whether the commit changes nothing but the rows in area().
  bool has_only_rows() const { return operations_.empty() && schema_edits_.empty() && !command_; }
  void set_purpose(std::string_view purpose) { options_.purpose = purpose; }
  /// An estimate of its memory, without the journal.
  std::uint64_t bytes() const { return area_->bytes() + request_bytes_; }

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

 private:
  Result<QueryResult> run_statement(const QueryText& query, const Compiled& compiled,
                                    const Parameters& parameters);
  Status stage_operation(const DomainRequest& operation);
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
  Status check_not_cancelled() const;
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
  /// Identifies the attempts of this transaction, from its first statement on.
  std::optional<base::Digest> ticket_;
  std::int64_t began_ns_ = 0;
  std::string generated_key_;
  std::unique_ptr<commit::Sequencer::Barrier> turn_;
  std::vector<DomainRequest> operations_;
  /// Keeps the sweep away from their chunks.
  std::map<std::string, blob::Staged, std::less<>> blobs_;
  decltype(StagedCommand::commit) command_;
  bool has_committed_ = false;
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
  /// In a replay, from the first write that returns rows.
  std::optional<StoredRows> stored_;
  base::Digest digest_ = base::sha256("cross-modal\n");
};

/// The conflict names the row if the caller may see it. `area` is that of the snapshot.
Error with_conflicting_row(const Error& conflict, const write::ConflictPlace& place,
                           const SnapshotCore& snapshot, const StagingArea& area);

}  // namespace braid::engine
