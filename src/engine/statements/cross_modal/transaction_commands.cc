// SPDX-License-Identifier: Apache-2.0
// The commands of an OpenTransaction (procedures/staged_command.h).
#include <utility>

#include <fmt/format.h>

#include "engine/core/graph_core.h"
#include "engine/statements/cross_modal/open_transaction.h"
#include "engine/statements/front_end.h"
#include "engine/statements/request_digest.h"
#include "txn/history/history.h"

namespace braid::engine {
namespace {

/// Any two writes to a series change each other's result, and so do any two claims from a queue.
/// The first argument names the series or the queue.
write::ClaimTerms terms_of_command(const StagedCommand& command) {
  write::ClaimTerms terms;
  for (const auto& [request, promise] : command.operations()) {
    if (!promise->has_effect() || (!command.takes_leases() && request.domain != series::kDomain))
      continue;
    const std::vector<Value>& values = request.arguments.values;
    const auto* const name = values.empty() ? nullptr : values.front().as<std::string>();
    terms.exclusive.push_back(
        base::xxh3_128(
            fmt::format("{}\n{}\n{}", request.domain, request.scope, name != nullptr ? *name : ""))
            .low);
  }
  return terms;
}

}  // namespace

Result<QueryResult> OpenTransaction::run_command(
    const QueryText& query, const std::shared_ptr<const CompiledQuery>& compiled,
    const Parameters& parameters) {
  const bool is_first = !uses_data_ && !has_writes();
  const bool may_share = command_of(*compiled).may_share;
  if (!is_first && !may_share) return command_not_alone();
  BRAID_TRY(check_reads_recorded());
  // Without a mutation, a domain operation can check no head commit.
  const bool shares = may_share && (!is_first || options_.if_commit || replays_steps());
  MutateOptions own = options_;
  own.stores_rows = stores_rows(options_);  // not for a generated key
  own.key = commit_key();
  for (bool has_claimed = false;; has_claimed = true) {
    const auto command = std::make_shared<StagedCommand>(core_, compiled, query, parameters, own);
    const PrivateFork::Mark mark = area_->mark();
    BRAID_ASSIGN(QueryResult returned, shares ? stage_shared(*command) : command->stage_alone());
    const Result<bool> is_stale = has_claimed ? Result<bool>(false) : claim_for(*command);
    if (is_stale && !*is_stale) {
      if (shares) return add_shared(command, std::move(returned));
      command_ = command;
      return returned;
    }
    area_->unstage(mark);
    if (!is_stale) return is_stale.error();
    if (shares) BRAID_TRY(advance(true));
  }
}

Result<bool> OpenTransaction::claim_for(const StagedCommand& command) {
  const SnapshotCore& seen = command.head() != nullptr ? *command.head() : *base_;
  BRAID_ASSIGN(const auto rows,
               claims_.claim(terms_of_command(command), false, seen.root().position));
  return rows != TransactionClaims::Rows::kCurrent;
}

Result<QueryResult> OpenTransaction::stage_shared(StagedCommand& command) {
  BRAID_TRY(admit_write());
  BRAID_TRY(use_data_repeatably());
  if (is_replay_) return QueryResult();
  const PrivateFork::Mark mark = area_->mark();
  auto returned = [&]() -> Result<QueryResult> {
    BRAID_ASSIGN(QueryResult result, command.stage_in(*area_, options_));
    for (std::size_t index = operations_.size(); const auto& each : command.operations())
      BRAID_TRY(admit_operation(each.request, index++));
    return result;
  }();
  if (!returned) area_->unstage(mark);
  return returned;
}

Result<QueryResult> OpenTransaction::add_shared(const std::shared_ptr<StagedCommand>& command,
                                                QueryResult returned) {
  promises_.resize(operations_.size());
  for (const auto& [request, promise] : command->operations()) {
    add_operation(request);
    promises_.push_back(promise);
  }
  journal_.add(command);
  has_shared_command_ = true;
  add_rows_to_digest(statement_digest(command->query(), command->parameters()));
  ++counts_.statements;
  return rows_of_write(command->query(), std::move(returned));
}

Status OpenTransaction::share_command() {
  if (command_ == nullptr) return Unit{};
  if (!command_->may_share()) return command_not_alone();
  // The call has seen a later state, and the transaction has read nothing else.
  if (const auto& head = command_->head();
      head->catalog() == base_->catalog() &&
      head->branch().incarnation == base_->branch().incarnation) {
    area_ = std::make_unique<StagingArea>(*head);
    base_ = head;
    snapshot_ = std::make_shared<const SnapshotCore>(*base_, options_.caller);
  }
  const auto command = std::exchange(command_, nullptr);
  // The present request may be one that only reads.
  const CallerPointer present = options_.caller;
  set_caller(command->options_within(options_).caller);
  Result<QueryResult> returned = stage_shared(*command);
  set_caller(present);
  if (!returned) {
    command_ = command;
    return returned.error();
  }
  BRAID_TRY(add_shared(command, *std::move(returned)));
  return Unit{};
}

bool OpenTransaction::replays_steps() const {
  if (!is_replay_) return false;
  const auto use = history::find_key(core_.store(), base_->root(), options_.key, options_.actor);
  if (!use || !*use) return false;
  const auto read = history::read_commit(core_.store(), (*use)->position);
  return read && !read->commit.batch.operations.empty() &&
         read->commit.batch.operations.front().surface ==
             write::traits_of(write::Method::apply).surface;
}

Result<Receipt> OpenTransaction::commit_command() {
  Result<Receipt> receipt =
      command_->needs_commit() ? command_->commit_alone(options_) : read_receipt();
  if (const auto claimant =
          claims_.bytes() > 0 ? claims_.claimant() : Result<write::Claimant*>(nullptr);
      claimant && *claimant != nullptr) {
    if (const auto root = core_.root()) (*claimant)->note_commit((*root)->position);
  }
  claims_.end(receipt.ok());
  return receipt;
}

}  // namespace braid::engine
