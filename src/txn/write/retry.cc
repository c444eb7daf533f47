// SPDX-License-Identifier: Apache-2.0
#include "txn/write/retry.h"

#include <algorithm>
#include <utility>

#include "braid/caller.h"
#include "txn/commit/hold.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

constexpr int kAttemptsBesideOthers = 2;

/// For a random part of the time that the attempt took, within bounds.
void back_off(env::Random& random, std::int64_t attempt_ns) {
  const auto range_ns = std::clamp<std::int64_t>(attempt_ns, 100'000, 10'000'000);
  const auto pause_ns = random.u64() % static_cast<std::uint64_t>(range_ns);
  env::Mutex mutex;
  const env::Lock lock(mutex);
  env::CondVar().wait_for(mutex, static_cast<std::int64_t>(pause_ns));
}

/// Such a write waits for claims before it takes that lock (txn/merge/revision_commit.cc).
bool holds_revision_lock(Method method) {
  return method != Method::load && method != Method::mutate && method != Method::apply &&
         method != Method::replace && method != Method::commit;
}

/// What remains of the caller's time limit, at least 1. 0: no limit.
std::uint64_t time_left_of(const Caller* caller, std::int64_t now_ns) {
  if (caller == nullptr || caller->time_ms_max == 0) return 0;
  const auto spent_ns = std::max<std::int64_t>(now_ns - caller->began_ns.value_or(now_ns), 0);
  const auto spent_ms = static_cast<std::uint64_t>(spent_ns / 1'000'000);
  return caller->time_ms_max - std::min(spent_ms, caller->time_ms_max - 1);
}

}  // namespace

Retry::Retry(const Gateway& gateway, const WriteOptions& options, int conflicts_max)
    : gateway_(gateway),
      caller_(options.caller.get()),
      conflicts_max_(conflicts_max),
      began_ns_(gateway.writer().env().clock.steady_ns()),
      time_ms_max_(time_left_of(caller_, began_ns_)),
      own_claims_(gateway.writer().claims(), Claimant::Kind::kRequest) {}

void Retry::observe(const Allowance& allowance) {
  owner_ = allowance.calls_out ? commit::BarrierOwner::kCallsOut : commit::BarrierOwner::kStatement;
  cancellation_ = allowance.cancellation;
  if (time_ms_max_ == 0 || (allowance.time_ms_max != 0 && allowance.time_ms_max < time_ms_max_))
    time_ms_max_ = allowance.time_ms_max;
}

std::uint64_t Retry::spent_ms() const {
  const std::int64_t spent_ns = gateway_.writer().env().clock.steady_ns() - began_ns_;
  return static_cast<std::uint64_t>(spent_ns / 1'000'000);
}

std::uint64_t Retry::time_left_ms() const {
  if (conflicts_ == 0 || time_ms_max_ == 0) return 0;
  return time_ms_max_ - std::min(spent_ms(), time_ms_max_ - 1);
}

Status Retry::check_while(std::string_view activity) const {
  if ((cancellation_ && cancellation_->is_cancelled()) ||
      (caller_ != nullptr && caller_->cancellation && caller_->cancellation->is_cancelled()))
    return Error(ErrorCode::cancelled, "the write was cancelled, and nothing was committed");
  if (time_ms_max_ == 0 || spent_ms() < time_ms_max_) return Unit{};
  const bool is_callers = time_ms_max_ == time_left_of(caller_, began_ns_);
  return Error(ErrorCode::deadline_exceeded,
               "the write reached its time limit while " + std::string(activity) +
                   ", and nothing was committed; try again, or raise the limit")
      .with("resource", "query_time_ms")
      .with("limit", is_callers ? caller_->time_ms_max : time_ms_max_);
}

void Retry::note_conflict(commit::PreparedChange& change, ConflictPlace place) {
  if (conflicts_++ == 0) first_conflict_ = std::move(place);
  if (commit::is_step_under_hold(change)) return;
  disturbed_ = std::make_unique<commit::PreparedChange>();
  disturbed_->batch.batch_id = change.batch.batch_id;
  disturbed_->token = change.token;
  disturbed_->patience = this;
  table::Footprint& read = disturbed_->built.footprint;
  read.keys = std::move(change.built.footprint.keys);
  read.tables = std::move(change.built.footprint.tables);
  for (const table::Predicate& each : change.built.footprint.predicates)
    read.tables.push_back(each.table);
}

Status Retry::wait() {
  barrier_.reset();
  env::Env& env = gateway_.writer().env();
  if (conflicts_ < kAttemptsBesideOthers || disturbed_ == nullptr) {
    back_off(env.random, env.clock.steady_ns() - began_ns_);
  } else {
    barrier_ = gateway_->hold(*disturbed_, {owner_, conflicts_ > kAttemptsBesideOthers});
    if (barrier_ == nullptr) return commit::Sequencer::why_given_up(*disturbed_);
  }
  // A bulk write may take longer than a statement may; only its waiting is limited.
  return owner_ == commit::BarrierOwner::kBulk ? Status(Unit{}) : check();
}

Status Retry::claim(const commit::PreparedChange& change, const schema::Schema& schema) const {
  if (change.built.changes.empty()) return Unit{};
  if (!claimant_->claim(terms_of_write(change.built, schema, change.token.branch))) return Unit{};
  // The transaction in its way may be one of the commits that a barrier or a hold stops.
  if (barrier_ == nullptr && !commit::is_multi_graph_step(change) &&
      !holds_revision_lock(gateway_.method()))
    return wait_for(*claimant_);
  claimant_->skip_wait();
  return Unit{};
}

Status Retry::wait_for(Claimant& claimant) const {
  constexpr std::uint64_t kWaitMsMax = std::uint64_t{1} << 32U;
  constexpr std::int64_t kWaitNsPerMs = 750'000;
  const std::uint64_t left_ms =
      time_ms_max_ == 0 ? kWaitMsMax : time_ms_max_ - std::min(spent_ms(), time_ms_max_);
  if (caller_ != nullptr && caller_->on_wait) caller_->on_wait();
  const auto may_go_on = [this]() -> Status {
    BRAID_TRY(gateway_.writer().check_open());
    // A bulk write may take longer than a statement may.
    const Status checked = check();
    const bool is_late = !checked && checked.error().code() == ErrorCode::deadline_exceeded;
    return is_late && owner_ == commit::BarrierOwner::kBulk ? Status(Unit{}) : checked;
  };
  return claimant.wait(may_go_on,
                       static_cast<std::int64_t>(std::min(left_ms, kWaitMsMax)) * kWaitNsPerMs);
}

void Retry::note_commit(const Result<commit::Outcome>& outcome) const {
  if (outcome && outcome->receipt.commit) claimant_->note_commit(outcome->receipt.position);
}

}  // namespace braid::write
