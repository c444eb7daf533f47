// SPDX-License-Identifier: Apache-2.0
#include "txn/write/writer.h"

#include <tuple>

#include "txn/commit/record_time.h"

namespace braid::write {
namespace {

constexpr std::int64_t kPlaceSeenNs = 100'000'000;

}  // namespace

Status Writer::check_open() const {
  if (parts_.is_closed.load()) return Error(ErrorCode::unavailable, "the graph is closed");
  return Unit{};
}

Status Writer::check_writable() const {
  BRAID_TRY(check_open());
  // The log repeats this check for each group. Here it stops a long operation before it starts, and
  // is rate-limited to keep small commits cheap.
  const std::int64_t now_ns = env().clock.steady_ns();
  if (now_ns - place_seen_ns_.load(std::memory_order_relaxed) >= kPlaceSeenNs) {
    BRAID_TRY(env().files.check_place());
    place_seen_ns_.store(now_ns, std::memory_order_relaxed);
  }
  return options_.accept_clock ? Status(Unit{}) : clock_guard_.check();
}

void Writer::record_accepted_clock(const Gateway& gateway, const WriteOptions& who) const {
  if (!options_.accept_clock || store().log.wall_ms() > store().log.tail().time_ms ||
      clock_guard_.check())
    return;
  // The operation itself may be what frees space, so it goes on after a failure.
  std::ignore = gateway.append_marker("clock", who);
}

Result<std::int64_t> Writer::retention_time_ms(std::int64_t age_ms) const {
  if (options_.accept_clock || age_ms == 0) return store().log.now_ms();
  return clock_guard_.retention_time_ms(age_ms);
}

Result<Position> Writer::last_older_than(std::int64_t age_ms) const {
  const Position last = store().log.tail().last;
  if (age_ms == 0) return last;
  BRAID_ASSIGN(const std::int64_t now_ms, retention_time_ms(age_ms));
  return commit::position_at(store().log, last, now_ms - age_ms);
}

env::SpaceReserve::Loan Writer::borrow_space() const {
  return parts_.reserve == nullptr ? nullptr : parts_.reserve->borrow();
}

Result<env::SpaceReserve::Loan> Writer::claim_space(bool only_deletes) const {
  if (only_deletes) return borrow_space();
  if (parts_.reserve != nullptr) BRAID_TRY(parts_.reserve->admit());
  return env::SpaceReserve::Loan();
}

void Writer::adjust_reserve() const {
  if (parts_.reserve != nullptr) parts_.reserve->adjust();
}

Result<std::shared_ptr<const manifest::Root>> Writer::root() const {
  std::shared_ptr<const manifest::Root> present = store().roots.get();
  BRAID_TRY(check_open());  // checked second: the root of a closed graph is empty
  return present;
}

}  // namespace braid::write
