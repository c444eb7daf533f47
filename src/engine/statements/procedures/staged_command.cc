// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/procedures/staged_command.h"

#include <algorithm>
#include <utility>

#include "base/budget/budget.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/statements/procedures/command_statement.h"
#include "engine/statements/session/deferred_reads.h"

namespace braid::engine {
namespace {

Error command_result_changed() {
  return Error(ErrorCode::read_set_changed,
               "a concurrent commit changed the result of a procedure; retry the transaction")
      .with("member", "procedure");
}

}  // namespace

StagedCommand::StagedCommand(GraphCore& core, std::shared_ptr<const CompiledQuery> compiled,
                             const QueryText& query, Parameters parameters, MutateOptions options)
    : core_(core),
      compiled_(std::move(compiled)),
      text_(query.text),
      parameters_(std::move(parameters)),
      options_(std::move(options)) {
  const auto writer = core.writer();
  rehearsal_ =
      std::make_shared<write::Rehearsal>(core.env(), writer ? (*writer)->counters() : nullptr);
}

std::uint64_t StagedCommand::bytes() const {
  std::uint64_t size = sizeof(*this) + text_.size();
  for (const auto& [name, value] : parameters_) size += base::memory_of(value);
  return size;
}

MutateOptions StagedCommand::options_within(const MutateOptions& later) const {
  MutateOptions options = options_;
  if (later.caller != nullptr) {
    // The request of a commit need not allow what the call has read.
    auto caller = std::make_shared<Caller>(*later.caller);
    caller->authorise = options_.caller != nullptr ? options_.caller->authorise : nullptr;
    options.caller = std::move(caller);
  }
  return options;
}

Status StagedCommand::accept(const QueryResult& result) {
  RowsFingerprint rows;
  rows.add(result.rows);
  if (shown_ && *shown_ != rows.chain) return command_result_changed();
  shown_ = rows.chain;
  rehearsal_->accept(text_);
  return Unit{};
}

Result<QueryResult> StagedCommand::stage_alone() {
  CommandRun run(core_, *compiled_, options_, rehearsal_);
  BRAID_TRY(run.begin(query(), parameters_));
  BRAID_ASSIGN(command_, run.bind());
  head_ = run.head();
  if (command_.commits_batches) {
    // Drivers wrap every statement in a transaction, and Neo4j commits these batches at once too.
    if (options_.caller == nullptr || !options_.caller->has_bolt_results) {
      return Error(ErrorCode::unsupported,
                   "a procedure that commits batches cannot run in a transaction")
          .with("remedy", "run its statement on its own");
    }
    MutateOptions at_once = options_;
    if (!at_once.stores_rows) at_once.key.clear();
    CommandRun batches(core_, *compiled_, std::move(at_once), rehearsal_);
    BRAID_TRY(batches.begin(query(), parameters_));
    BRAID_ASSIGN(StatementResult done, batches.execute(command_));
    batches_ = std::move(done.receipt);
    return std::move(done.returned);
  }
  BRAID_ASSIGN(StatementResult done, run.rehearse(command_));
  BRAID_TRY(accept(done.returned));
  const auto has_effect = [](const auto& each) { return each.promise->has_effect(); };
  needs_commit_ = rehearsal_->has_entered() && (!command_.takes_leases || done.receipt.replayed ||
                                                std::ranges::any_of(operations(), has_effect));
  has_only_operations_ = rehearsal_->has_only_operations();
  is_compared_ = has_only_operations_ || rehearsal_->has_plan() || done.receipt.replayed;
  if (!command_.replays_rows) stored_rows_ = run.section_of(done.returned);
  return std::move(done.returned);
}

Status StagedCommand::rehearse_again(const MutateOptions& later) {
  CommandRun run(core_, *compiled_, options_within(later), rehearsal_);
  BRAID_TRY(run.begin(query(), parameters_));
  BRAID_ASSIGN(const StatementResult done, run.rehearse(command_));
  return done.receipt.replayed ? Status(Unit{}) : accept(done.returned);
}

Result<Receipt> StagedCommand::commit_alone(const MutateOptions& options) {
  constexpr int kPerformancesMax = 16;
  if (batches_) return *batches_;
  BRAID_ASSIGN(const auto root, core_.root());
  if (!is_compared_ && root->position != head_->root().position) BRAID_TRY(rehearse_again(options));
  for (int attempt = 0; attempt < kPerformancesMax; ++attempt) {
    rehearsal_->begin_performance();
    const MutateOptions how = with_rehearsal(options, rehearsal_);
    Graph graph = Handles::graph(core_.shared_from_this(), how.caller);
    Result<StatementResult> done = command_.run(graph, how);
    if (!done && !rehearsal_->is_broken()) return done.error();
    // A claim that finds nothing succeeds without a commit.
    if (done && (!has_only_operations_ || rehearsal_->has_written() || done->receipt.replayed ||
                 operations().empty())) {
      store_command_rows(core_, options, done->receipt, stored_rows_, head_->root().position);
      return std::move(done->receipt);
    }
    // The statement may not return the part that has changed.
    BRAID_TRY(rehearse_again(options));
  }
  return command_result_changed();
}

bool StagedCommand::has_returned_stored_rows(const MutateOptions& options) {
  if (batches_) return true;
  CommandRun run(core_, *compiled_, options_within(options), rehearsal_);
  if (!run.begin(query(), parameters_)) return false;
  const Result<StatementResult> done = run.rehearse(command_);
  return done && accept(done->returned);
}

Result<QueryResult> StagedCommand::stage_in(StagingArea& area, const MutateOptions& options) {
  MutateOptions own = options_within(options);
  // The transaction checks these on its branch.
  own.if_commit.reset();
  own.if_version.reset();
  CommandRun run(core_, *compiled_, own, rehearsal_);
  BRAID_TRY(run.begin(query(), parameters_, &area));
  BRAID_ASSIGN(command_, run.bind());
  BRAID_ASSIGN(StatementResult done, run.rehearse(command_));
  if (!rehearsal_->fits(own)) {
    return Error(ErrorCode::unsupported,
                 "a procedure with a mutation, a merge, a condition or a purpose of its own cannot "
                 "share a transaction")
        .with("reason", "ForbiddenDueToTransactionType")
        .with("remedy", "send the mutation as a statement, or run the procedure on its own");
  }
  if (!rehearsal_->is_all_staged()) return command_not_alone();
  constexpr auto kRequest = &write::Rehearsal::Operation::request;
  if (shown_ && !std::ranges::equal(rehearsal_->operations(), operations(), {}, kRequest, kRequest))
    return command_result_changed();
  BRAID_TRY(accept(done.returned));
  return std::move(done.returned);
}

}  // namespace braid::engine
