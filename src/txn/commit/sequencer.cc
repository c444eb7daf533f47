// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/sequencer.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/util/assert.h"
#include "base/util/coding.h"
#include "txn/commit/conditions.h"
#include "txn/commit/erasure.h"
#include "txn/commit/group_decision.h"
#include "txn/commit/hold.h"
#include "txn/commit/own_rows.h"
#include "txn/commit/past_writes.h"
#include "txn/commit/predicate_check.h"

namespace braid::commit {

namespace {

// What a waiter is told.
constexpr std::uint32_t kAnswered = 1;
constexpr std::uint32_t kLead = 2;

// A leader goes on while at least so many wait, at most for so many groups: waking another costs
// them all a switch between threads, going on costs the leader's client one group more.
constexpr std::size_t kWorthGoingOn = 4;
constexpr std::uint32_t kTurnsMax = 16;

// A footprint that is worth a look outside of the mutex, and how often while others keep writing.
constexpr std::size_t kEarlyKeysMin = 4'096;
constexpr int kEarlyLooksMax = 3;
constexpr std::uint64_t kLargeChangeMin = 512;
constexpr int kLargeTriesMax = 8;

// The last one is behind a barrier, however long it takes.
constexpr int kOwnRowsLooksMax = 8;

// Each further one takes another group that failed meanwhile.
constexpr int kPastLooksMax = 3;

Error cannot_recover(const Error& cause) {
  return Error(ErrorCode::unavailable,
               "the log cannot be recovered yet, and this attempt wrote nothing; try again")
      .with("cause", to_string(cause));
}

}  // namespace

// Shared by the client and whoever leads: a leader may still be telling a client that it is done
// when the client has seen it.
struct Sequencer::Waiter {
  /// One of these is to be decided; with none, this one only waits for those before it. They are
  /// the client's, which waits until it is answered: nobody looks at them after. That way what a
  /// thread has allocated is freed by the same one.
  PreparedChange* change = nullptr;
  const LayersRequest* layers = nullptr;
  BranchRequest* branch = nullptr;
  const IntentRequest* intent = nullptr;
  const log::RecordDraft* note = nullptr;
  /// The log is to be recovered.
  bool is_recovery = false;
  std::optional<Result<Outcome>> result;
  /// The result holds only once the group is durable.
  bool needs_append = false;
  /// Where it sleeps, mostly with those who are answered together with it.
  std::shared_ptr<env::Bell> bell;
  std::uint32_t number = 0;
  env::Message told;

  bool is_erasure() const {
    return note != nullptr && note->type == state::number_of(state::RecordType::erasure);
  }
  bool has_nothing() const {
    return change == nullptr && layers == nullptr && branch == nullptr && intent == nullptr &&
           note == nullptr;
  }
  /// Who only waits for others must not be spared that where they are many; an intent was admitted
  /// when it was armed.
  bool may_be_turned_away() const {
    const bool has_intent =
        (change != nullptr && change->intent) || (intent != nullptr && intent->batch == nullptr);
    return !has_nothing() && !has_intent;
  }
};

Sequencer::Sequencer(const SequencerParts& parts, const SequencerOptions& options)
    : parts_(parts), options_(options), recent_(parts.roots.get()->position) {}

Status Sequencer::admit() const {
  if (parts_.applier.lag_records() > options_.state_lag_records_max) {
    Error busy(ErrorCode::busy, "the state lags too far behind the log; try again");
    if (const auto cause = parts_.applier.last_error()) {
      busy = busy.with("cause", to_string(*cause));
    }
    return busy;
  }
  if (parts_.applier.lag_bytes() > options_.state_lag_bytes_max) {
    return Error(ErrorCode::busy, "the state lags too far behind the log; try again")
        .with("limit", options_.state_lag_bytes_max);
  }
  return Unit{};
}

Result<Outcome> Sequencer::commit(PreparedChange&& change) {
  if (!change.intent) BRAID_TRY(admit());
  std::unique_ptr<Barrier> barrier;
  if (is_told_by_own_rows(change)) {
    BRAID_ASSIGN(barrier, look_at_own_rows(change));
  }
  if (!change.pins.empty() && change.built.footprint.keys.size() >= kEarlyKeysMin) {
    look_early(change);
  }
  const auto submit = [&]() -> Result<Outcome> {
    for (int tries = 1;; ++tries) {
      const auto waiter = std::make_shared<Waiter>();
      waiter->change = &change;
      Result<Outcome> outcome = decide_and_wait(waiter);
      // In line, there is no time to read the rows of a large commit, so it counts as a conflict.
      if (outcome || outcome.error().code() != ErrorCode::read_set_changed ||
          change.built_in_group || tries == kLargeTriesMax ||
          size_of_change(change) < kLargeChangeMin)
        return outcome;
      wait_for_line();
      if (!look_early(change)) return outcome;
    }
  };
  std::string touched;
  for (int looks = 0;; ++looks) {
    Result<Outcome> outcome = submit();
    for (std::int64_t ns = 0; !outcome && wait_for_hold(outcome.error(), ns);) {
      if (change.patience != nullptr) BRAID_TRY(change.patience->check());
      outcome = submit();
    }
    if (outcome || change.built_in_group || !is_forgotten_history(outcome.error())) return outcome;
    const auto root = parts_.roots.get();
    if (!touched.empty()) return read_set_changed(change, touched, root->position);
    if (looks == kPastLooksMax) {
      return Error(ErrorCode::unavailable, "the log keeps failing; nothing was written; try again");
    }
    // C22. Also what is touched gets in line again: a twin may have used its key meanwhile (C8).
    BRAID_ASSIGN(touched, touched_since(change, parts_.log, *root, parts_.fragments));
    if (touched.empty()) note_untouched(change, root->position);
  }
}

Status Sequencer::publish_layers(LayersRequest request) {
  const auto waiter = std::make_shared<Waiter>();
  waiter->layers = &request;
  const auto outcome = decide_and_wait(waiter);
  return outcome ? Status(Unit{}) : Status(outcome.error());
}

Result<Position> Sequencer::record_note(const log::RecordDraft& note) {
  const auto waiter = std::make_shared<Waiter>();
  waiter->note = &note;
  BRAID_ASSIGN(const Outcome outcome, decide_and_wait(waiter));
  return outcome.receipt.position;
}

Result<BranchOutcome> Sequencer::change_branch(BranchRequest request) {
  const auto waiter = std::make_shared<Waiter>();
  waiter->branch = &request;
  BRAID_ASSIGN(const Outcome outcome, decide_and_wait(waiter));
  const Position position = outcome.receipt.position;
  if (outcome.replayed) return branch_outcome_at(parts_.log, position);
  return BranchOutcome{std::move(request), position, false};
}

Result<Outcome> Sequencer::take_step(IntentRequest request) {
  if (request.batch != nullptr) BRAID_TRY(admit());
  const auto waiter = std::make_shared<Waiter>();
  waiter->intent = &request;
  return decide_and_wait(waiter);
}

Status Sequencer::recover_log() {
  const auto waiter = std::make_shared<Waiter>();
  waiter->is_recovery = true;
  const auto outcome = decide_and_wait(waiter);
  return outcome ? Status(Unit{}) : Status(outcome.error());
}

void Sequencer::wait_for_line() {
  static_cast<void>(decide_and_wait(std::make_shared<Waiter>()).ok());
}

Result<Outcome> Sequencer::decide_and_wait(const std::shared_ptr<Waiter>& waiter) {
  bool leads = false;
  {
    const env::Lock lock(mutex_);
    for (;;) {
      if (waiter->change != nullptr) BRAID_TRY(wait_at_barrier(*waiter->change));  // C14
      if (!paused_ || closed_ || waiter->has_nothing() || waiter->is_erasure()) break;
      const Patience* const patience = waiter->change ? waiter->change->patience : nullptr;
      if (patience != nullptr) BRAID_TRY(patience->check());
      wait_for_news(patience != nullptr);
    }
    if (closed_) return Error(ErrorCode::unavailable, "the graph is closed");
    if (in_line() >= options_.queue_batches_max && waiter->may_be_turned_away()) {
      return too_many_wait();
    }
    decide_or_defer(waiter);
    if (waiter->result && !waiter->needs_append) return *std::move(waiter->result);
    waiter->bell = bell_;
    waiter->number = next_number_++;
    leads = !std::exchange(leading_, true);
  }
  if (leads) {
    lead(waiter);
  } else if (waiter->bell->wait(waiter->told, waiter->number) == kLead) {
    lead(waiter);
  }
  BRAID_ASSERT(waiter->result.has_value());
  return *std::move(waiter->result);
}

bool Sequencer::look_early(PreparedChange& change) {
  const Position began = change.token.based_on;
  for (int look = 0; look < kEarlyLooksMax; ++look) {
    std::optional<RecentWrites> recent;
    std::shared_ptr<const manifest::Root> root;
    {
      const env::Lock lock(mutex_);
      root = parts_.roots.get();  // what it shows has been noted
      if (root->position <= change.token.based_on) break;
      recent = recent_;
    }
    // A conflict is to be told in line, after what comes before it: the key.
    if (!is_untouched(change, *recent, parts_.log, *root, parts_.fragments)) return false;
    note_untouched(change, root->position);
  }
  return change.token.based_on != began;
}

Result<std::unique_ptr<Sequencer::Barrier>> Sequencer::look_at_own_rows(PreparedChange& change) {
  const auto is_near = [&] { return is_short_look(change, *parts_.roots.get()); };
  for (int look = 1;; ++look) {
    const bool is_last = look == kOwnRowsLooksMax;
    std::unique_ptr<Barrier> barrier;
    if (look > 1 && (is_last || is_near())) {
      barrier = hold(change);
      if (barrier == nullptr) return why_given_up(change);
      if (!is_last && !is_near()) barrier.reset();  // it had to wait for another one
    }
    const auto root = parts_.roots.get();
    const Result<std::string> member = touched_since(change, parts_.log, *root, parts_.fragments);
    // If it is touched, that is told in line, after what comes before it: the key.
    if (!member || !member->empty()) return std::unique_ptr<Barrier>();
    note_untouched(change, root->position);
    if (barrier != nullptr) return barrier;
  }
}

std::size_t Sequencer::in_line() const {
  return (open_ ? open_->waiters.size() : 0) + deferred_.size();
}

std::size_t Sequencer::waiting() const {
  const env::Lock lock(mutex_);
  return in_line() + at_barrier_;
}

void Sequencer::close() {
  const env::Lock lock(mutex_);
  closed_ = true;
  barrier_gone_.notify_all();
  while (leading_) idle_.wait(mutex_);
}

void Sequencer::decide_or_defer(const std::shared_ptr<Waiter>& waiter) noexcept {
  if (!deferred_.empty() || !decide(waiter)) deferred_.push_back(waiter);
}

bool Sequencer::decide(const std::shared_ptr<Waiter>& waiter) {
  if (!open_) open_group();
  if (open_->waiters.size() >= options_.group_batches_max) return false;
  if (waiter->has_nothing()) {
    waiter->needs_append = true;
    waiter->result = Outcome{};
    open_->waiters.push_back(waiter);
    open_->has_recovery = open_->has_recovery || waiter->is_recovery;
    return true;
  }
  // A refusal rests on what came before it as much as an answer does: if that is not durable in
  // the end, it says nothing.
  const bool rests_on_others = open_->decision->rests_on_undurable();
  GroupDecision& group = *open_->decision;
  auto verdict = waiter->layers         ? group.decide(*waiter->layers)
                 : waiter->branch       ? group.decide(*waiter->branch)
                 : waiter->intent       ? group.decide(*waiter->intent)
                 : waiter->is_erasure() ? group.decide(*erasure_)
                 : waiter->note         ? group.decide(*waiter->note)
                                        : group.decide(*waiter->change);
  if (!verdict) {
    waiter->needs_append = rests_on_others;
    waiter->result = std::move(verdict).error();
  } else if (*verdict) {
    waiter->needs_append = (*verdict)->needs_append;
    waiter->result = std::move((*verdict)->outcome);
  } else {
    return false;
  }
  // C10. A recovery may yet show more than this group rests on; or it has, and the client may have
  // seen that. In this order: a recovery publishes its root before it ends the doubt.
  waiter->needs_append =
      waiter->needs_append || must_recover_ || group.last() < parts_.roots.get()->position;
  if (waiter->needs_append) {
    open_->waiters.push_back(waiter);
  } else if (open_->waiters.empty()) {
    open_.reset();  // the root may move before anybody comes
  }
  return true;
}

void Sequencer::open_group() {
  if (in_flight_) in_flight_->seal();  // its leader may not have come to it
  std::shared_ptr<const manifest::Root> base =
      in_flight_ ? in_flight_->pending_root() : parts_.roots.get();
  open_ = Group{};
  bell_ = std::make_shared<env::Bell>();
  open_->decision =
      std::make_shared<GroupDecision>(parts_, options_, recent_, std::move(base), in_flight_);
}

void Sequencer::undecide() {
  if (open_) open_->decision->give_back();
  // What was noted may not have come to be, what recovery found was not noted.
  recent_ = RecentWrites(parts_.roots.get()->position);
  if (open_) deferred_.insert(deferred_.begin(), open_->waiters.begin(), open_->waiters.end());
  open_.reset();
}

void Sequencer::decide_again(Waiters& answered) {  // C10
  undecide();
  take_deferred(answered);
}

void Sequencer::take_deferred(Waiters& answered) {
  while (!deferred_.empty()) {
    const std::shared_ptr<Waiter> waiter = deferred_.front();
    if (!decide(waiter)) return;
    deferred_.pop_front();
    if (!waiter->needs_append) answered.push_back(waiter);
  }
}

void Sequencer::tell(const Waiters& answered) {
  for (const auto& waiter : answered) waiter->told.leave(kAnswered);
  const env::Bell* rung = nullptr;
  for (const auto& waiter : answered) {
    if (waiter->bell.get() == rung) continue;
    rung = waiter->bell.get();
    waiter->bell->ring();
  }
}

void Sequencer::lead(const std::shared_ptr<Waiter>& self) noexcept {
  Turn turn{.go_on = true, .next = {}};
  for (std::uint32_t turns = 1; turn.go_on; ++turns) {
    Waiters answered;
    if (must_recover_) recover(answered);
    if (must_recover_) {
      static_cast<void>(parts_.failpoints.hit(env::Failpoint::commit_recovery_failed).ok());
    }
    // Whoever came after a recovery that failed is decided on a root that may not be the log's.
    const Group group = must_recover_ ? Group{} : close_group(answered);
    const bool undisturbed = append_group(group);
    answered.insert(answered.end(), group.waiters.begin(), group.waiters.end());
    turn = end_turn(undisturbed, turns, answered);
    // The next leader is told first: the others only carry answers away.
    if (turn.next) {
      turn.next->told.leave(kLead);
      turn.next->bell->ring_for(turn.next->number);
    }
    std::erase(answered, self);
    tell(answered);
  }
}

void Sequencer::recover(Waiters& answered) {
  std::size_t earlier_count = 0;  // C17
  {
    const env::Lock lock(mutex_);
    earlier_count = in_line();
  }
  const Status recovered = catch_up();
  const env::Lock lock(mutex_);
  undecide();
  for (; !recovered && earlier_count > 0; --earlier_count) {
    answered.push_back(std::move(deferred_.front()));
    deferred_.pop_front();
    answered.back()->result = cannot_recover(recovered.error());
  }
  take_deferred(answered);  // C10
}

Sequencer::Group Sequencer::close_group(Waiters& answered) {
  const env::Lock lock(mutex_);
  if (!open_) return {};
  Group group = std::move(*open_);
  open_.reset();
  if (!group.decision->empty()) in_flight_ = group.decision;
  take_deferred(answered);
  return group;
}

Sequencer::Turn Sequencer::end_turn(bool undisturbed, std::uint32_t turns, Waiters& answered) {
  const env::Lock lock(mutex_);
  in_flight_.reset();
  if (!undisturbed) {
    decide_again(answered);
  } else if (open_) {
    open_->decision->forget_previous();
  }
  BRAID_ASSERT(open_.has_value() || deferred_.empty());
  if (!open_) {
    leading_ = false;
    idle_.notify_all();
    return {};
  }
  BRAID_ASSERT(!open_->waiters.empty());
  if (turns < kTurnsMax && open_->waiters.size() >= kWorthGoingOn) return {true, {}};
  return {false, open_->waiters.front()};
}

bool Sequencer::recover_for(const Group& group) {
  if (!group.has_recovery) return true;
  const Status recovered = catch_up();
  if (recovered) return false;  // what came meanwhile was decided on the root before
  must_recover_ = true;
  for (const auto& waiter : group.waiters) waiter->result = cannot_recover(recovered.error());
  return false;
}

bool Sequencer::append_group(const Group& group) {
  if (group.decision == nullptr || group.decision->empty()) return recover_for(group);
  GroupDecision& decision = *group.decision;
  const auto fail = [&](const std::function<Result<Outcome>(const Waiter&)>& answer_for) {
    for (const auto& waiter : group.waiters) waiter->result = answer_for(*waiter);
    return false;
  };
  Status status = parts_.failpoints.hit(env::Failpoint::commit_before_append);
  if (status && parts_.stamp_format) status = parts_.stamp_format();
  if (!status) return fail([&](const Waiter&) { return status.error(); });
  const std::optional<Error> failure = append(decision);
  const bool undisturbed = !std::exchange(was_disturbed_, false);
  if (!failure) return undisturbed;
  return fail([&](const Waiter& waiter) -> Result<Outcome> {  // all or nothing: one frame (C7)
    if (waiter.has_nothing() && !must_recover_) return Outcome{};
    if (waiter.has_nothing()) return cannot_recover(*failure);  // it has no outcome to be unknown
    if (failure->code() != ErrorCode::outcome_unknown) return *failure;
    if (!waiter.branch && !waiter.change) return *failure;
    const MutationBatch& batch = waiter.branch ? waiter.branch->batch : waiter.change->batch;
    // A key that was drawn, nobody else knows.
    return with_key(*failure, batch);
  });
}

std::optional<Error> Sequencer::append(GroupDecision& decision) {
  // Twice, because the first unknown outcome may be an older failure of the log's own (a seal) that
  // has nothing to do with this group. Once recovery has shown that nothing is there, the root is
  // still the one it was decided on.
  std::optional<Error> failure;
  for (int attempt = 0; attempt < 2; ++attempt) {
    const log::AppendResult appended =
        parts_.log.append(decision.first(), decision.drafts(), decision.time_ms(), [&] {
          // Whoever decides the next group did so first, and may hold the mutex for long.
          if (decision.is_sealed()) return;
          const env::Lock lock(mutex_);
          decision.seal();
        });
    if (appended.outcome == log::AppendOutcome::kDone) {
      if (publish(decision, appended.last_hash)) return std::nullopt;
    } else if (appended.outcome != log::AppendOutcome::kUnknown) {
      return *appended.error;
    }
    was_disturbed_ = true;
    must_recover_ = true;
    const Result<bool> is_there = find_after_recovery(decision);
    if (!is_there) {
      return Error(ErrorCode::outcome_unknown,
                   "the log failed while writing; ask again with the same key")
          .with("cause", to_string(is_there.error()));
    }
    if (*is_there) return std::nullopt;
    failure = Error(ErrorCode::unavailable, "the log failed and nothing was written; try again");
    if (appended.error) failure = failure->with("cause", to_string(*appended.error));
    if (parts_.roots.get()->position >= decision.first()) break;  // its place is taken
  }
  return failure;
}

Result<bool> Sequencer::find_after_recovery(const GroupDecision& decision) {
  BRAID_TRY(catch_up());
  const std::shared_ptr<const manifest::Root> root = parts_.roots.get();
  if (root->position < decision.last()) return false;
  // That something stands at its positions does not make it this group.
  BRAID_ASSIGN(const log::Record record, log::read_one(parts_.log, decision.last()));
  return decision.is_last(record);
}

Status Sequencer::publish(GroupDecision& decision, const base::Digest& last_hash) {
  BRAID_TRY(parts_.failpoints.hit(env::Failpoint::commit_after_append));
  decision.remember_in(parts_.changes);
  parts_.roots.publish(decision.take_root(last_hash));
  parts_.applier.add(decision.take_group(last_hash));
  BRAID_TRY(parts_.failpoints.hit(env::Failpoint::commit_after_publish));
  parts_.log.show(decision.last());  // C15
  return Unit{};
}

Status Sequencer::catch_up() {
  BRAID_ASSIGN(const log::LogTail tail, parts_.log.recover());
  const std::shared_ptr<const manifest::Root> root = parts_.roots.get();
  if (tail.last > root->position) {
    std::shared_ptr<const ErasureRequest> erasure;
    {
      const env::Lock lock(mutex_);
      erasure = erasure_;
    }
    BRAID_ASSIGN(Followed followed, follow_own_log(parts_, *root, erasure.get()));
    PublishedGroup group{tail.last,
                         tail.hash,
                         followed.records,
                         std::move(followed.writes),
                         {},
                         followed.root->branches,
                         followed.root->counters,
                         std::move(followed.bulk)};
    for (const manifest::Branch* const branch : group.branches.list()) {
      group.moved.push_back(branch->incarnation);  // any of them may have
    }
    {
      const env::Lock lock(mutex_);
      recent_.forget_before(tail.last);  // nobody noted it, and look_early() goes by the root
    }
    parts_.roots.publish(std::move(followed.root));
    parts_.applier.add(std::move(group));
  }
  parts_.log.show(parts_.roots.get()->position);  // C15
  // At once, since nobody may append for long. If that fails, the log tries again.
  static_cast<void>(parts_.log.seal().ok());
  must_recover_ = false;
  return Unit{};
}

}  // namespace braid::commit
