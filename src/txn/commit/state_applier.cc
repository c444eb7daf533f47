// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/state_applier.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/util/assert.h"
#include "txn/commit/replay.h"

namespace braid::commit {
namespace {

// A lone commit wakes nobody: the job looks again after this long, and the overlay answers until
// then.
constexpr std::int64_t kIdleDelayMs = 20;
constexpr std::int64_t kRetryDelayMs = 200;

// If the state lags twice as far, four times as much is applied in a turn: where clients leave no
// processor idle, turns are rare. Large records count as several.
std::uint64_t turn_writes(std::uint64_t lag_records, std::uint64_t lag_bytes) {
  const std::uint64_t lag = std::max(lag_records, lag_bytes / 4'096);
  return lag * lag / 65'536;
}

}  // namespace

StateApplier::StateApplier(state::State& state, manifest::RootHolder& roots, env::Workers& workers,
                           env::Failpoints& failpoints, Told told, std::uint64_t turn_writes_min)
    : state_(state),
      roots_(roots),
      failpoints_(failpoints),
      told_(std::move(told)),
      turn_writes_min_(turn_writes_min) {
  BRAID_ASSERT(turn_writes_min > 0);
  job_ = workers.start("state-apply", [this] { return step(); });
}

StateApplier::~StateApplier() { stop(); }

void StateApplier::stop() { job_->stop(); }

void StateApplier::add(PublishedGroup group) {
  bool wake = false;
  {
    const env::Lock lock(mutex_);
    lag_records_ += group.records;
    lag_bytes_ += group.bytes();
    waiting_.push_back(std::move(group));
    wake = !scheduled_;
    scheduled_ = true;
  }
  if (wake) job_->wake();
}

std::optional<Error> StateApplier::last_error() const {
  const env::Lock lock(mutex_);
  return last_error_;
}

void StateApplier::take_some() noexcept {  // memory that runs out half-way would lose a group
  const std::uint64_t writes_max =
      std::max(turn_writes_min_, turn_writes(lag_records(), lag_bytes()));
  std::vector<PublishedGroup> taken;
  {
    const env::Lock lock(mutex_);  // who publishes a group waits for it
    for (std::uint64_t writes = 0; !waiting_.empty() && writes < writes_max;) {
      writes += waiting_.front().writes.size();
      taken.push_back(std::move(waiting_.front()));
      waiting_.pop_front();
    }
  }
  if (taken.empty()) return;
  std::vector<BranchIncarnation> moved;
  for (PublishedGroup& group : taken) {
    in_flight_bytes_ += group.bytes();
    std::move(group.writes.begin(), group.writes.end(), std::back_inserter(in_flight_.writes));
    std::ranges::move(group.bulk, std::back_inserter(in_flight_.bulk));
    moved.insert(moved.end(), group.moved.begin(), group.moved.end());
    in_flight_.last = group.last;
    in_flight_.hash = group.hash;
    in_flight_.records += group.records;
    in_flight_.branches = std::move(group.branches);
    in_flight_.counters = group.counters;
  }
  std::sort(moved.begin(), moved.end());
  moved.erase(std::unique(moved.begin(), moved.end()), moved.end());
  append_branch_effects(in_flight_.branches, in_flight_.counters, moved, in_flight_.writes);
}

Result<bool> StateApplier::apply_some() {
  const env::Lock applying(apply_mutex_);
  if (in_flight_.records == 0) take_some();
  if (in_flight_.records == 0) return false;
  Status status = failpoints_.hit(env::Failpoint::state_before_apply);
  if (status) status = state::apply_bulk_writes(in_flight_.bulk, state_);
  if (status) status = state_.apply(in_flight_.writes, {in_flight_.last, in_flight_.hash});
  {
    const env::Lock lock(mutex_);
    last_error_.reset();
    if (!status) last_error_ = status.error();
  }
  if (!status) return std::move(status).error();  // it stays in flight, first in order (C5)
  lag_records_ -= in_flight_.records;
  lag_bytes_ -= std::exchange(in_flight_bytes_, 0);
  const auto done = std::exchange(in_flight_, {});  // before anything can throw
  roots_.applied(done.last);
  if (told_) told_(done.writes);
  return true;
}

std::uint64_t PublishedGroup::bytes() const {
  std::uint64_t sum = 0;
  for (const state::StateWrite& write : writes) {
    sum += write.key.size() + (write.value ? write.value->size() : 0);
  }
  for (const state::BulkWrite& write : bulk) sum += write.entries->memory_bytes();
  return sum;
}

void StateApplier::while_paused(const std::function<void()>& work) {
  const env::Lock applying(apply_mutex_);
  work();
}

Status StateApplier::drain() {
  for (;;) {
    BRAID_ASSIGN(const bool more, apply_some());
    if (!more) return Unit{};
  }
}

env::NextStep StateApplier::step() {
  {
    const env::Lock lock(mutex_);
    // Woken by the first group after an idle time: more will come, apply them together.
    if (!std::exchange(gathering_, true)) return env::NextStep::after_ms(kIdleDelayMs);
    if (!waiting_.empty() && round_end_ < waiting_.front().last) round_end_ = waiting_.back().last;
  }
  const Result<bool> result = apply_some();
  if (!result) return env::NextStep::after_ms(kRetryDelayMs);
  const env::Lock lock(mutex_);
  if (!waiting_.empty() && waiting_.front().last <= round_end_) return env::NextStep::now();
  // Also what another caller took and could not apply.
  if (!waiting_.empty() || lag_records_ > 0) return env::NextStep::after_ms(kIdleDelayMs);
  scheduled_ = false;
  gathering_ = false;
  return env::NextStep::when_woken();
}

}  // namespace braid::commit
