// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/admission.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/budget/request_memory.h"
#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid::server {
namespace {

Error lane_full(ErrorCode code, std::string_view subject, std::size_t lane, std::size_t limit) {
  return Error(code, fmt::format("{} has reached the limit of {} concurrent {}s; retry later",
                                 subject, limit, kLaneNames[lane]))
      .with("limit", limit);
}

}  // namespace

Admission::Admission(const Limits& limits)
    : limits_(limits), id_secret_(env::real_env().random.u64()) {}

Status Admission::Ticket::enter(Lane lane, const identity::Identity& who) {
  const auto index = static_cast<std::size_t>(lane);
  if (lane_ == index) return Unit{};
  const bool is_local = who.proof == identity::Identity::Proof::kLocal;
  if (!is_local) actor_ = who.tenant + '\0' + who.actor;
  const Limits& limits = admission_.limits_;
  const LaneCounts capacity = {limits.reads_max, limits.writes_max, limits.streams_max,
                               limits.streams_max};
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
  } else {
    number_ = ++admission_.admitted_;
    index_ = admission_.tickets_.size();
    admission_.tickets_.push_back(this);
  }
  return Unit{};
}

void Admission::Ticket::show_statement(std::string_view text) {
  constexpr std::size_t kShownBytesMax = 1'000;
  if (has_statement_.load(std::memory_order_relaxed)) return;
  statement_ = text.substr(0, kShownBytesMax);
  has_statement_.store(true, std::memory_order_release);
}

void Admission::Ticket::show_metadata(std::shared_ptr<const Value::Object> metadata) {
  const env::Lock lock(admission_.mutex_);
  metadata_ = std::move(metadata);
}

bool Admission::Ticket::is_on(std::string_view tenant, std::string_view graph) const {
  return !graph.empty() && label_.graph == graph && label_.tenant == tenant;
}

std::string Admission::Ticket::public_id() const {
  const std::string seed = fmt::format("{} {}", admission_.id_secret_, number_);
  return base::hex_of(base::sha256(seed)).substr(0, 16);
}

std::vector<ops::RunningRequest> Admission::list(std::string_view tenant, std::string_view graph,
                                                 std::int64_t now_ns, const Ticket* own) const {
  std::vector<ops::RunningRequest> found;
  const env::Lock lock(mutex_);
  for (const Ticket* const other : tickets_) {
    if (other == own || !other->is_on(tenant, graph)) continue;
    const Label& label = other->label_;
    found.push_back({other->public_id(), label.actor, label.tenant, label.graph, label.route->name,
                     std::max<std::int64_t>(now_ns - label.began_ns, 0) / 1'000'000,
                     base::share_bytes(label.memory),
                     other->has_statement_ ? other->statement_ : std::string(),
                     std::ranges::count(label.route->actions, Action::kDomainChange) > 0,
                     other->transaction_, other->metadata_});
  }
  std::ranges::sort(found, std::greater(), &ops::RunningRequest::age_ms);
  return found;
}

bool Admission::cancel(std::string_view tenant, std::string_view graph, std::string_view id,
                       const Ticket* own) const {
  const env::Lock lock(mutex_);
  for (Ticket* const other : tickets_) {
    if (other == own || !other->is_on(tenant, graph) || other->public_id() != id) continue;
    other->is_cancelled_ = true;
    other->transport_.interrupt();
    return true;
  }
  return false;
}

void Admission::Ticket::release() {
  const auto lane = std::exchange(lane_, std::nullopt);
  if (!lane) return;
  const env::Lock lock(admission_.mutex_);
  std::vector<Ticket*>& tickets = admission_.tickets_;
  tickets.back()->index_ = index_;
  tickets[index_] = tickets.back();
  tickets.pop_back();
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
