// SPDX-License-Identifier: Apache-2.0
#include "txn/write/intent_recovery.h"

#include <algorithm>
#include <utility>

#include "txn/commit/conditions.h"
#include "txn/commit/fences.h"
#include "txn/commit/past_writes.h"
#include "txn/write/sorted_uniques.h"

namespace braid::write {
namespace {

using commit::FoundWrite;
using env::Failpoint;
using manifest::Intent;
using manifest::IntentPhase;

// After one that could not be ended: the disk may be full for a while.
constexpr std::int64_t kTakeoverDelayMs = 10'000;

// The committer says the same of what it has forgotten, or could not read just now. Files that took
// minutes to write are not given up for that: the log has the truth, and is asked again.
bool is_doubt(const Error& error) { return error.code() == ErrorCode::read_set_changed; }

// Whether the committer's answer will not change: the change does not fit the graph any more.
bool is_final(const Error& error) {
  if (is_doubt(error)) return false;
  const ErrorKind kind = error.kind();
  return kind == ErrorKind::kConflict || kind == ErrorKind::kNotFound ||
         kind == ErrorKind::kInvalid || kind == ErrorKind::kGone ||
         error.code() == ErrorCode::stale_fence;
}

// Whoever came after the same write was taken over earlier.
commit::IntentStep next_step(const Intent& intent, IntentPhase phase, FoundWrite found,
                             std::string reason = {}) {
  return {intent.operation, intent.epoch + 1, phase, found, std::move(reason)};
}

}  // namespace

IntentRecovery::IntentRecovery(const history::Store& store, env::Failpoints& failpoints)
    : store_(store), failpoints_(failpoints), roots_(store.roots) {
  const auto root = roots_.get();
  const env::Lock lock(mutex_);
  for (const Intent& intent : root->intents->all()) {
    holds_.try_emplace(intent.operation, store_.fragments, intent.operation);
  }
}

IntentRecovery::~IntentRecovery() {
  if (job_ != nullptr) job_->stop();
}

void IntentRecovery::start(commit::Sequencer& sequencer) {
  sequencer_ = &sequencer;
  job_ = store_.env.workers.start("recovery", [this] { return step(); });
  const env::Lock lock(mutex_);
  if (!holds_.empty()) job_->wake();
}

void IntentRecovery::stop() {
  static_cast<void>(end_all().ok());
  if (job_ != nullptr) job_->stop();
}

bool IntentRecovery::is_under_way(const Ulid& operation) const {
  return roots_.get()->intents->find(operation) != nullptr;
}

void IntentRecovery::leave(const Ulid& operation) {
  const env::Lock lock(mutex_);
  holds_.try_emplace(operation, store_.fragments, operation);
  doubts_ += 1;
  job_->wake();
}

env::NextStep IntentRecovery::step() {
  return end_all() ? env::NextStep::when_woken() : env::NextStep::after_ms(kTakeoverDelayMs);
}

Status IntentRecovery::free_key(const base::Digest& batch_id) {
  BRAID_TRY(recover_log());
  if (roots_.get()->intents->reserving(batch_id) == nullptr) return Unit{};
  BRAID_TRY(left_with(batch_id));  // who has an owner is not waited for
  const env::Lock ending(ending_);
  BRAID_ASSIGN(const std::optional<Intent> intent, left_with(batch_id));
  if (!intent) return Unit{};
  const Status ended = end(*intent);
  if (ended) return ended;
  if (ended.error().code() == ErrorCode::corrupt) {  // no waiting would help
    return ended.error().with("operation_id", intent->operation.to_string());
  }
  Error busy = commit::key_is_reserved(*intent).with("cause", to_string(ended.error()));
  if (ended.error().code() != ErrorCode::no_space) return busy;
  const std::string* const remedy = ended.error().detail("remedy");
  return busy.with("remedy", remedy != nullptr ? *remedy : "make room on the disk, then try again");
}

Status IntentRecovery::recover_log() {
  const std::uint64_t doubts = doubts_;
  if (doubts == settled_doubts_) return Unit{};
  BRAID_TRY(sequencer_->recover_log());
  settled_doubts_ = doubts;
  return Unit{};
}

Status IntentRecovery::end_all() {
  const env::Lock ending(ending_);
  BRAID_ASSIGN(const std::vector<Intent> dead, this->dead());
  Status failure = Unit{};
  for (const Intent& intent : dead) {
    Status ended = end(intent);
    if (ended) continue;
    if (failure || ended.error().code() == ErrorCode::no_space) failure = std::move(ended);
  }
  return failure;
}

Result<std::vector<Intent>> IntentRecovery::dead() {
  // In this order: whatever the log has of those that were left by now, the root shows then (G12).
  std::vector<Ulid> left;
  {
    const env::Lock lock(mutex_);
    for (const auto& [operation, files] : holds_) left.push_back(operation);
  }
  std::vector<Intent> out;
  if (left.empty()) return out;
  BRAID_TRY(recover_log());
  BRAID_TRY(failpoints_.hit(Failpoint::recovery_before_look));
  const auto root = roots_.get();
  const env::Lock lock(mutex_);
  for (const Ulid& operation : left) {
    const Intent* const intent = root->intents->find(operation);
    if (intent != nullptr) {
      out.push_back(*intent);
    } else {
      holds_.erase(operation);
    }
  }
  return out;
}

Result<std::optional<Intent>> IntentRecovery::left_with(const base::Digest& batch_id) {
  BRAID_ASSIGN(const std::vector<Intent> dead, this->dead());
  const auto root = roots_.get();
  const Intent* const intent = root->intents->reserving(batch_id);
  if (intent == nullptr) return std::optional<Intent>();
  const bool is_dead = std::any_of(dead.begin(), dead.end(), [&](const Intent& other) {
    return other.operation == intent->operation;
  });
  return is_dead ? Result<std::optional<Intent>>(*intent) : commit::key_is_reserved(*intent);
}

Status IntentRecovery::end(const Intent& intent) {
  Status ended = Unit{};
  if (intent.phase == IntentPhase::confirmed) {
    ended = roll_forward(intent);
    if (!ended && is_doubt(ended.error())) {
      const auto root = roots_.get();
      const Intent* const taken = root->intents->find(intent.operation);
      if (taken != nullptr) ended = roll_forward(*taken);
    }
  } else {
    const bool has_files = store_.fragments.has_files(intent.operation);
    ended = roll_back(intent, has_files ? FoundWrite::partial : FoundWrite::no_effect, {});
  }
  if (!ended) {
    if (ended.error().code() == ErrorCode::outcome_unknown) doubts_ += 1;
    return ended;
  }
  taken_.erase(intent.operation);
  const env::Lock lock(mutex_);
  holds_.erase(intent.operation);
  return Unit{};
}

Status IntentRecovery::take(const Intent& intent, commit::IntentStep step) {
  const auto taken =
      sequencer_->take_step(commit::move_request(std::move(step), intent.phase, store_.env.random));
  return taken ? Status(Unit{}) : Status(taken.error());
}

Status IntentRecovery::roll_forward(const Intent& intent) {
  auto root = roots_.get();
  // A confirmed record holds no rows, so any schema decodes it.
  BRAID_ASSIGN(
      commit::PreparedChange change,
      commit::read_confirmed(store_.log, intent, root->catalogs->schema_at(manifest::kFirstCatalog),
                             store_.env.random));
  // Its caller may not have been allowed to set a first fence.
  change.batch.fence_limits =
      std::make_shared<const commit::FenceLimits>(commit::FenceLimits{.valid_at = intent.armed});
  // What the committer would refuse for good. Asking it needs room on the disk; rolling back does
  // not.
  if (const Status fits = commit::check_conditions(change, root->branches); !fits) {
    return roll_back(intent, FoundWrite::confirmed, std::string(name_of(fits.error().code())));
  }
  std::vector<Status> whole(change.pins.size(), Unit{});
  env::Crew(store_.env.workers, 0).run(whole.size(), [&](std::size_t i) {
    whole[i] = store_.fragments.check_whole(change.pins[i]);
  });
  for (const Status& status : whole) {
    if (status) continue;
    if (status.error().code() != ErrorCode::corrupt) return status;
    return roll_back(intent, FoundWrite::foreign, std::string(name_of(status.error().code())));
  }
  const auto schema = root->catalogs->at(change.token.catalog)->schema();
  BRAID_ASSIGN(change.unique_entries,
               sort_unique_entries(store_, change.pins, schema, change.token.branch,
                                   [] { return Status(Unit{}); }));
  // Before the first record: one that cannot be ended is tried again and again.
  root = roots_.get();
  BRAID_ASSIGN(const std::string touched,
               commit::touched_since(change, store_.log, *root, store_.fragments));
  if (!touched.empty()) {
    return roll_back(intent, FoundWrite::confirmed,
                     std::string(name_of(ErrorCode::read_set_changed)));
  }
  commit::note_untouched(change, root->position);
  Intent taken = intent;
  const auto before = taken_.find(intent.operation);
  if (before == taken_.end() || before->second != intent.epoch) {
    BRAID_TRY(take(intent, next_step(intent, IntentPhase::confirmed, FoundWrite::confirmed)));
    taken.epoch += 1;
    taken_[intent.operation] = taken.epoch;
  }
  BRAID_TRY(failpoints_.hit(Failpoint::recovery_after_takeover));
  change.intent = commit::IntentHolder{taken.operation, taken.epoch};
  const auto outcome = sequencer_->commit(std::move(change));
  if (outcome) return Unit{};
  if (!is_final(outcome.error())) return outcome.error();
  return roll_back(taken, FoundWrite::confirmed, std::string(name_of(outcome.error().code())));
}

Status IntentRecovery::roll_back(const Intent& intent, FoundWrite found, std::string reason) {
  Intent now = intent;
  if (now.phase != IntentPhase::rolling_back) {
    Status begun = take(now, next_step(now, IntentPhase::rolling_back, found, std::move(reason)));
    if (!begun) {
      // Nobody publishes what is armed: its files make the room for that record.
      const bool makes_room =
          now.phase == IntentPhase::armed && begun.error().code() == ErrorCode::no_space;
      if (makes_room) store_.fragments.discard(now.operation);
      return begun;
    }
    now.phase = IntentPhase::rolling_back;
    now.epoch += 1;
    BRAID_TRY(failpoints_.hit(Failpoint::rollback_after_begin));
  }
  store_.fragments.discard(now.operation);
  BRAID_TRY(failpoints_.hit(Failpoint::rollback_after_files));
  return take(now, next_step(now, IntentPhase::rolled_back, found));
}

}  // namespace braid::write
