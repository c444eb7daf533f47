// SPDX-License-Identifier: Apache-2.0
// How an OpenTransaction commits, and how it gets past conflicts.
#include <utility>

#include "engine/core/graph_core.h"
#include "engine/statements/cross_modal/open_transaction.h"
#include "engine/statements/cross_modal/turn_tickets.h"
#include "engine/statements/front_end.h"
#include "engine/statements/statement_write.h"

namespace braid::engine {

// A second commit() after an unknown outcome must not commit twice.
const std::string& OpenTransaction::commit_key() {
  if (!options_.key.empty()) return options_.key;
  if (generated_key_.empty())
    generated_key_ = env::make_ulid(core_.env().clock, core_.env().random).to_string();
  return generated_key_;
}

Status OpenTransaction::begin_statement(const QueryText& query, const Parameters& parameters) {
  if (ticket_ || uses_data_ || has_writes() || is_replay_) return Unit{};
  const env::Clock& clock = core_.env().clock;
  const base::Digest ticket = base::sha256(
      {base::as_view(statement_digest(query, parameters)), options_.branch, "\n", options_.actor});
  ticket_ = ticket;
  began_ns_ = clock.steady_ns();
  if (!core_.slot<TurnTickets>().has(ticket, began_ns_)) return Unit{};
  const auto gateway = core_.enter(write::Method::apply, options_);
  if (!gateway) return Unit{};  // it may only be going to read
  write::Retry patience(*gateway, options_);
  patience.observe({options_.time_ms_max, options_.cancellation});
  commit::PreparedChange owner;
  owner.batch.batch_id = commit::batch_id_of(
      core_.graph(), core_.store().names.principal_of(core_.graph(), options_.actor), commit_key());
  owner.token.branch = base_->branch().incarnation;
  owner.patience = &patience;
  auto turn = (*gateway)->hold(owner, {commit::BarrierOwner::kClient, /*is_whole_branch=*/true});
  BRAID_TRY(patience.check());
  began_ns_ = clock.steady_ns();
  auto latest = core_.snapshot(options_.branch, options_.caller);
  if (!latest || (*latest)->branch().incarnation != owner.token.branch) return Unit{};
  BRAID_ASSIGN(is_replay_, is_key_committed(**latest, options_));
  area_ = std::make_unique<StagingArea>(**latest);
  snapshot_ = base_ = *std::move(latest);
  turn_ = std::move(turn);
  return Unit{};
}

Result<Receipt> OpenTransaction::commit_area(const std::shared_ptr<const SnapshotCore>& on,
                                             const StagingArea& staged, write::Retry& retry) {
  std::vector<DomainRequest> operations = operations_;
  if (has_writes())
    operations.push_back(domain::manifest_request(on->branch().incarnation, counts_, digest_));
  write::WriteRequest request;
  request.method = write::Method::apply;
  request.digest = digest_;
  request.operations = operations;
  request.snapshot = {on, &on->root()};
  request.retry = &retry;
  request.plan = [&](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
    if (is_replay_)
      return Error(ErrorCode::key_expired, "the receipt of this key is no longer stored");
    auto plan = repeatable_plan(options_, write::WhenTouched::kRefused);
    plan.build = [&staged](const table::Image&) { return staged.net_changes(); };
    plan.domain_reads = staged.domain_reads();
    plan.returned = [this, &staged] {
      return returned_section(returned_, options_.caller.get(), *staged.domain_reads(),
                              RowVersions::kAdjacent);
    };
    return plan;
  };
  return write::commit_request(*writer_, request, options_);
}

Result<Receipt> OpenTransaction::commit_rows() {
  const env::Clock& clock = core_.env().clock;
  const bool fits_a_turn = clock.steady_ns() - began_ns_ < commit::kTurnNs;
  BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::apply, options_));
  write::Retry retry(gateway, options_);
  Result<Receipt> receipt = commit_area(snapshot_, *area_, retry);
  turn_.reset();
  const auto has_lost = [&] {
    return !receipt && receipt.error().code() == ErrorCode::read_set_changed;
  };
  while (has_lost() && journal_.is_complete() && retry.may_repeat()) {
    BRAID_TRY(retry.wait());
    BRAID_ASSIGN(const auto latest, core_.snapshot(options_.branch, options_.caller));
    // After an erasure, its parameters may hold erased values.
    if (latest->branch().incarnation != base_->branch().incarnation || !base_->check_not_erased())
      break;
    StagingArea again(*latest);
    const bool is_same = journal_.repeat(*latest, again, options_, retry);
    BRAID_TRY(retry.check());
    if (!is_same) break;
    receipt = commit_area(latest, again, retry);
  }
  if (has_lost() && ticket_ && fits_a_turn)
    core_.slot<TurnTickets>().grant(*ticket_, clock.steady_ns());
  if (!has_lost()) return receipt;
  return with_conflicting_row(receipt.error(), retry.first_conflict(), *snapshot_, *area_);
}

Result<Receipt> OpenTransaction::commit_schema() {
  BRAID_ASSIGN(const table::BuiltChanges first, area_->net_changes());
  if (!area_->domain_reads()->domains.empty()) return schema_statement_not_alone();
  BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::apply, options_));
  const write::Retry patience(gateway, options_);
  std::shared_ptr<const SnapshotCore> latest;
  std::unique_ptr<StagingArea> again;
  const auto check_reads = [&](const history::CommitView& head) -> Result<table::Footprint> {
    if (!uses_data_ || head.branch.head == base_->branch().head) return first.footprint;
    again.reset();
    latest = std::make_shared<const SnapshotCore>(base_->core(), head.root, head.branch,
                                                  SnapshotCore::Age::kLatest, options_.caller);
    again = std::make_unique<StagingArea>(*latest);
    if (journal_.is_complete() && journal_.repeat(*latest, *again, options_, patience)) {
      BRAID_ASSIGN(table::BuiltChanges read, again->net_changes());
      return std::move(read.footprint);
    }
    BRAID_TRY(patience.check());
    return Error(ErrorCode::read_set_changed,
                 "others changed what this transaction has read; retry it");
  };
  turn_.reset();
  BRAID_ASSIGN(StatementResult done, commit_schema_edits(core_, write::Method::apply, schema_edits_,
                                                         digest_, options_, check_reads));
  return std::move(done.receipt);
}

Result<Receipt> OpenTransaction::commit() {
  BRAID_TRY(snapshot_->permit().core({need::change(options_.branch, "apply").only_if(!command_)}));
  if (!has_writes() && options_.key.empty()) return read_receipt();
  if (*unrecorded_read_ && has_writes()) {
    return Error(ErrorCode::unsupported,
                 "a transaction cannot write after it has read with braid.*")
        .with("remedy", "call the procedure outside the transaction");
  }
  if (command_) options_.stores_rows = stores_rows(options_);  // not for a generated key
  options_.key = commit_key();
  if (command_) return command_(core_, options_);
  return schema_edits_.empty() ? commit_rows() : commit_schema();
}

}  // namespace braid::engine
