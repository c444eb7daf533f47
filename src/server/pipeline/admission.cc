// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/admission.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace braid::server {
namespace {

Error lane_full(ErrorCode code, std::string_view subject, std::size_t lane, std::size_t limit) {
  return Error(code, fmt::format("{} has reached the limit of {} concurrent {}s; retry later",
                                 subject, limit, kLaneNames[lane]))
      .with("limit", limit);
}

}  // namespace

Status Admission::Ticket::enter(Lane lane, const identity::Identity& who) {
  const auto index = static_cast<std::size_t>(lane);
  if (lane_ == index) return Unit{};
  const bool is_local = who.proof == identity::Identity::Proof::kLocal;
  if (!is_local) actor_ = who.tenant + '\0' + who.actor;
  const Limits& limits = admission_.limits_;
  const LaneCounts capacity = {limits.reads_max, limits.writes_max, limits.streams_max};
  const env::Lock lock(admission_.mutex_);
  if (!is_local && admission_.running_[index] >= capacity[index]) {
    return lane_full(ErrorCode::unavailable, "the server", index, capacity[index]);
  }
  LaneCounts& own = admission_.actors_[actor_];
  if (!is_local && own[index] >= limits.actor_requests_max) {
    return lane_full(ErrorCode::busy, "this actor", index, limits.actor_requests_max);
  }
  ++own[index];
  ++admission_.running_[index];
  if (const auto previous = std::exchange(lane_, index)) {
    --own[*previous];
    --admission_.running_[*previous];
  }
  return Unit{};
}

Status Admission::Ticket::hold_body(std::uint64_t bytes) {
  const std::uint64_t limit =
      std::max(std::uint64_t{256} << 20U, admission_.limits_.request_bytes_max);
  const env::Lock lock(admission_.mutex_);
  if (admission_.body_bytes_ + bytes > limit) {
    return Error(ErrorCode::unavailable, "the server holds too many large requests; retry later");
  }
  admission_.body_bytes_ += bytes;
  body_bytes_ += bytes;
  return Unit{};
}

void Admission::Ticket::release() {
  const auto lane = std::exchange(lane_, std::nullopt);
  if (!lane && body_bytes_ == 0) return;
  const env::Lock lock(admission_.mutex_);
  admission_.body_bytes_ -= std::exchange(body_bytes_, 0);
  if (!lane) return;
  --admission_.running_[*lane];
  const auto own = admission_.actors_.find(actor_);
  --own->second[*lane];
  if (own->second == LaneCounts{}) admission_.actors_.erase(own);
}

LaneCounts Admission::running() const {
  const env::Lock lock(mutex_);
  return running_;
}

}  // namespace braid::server
