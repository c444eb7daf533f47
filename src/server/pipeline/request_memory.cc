// SPDX-License-Identifier: Apache-2.0
// The memory of a request, and how a read takes its turn when the server's pool is full.
#include "base/budget/request_memory.h"

#include "base/util/references.h"
#include "server/pipeline/route_call.h"

namespace braid::server {

using QueueMode = base::MemoryQueue::Place::Mode;

Status RouteCall::hold(std::uint64_t bytes) {
  if (cancellation().is_cancelled())
    return Error(ErrorCode::cancelled, "the request was cancelled");
  BRAID_TRY(check_time());
  held_bytes_ += bytes;
  Status held = held_.grow(bytes);
  if (held || held.error().code() != ErrorCode::resource_limit) return held;
  return Error(ErrorCode::resource_limit,
               "the request's data, once parsed, or its response exceeds the server's memory limit",
               held.error().details())
      .with("remedy",
            "send or ask for less at a time, or see <serve.max_query_memory> of <@serve>"_refs);
}

void RouteCall::release() {
  held_.clear();
  held_bytes_ = 0;
  ticket_.release();
}

void RouteCall::allow_restarts() {
  if (place_->mode() == QueueMode::kWaits) place_->set_mode(QueueMode::kRestarts);
}

void RouteCall::end_restarts() {
  if (place_->mode() == QueueMode::kRestarts) place_->set_mode(QueueMode::kWaits);
}

bool RouteCall::should_restart(const Error& error) const {
  return error.code() == ErrorCode::unavailable && place_->should_restart();
}

Status RouteCall::await_turn() {
  return place_->await_turn(base::share_bytes(memory_), [this]() -> Status {
    if (cancellation().is_cancelled())
      return Error(ErrorCode::cancelled, "the request was cancelled");
    return check_time();
  });
}

Status RouteCall::run_route(const Route& route, Value::Object& /*given*/) {
  if (place_->mode() == QueueMode::kNeverWaits) return route.handle(*this);
  const bool reads_body = has_raw_body();
  if (reads_body) exchange_.record_body();
  allow_restarts();
  for (const std::uint64_t before_bytes = held_bytes_;;) {
    Status outcome = route.handle(*this);
    if (outcome || exchange_.status() != 0 || !should_restart(outcome.error())) return outcome;
    held_bytes_ = before_bytes;
    BRAID_TRY(held_.resize(before_bytes));
    if (reads_body) BRAID_TRY(exchange_.rewind_body());
    BRAID_TRY(await_turn());
  }
}

}  // namespace braid::server
