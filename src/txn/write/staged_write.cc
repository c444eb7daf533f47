// SPDX-License-Identifier: Apache-2.0
#include "txn/write/staged_write.h"

#include "base/util/assert.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

using env::Failpoint;
using manifest::IntentPhase;

bool is_unknown(const Error& error) { return error.code() == ErrorCode::outcome_unknown; }

}  // namespace

StagedWrite::StagedWrite(const Gateway& gateway)
    : writer_(gateway.writer()),
      gateway_(gateway),
      operation_(writer_.fragments(), env::make_ulid(writer_.env().clock, writer_.env().random)) {}

StagedWrite::~StagedWrite() {
  if (phase_) static_cast<void>(roll_back().ok());  // armed: what was confirmed has been answered
}

void StagedWrite::leave() {
  operation_.keep();
  phase_.reset();
  writer_.intents().leave(id());
}

Result<std::optional<commit::Outcome>> StagedWrite::arm(const commit::MutationBatch& batch) {
  if (gateway_.is_rehearsing()) {
    return Error(ErrorCode::unsupported, "this bulk write cannot be part of a transaction")
        .with("remedy", "run its statement on its own");
  }
  auto armed = gateway_->take_step(commit::arm_request(id(), batch, writer_.env().random));
  if (!armed && is_unknown(armed.error())) {
    leave();
    return Error(ErrorCode::unavailable, "the log failed before any row was written; try again")
        .with("cause", to_string(armed.error()));
  }
  if (!armed) return std::move(armed).error();
  if (armed->replayed) return std::optional(*std::move(armed));
  phase_ = IntentPhase::armed;
  BRAID_TRY(writer_.failpoints().hit(Failpoint::staging_after_arm));
  return std::optional<commit::Outcome>();
}

Result<commit::Outcome> StagedWrite::commit(commit::PreparedChange& change) {
  BRAID_ASSERT(phase_ == IntentPhase::armed);
  BRAID_TRY(writer_.failpoints().hit(Failpoint::staging_after_files));
  change.intent = commit::IntentHolder{id()};
  std::uint64_t bytes = writer_.fragments().chunked_bytes(id());
  for (const table::Pin& pin : change.pins) bytes += pin.size_bytes;
  Status confirmed = Unit{};
  // Recovery would publish a confirmed write without its domain operations, second parent, schema,
  // returned rows or any mark but its footprint, so a write with one of these stays unconfirmed and
  // is rolled back after a crash.
  const std::vector<table::Mark>& marks = change.built.marks;
  const bool has_other_marks =
      marks.size() > 1 || (!marks.empty() && (marks[0].kind != table::MarkKind::kFootprint ||
                                              static_cast<bool>(marks[0].origin)));
  if (bytes >= writer_.options().confirm_bytes_min && change.operations.empty() &&
      change.revision.empty() && !change.has_domain_reads() && !change.returned &&
      !has_other_marks && !change.writes_seen && !change.built.footprint.has_declarations)
    confirmed = confirm(change);
  auto outcome = confirmed ? publish(change) : Result<commit::Outcome>(confirmed.error());
  if (outcome) writer_.adjust_reserve();
  if (outcome || is_unknown(outcome.error())) return outcome;
  const Status ended = roll_back();
  if (ended) return outcome;
  const Error unknown = Error(ErrorCode::outcome_unknown,  // G11
                              "the change may still be finished; ask again with the same key")
                            .with("cause", to_string(outcome.error()));
  return commit::with_key(unknown, change.batch);
}

Status StagedWrite::confirm(const commit::PreparedChange& change) {
  auto request = commit::confirm_request(change, writer_.env().random);
  const auto confirmed = gateway_->take_step(std::move(request));
  if (!confirmed && is_unknown(confirmed.error())) {
    leave();
    return commit::with_key(confirmed.error(), change.batch);
  }
  if (!confirmed) return confirmed.error();
  phase_ = IntentPhase::confirmed;
  return writer_.failpoints().hit(Failpoint::staging_after_confirm);
}

Result<commit::Outcome> StagedWrite::publish(commit::PreparedChange& change) {
  auto outcome = gateway_.commit(std::move(change));
  if (!outcome) {
    if (is_unknown(outcome.error())) leave();
    return outcome;
  }
  if (!writer_.intents().is_under_way(id())) {
    phase_.reset();
    return outcome;
  }
  // Nothing had to change, and nobody chose the key: there is no record that used it, and there are
  // no files that anybody would publish.
  static_cast<void>(roll_back().ok());
  return outcome;
}

Status StagedWrite::take(IntentPhase phase) {
  commit::IntentStep step;
  step.operation = id();
  step.phase = phase;
  const auto taken = gateway_->take_step(commit::move_request(step, *phase_, writer_.env().random));
  if (!taken) return taken.error();
  phase_ = phase;
  return Unit{};
}

Status StagedWrite::roll_back() {
  if (!phase_) return Unit{};
  const Status begun = take(IntentPhase::rolling_back);
  // What is armed is never published by others, whatever became of this step.
  if (!begun && phase_ == IntentPhase::confirmed) {
    leave();
    return begun;
  }
  const bool goes_on = begun && writer_.failpoints().hit(Failpoint::rollback_after_begin);
  if (goes_on || !begun) writer_.fragments().discard(id());
  const bool ends = goes_on && writer_.failpoints().hit(Failpoint::rollback_after_files);
  if (ends && take(IntentPhase::rolled_back)) {
    phase_.reset();
  } else {
    leave();
  }
  return Unit{};
}

}  // namespace braid::write
