// SPDX-License-Identifier: Apache-2.0
// One run of a statement that begins with a command: it evaluates the arguments, runs the command,
// and gives its rows to the later clauses.
// Threads: one at a time.
#pragma once

#include <memory>
#include <string>

#include "engine/core/snapshot_core.h"
#include "engine/statements/compiled_query.h"
#include "engine/statements/cross_modal/staging_area.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "txn/write/rehearsal.h"

namespace braid::engine {

const CommandProcedure& command_of(const CompiledQuery& compiled);
/// The options of a caller whose writes are those of `rehearsal`.
MutateOptions with_rehearsal(MutateOptions options, std::shared_ptr<write::Rehearsal> rehearsal);
/// A command's rows are known only after its commit, so a marker of their own stores them.
/// `read_at` is the position of the snapshot that the statement read. After a failure, a retry says
/// that the rows are unavailable.
void store_command_rows(GraphCore& core, const MutateOptions& options, const Receipt& receipt,
                        std::string section, Position read_at);

/// The arguments of its constructor outlive it.
class CommandRun {
 public:
  /// All passes over the statement have the time and random numbers of `rehearsal`.
  CommandRun(GraphCore& core, const CompiledQuery& compiled, MutateOptions options,
             std::shared_ptr<write::Rehearsal> rehearsal);

  /// The statement reads the head of its branch, or else `area`, which records its reads and stages
  /// its domain operations.
  Status begin(const QueryText& query, const Parameters& parameters, StagingArea* area = nullptr);
  Result<BoundCommand> bind();
  /// The receipt only tells whether the key was used before.
  Result<StatementResult> rehearse(const BoundCommand& command);
  Result<StatementResult> execute(const BoundCommand& command);

  /// Null with an area.
  const std::shared_ptr<const SnapshotCore>& head() const { return head_; }
  std::string section_of(const QueryResult& result) const;

 private:
  Result<QueryResult> replayed() const;
  const algebra::Relation& relation() const { return compiled_.statement().relation; }
  const algebra::ProcedureCall& call() const {
    return *algebra::as<algebra::ProcedureCall>(relation()[index_]);
  }
  Result<QueryResult> result_of(const runtime::Rows& yielded);
  /// With `body` in place of the command.
  Result<runtime::Rows> run(algebra::Statement statement, apoc::Routine::Body body);
  Result<runtime::Rows> run_in_area(const algebra::Statement& statement);

  GraphCore& core_;
  const CompiledQuery& compiled_;
  const MutateOptions options_;
  const std::shared_ptr<write::Rehearsal> rehearsal_;
  Graph graph_;
  runtime::Request request_;
  /// Of the command among the operators.
  std::size_t index_ = 0;
  std::shared_ptr<const SnapshotCore> head_;
  StagingArea* area_ = nullptr;
  /// Of the stored result.
  std::string name_;
  commit::DomainReads reads_;
};

}  // namespace braid::engine
