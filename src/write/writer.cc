// SPDX-License-Identifier: Apache-2.0
#include "write/writer.h"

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
  if (options_.accept_clock) return Unit{};
  return log::check_clock(env().clock.now_ms(), store().log.tail());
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
