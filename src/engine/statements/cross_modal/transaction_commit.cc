// SPDX-License-Identifier: Apache-2.0
// How an OpenTransaction claims its rows, commits, and gets past conflicts.
#include <algorithm>
#include <tuple>
#include <utility>

#include "engine/core/graph_core.h"
#include "engine/statements/cross_modal/open_transaction.h"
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

OpenTransaction::~OpenTransaction() {
  if (uses_data_ && !has_writes()) claims_.end_as_reader();
}

std::shared_ptr<const SnapshotCore> OpenTransaction::newer_snapshot() const {
  auto latest = core_.snapshot(options_.branch, options_.caller);
  // After an erasure, its parameters may hold erased values.
  if (!latest || (*latest)->branch().incarnation != base_->branch().incarnation ||
      (*latest)->root().position == base_->root().position || !base_->check_not_erased())
    return nullptr;
  return *std::move(latest);
}

Status OpenTransaction::begin_statement(const QueryText& query, const Parameters& parameters) {
  if (claims_.has_begun() || uses_data_ || has_writes() || is_replay_) return Unit{};
  BRAID_ASSIGN(const bool has_claims, claims_.begin(query, parameters));
  auto latest = has_claims ? newer_snapshot() : nullptr;
  if (latest == nullptr) return Unit{};
  BRAID_ASSIGN(is_replay_, is_key_committed(*latest, options_));
  if (is_replay_) claims_.abandon();
  area_ = std::make_unique<StagingArea>(*latest);
  snapshot_ = base_ = std::move(latest);
  return Unit{};
}

Result<bool> OpenTransaction::advance(bool has_waited) {
  // Unless it has waited, the steps of a long transaction run again only a few times each.
  constexpr std::size_t kRepeatsPerStep = 4;
  constexpr std::size_t kRepeatsFree = 1'024;
  if (!journal_.is_complete() || *unrecorded_read_ ||
      (!has_waited && steps_repeated_ > kRepeatsFree + (kRepeatsPerStep * journal_.size())) ||
      journal_.has_open_result())
    return false;
  auto latest = newer_snapshot();
  // The statement has been planned for this catalog.
  if (latest == nullptr || latest->catalog() != base_->catalog()) return false;
  BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::apply, options_));
  write::Retry patience(gateway, options_);
  patience.observe({options_.time_ms_max, options_.cancellation});
  steps_repeated_ += journal_.size();
  auto again = std::make_unique<StagingArea>(*latest);
  BRAID_ASSIGN(const bool is_committed, is_key_committed(*latest, options_));
  if (is_committed || !journal_.repeat(*latest, *again, options_, patience)) {
    BRAID_TRY(patience.check());
    claims_.abandon();
    return false;
  }
  area_ = std::move(again);
  snapshot_ = base_ = std::move(latest);
  return true;
}

Status OpenTransaction::stage_rows(const commit::BuildFunction& build) {
  // Each run may write other rows than the one before it.
  constexpr int kRunsMax = 64;
  for (int run = 1;; ++run) {
    BRAID_ASSIGN(table::BuiltChanges built, area_->build_rows(build));
    using Rows = TransactionClaims::Rows;
    BRAID_ASSIGN(const Rows rows,
                 claims_.claim(write::terms_of_write(built, base_->image().schema(),
                                                     base_->branch().incarnation),
                               run > 1, base_->root().position));
    bool has_moved = false;
    if (rows != Rows::kCurrent && run < kRunsMax) {
      BRAID_ASSIGN(has_moved, advance(rows == Rows::kAwaited));
    }
    if (!has_moved) return area_->stage_built(std::move(built));
  }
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
  request.promises = promises_;
  request.digest_covers_operations = has_shared_command_;  // a retry does not run its commands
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
  BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::apply, options_));
  write::Retry retry(gateway, options_);
  BRAID_ASSIGN(write::Claimant* const claimant, claims_.claimant());
  if (claimant != nullptr) retry.use_claims(*claimant);
  Result<Receipt> receipt = commit_area(snapshot_, *area_, retry);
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
  if (!has_lost()) {
    claims_.end(receipt.ok());
    return receipt;
  }
  BRAID_ASSIGN(const table::BuiltChanges lost, area_->net_changes());
  claims_.end_after_conflict(lost.footprint, base_->branch().incarnation, base_->root().position,
                             retry.first_conflict().table != TableId{});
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
  claims_.abandon();
  BRAID_ASSIGN(StatementResult done, commit_schema_edits(core_, write::Method::apply, schema_edits_,
                                                         digest_, options_, check_reads));
  return std::move(done.receipt);
}

Status OpenTransaction::check_reads_recorded() const {
  if (!*unrecorded_read_) return Unit{};
  return Error(ErrorCode::unsupported, "a transaction cannot write after it has read with braid.*")
      .with("remedy", "call the procedure outside the transaction");
}

Result<bool> OpenTransaction::has_returned_stored_rows() {
  if (command_) return !stores_rows(options_) || command_->has_returned_stored_rows(options_);
  if (shown_.empty()) return true;
  BRAID_ASSIGN(const StoredRows stored, StoredRows::of_key(core_, options_.key, options_.actor));
  return std::ranges::all_of(shown_, [&](const auto& shown) {
    const Result<QueryResult> first = stored.get(options_, shown.first);
    RowsFingerprint rows;
    if (first) rows.add(first->rows);
    return first && !first->rows_unavailable && rows.chain == shown.second;
  });
}

Result<Receipt> OpenTransaction::commit_reads() {
  if (effects_ != nullptr) BRAID_TRY(std::exchange(effects_, nullptr)->publish());
  return read_receipt();
}

Result<Receipt> OpenTransaction::commit() {
  BRAID_TRY(snapshot_->permit().core({need::change(options_.branch, "apply").only_if(!command_)}));
  if (!has_writes() && options_.key.empty()) return commit_reads();
  if (effects_ != nullptr && !has_sent_commit_) BRAID_TRY(effects_->check());
  if (has_writes()) BRAID_TRY(check_reads_recorded());
  if (command_) options_.stores_rows = stores_rows(options_);  // not for a generated key
  options_.key = commit_key();
  // A second call may find the commit of the first one.
  const bool may_be_overtaken = !std::exchange(has_sent_commit_, true) && !is_replay_;
  Result<Receipt> receipt =
      command_ ? commit_command() : (schema_edits_.empty() ? commit_rows() : commit_schema());
  // The commit stands even if another statement has taken a projection's name since the check.
  if (receipt && effects_ != nullptr) std::ignore = std::exchange(effects_, nullptr)->publish();
  if (!receipt || !receipt->replayed || !may_be_overtaken) return receipt;
  BRAID_ASSIGN(const bool is_same, has_returned_stored_rows());
  if (is_same) return receipt;
  return Error(ErrorCode::read_set_changed,
               "a concurrent attempt with this idempotency key has committed, and the rows that "
               "this attempt has returned may not be the stored ones")
      .with("member", "idempotency_key")
      .with("remedy", "run the transaction again with the same key, to get the stored rows");
}

}  // namespace braid::engine
