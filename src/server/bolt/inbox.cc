// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/inbox.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "server/http/served_connection.h"

namespace braid::bolt {
namespace {

constexpr std::size_t kSmallMessageBytes = std::size_t{64} << 10U;
/// Clients load data through parameters, so a message has the limit of a load inside JSON.
constexpr std::uint64_t kLargeMessageBytes = std::uint64_t{32} << 20U;
/// The lowest average rate of a message: 4 kB/s.
constexpr std::size_t kBytesPerMsMin = 4;

}  // namespace

Inbox::Inbox(const Service& service)
    : service_(service),
      budget_(*service.pipeline.options().clock,
              {.memory_bytes = UINT64_MAX, .pool = service.pipeline.memory()}) {}

Status Inbox::hold(std::uint64_t bytes) {
  Status held = held_.grow(bytes);
  if (held || held.error().code() != ErrorCode::resource_limit) return held;
  return Error(ErrorCode::resource_limit, "the message exceeds the server's memory limit",
               held.error().details())
      .with("remedy", "send less at a time, or see --max-query-memory of braid serve");
}

Status Inbox::admit(std::size_t bytes_before, const std::function<Status()>& check_large) {
  if (message_.size() <= kSmallMessageBytes) return Unit{};
  if (bytes_before <= kSmallMessageBytes) BRAID_TRY(check_large());
  const server::Limits& limits = service_.pipeline.options().limits;
  const std::uint64_t bytes_max =
      std::max(limits.request_bytes_max, std::min(kLargeMessageBytes, limits.load_bytes_max));
  if (message_.size() <= bytes_max) return hold(message_.size() - bytes_before);
  return Error(ErrorCode::resource_limit, fmt::format("the message exceeds {} bytes", bytes_max))
      .with("resource", "request_body_bytes")
      .with("remedy", "send smaller batches, or see --max-request-size of braid serve");
}

bool Inbox::fill(std::string_view& input, const std::function<Status()>& check_large) {
  const std::size_t arrived_bytes = input.size() - pending_bytes_;
  const std::size_t bytes_before = message_.size();
  const bool is_complete = packstream::join_chunks(input, message_);
  if (const Status admitted = refusal_ ? Unit{} : admit(bytes_before, check_large); !admitted)
    refusal_ = admitted.error();
  if (refusal_) {
    std::string(1, '\0').swap(message_);  // not empty, so that its end is no keep-alive marker
    held_.clear();
  }
  pending_bytes_ = is_complete ? 0 : input.size();
  if (is_complete || (message_.empty() && input.empty())) {
    deadline_ms_ = INT64_MAX;
    return is_complete;
  }
  const std::int64_t latest_ms = net::steady_ms() + service_.client_timeout_ms;
  const auto earned_ms = static_cast<std::int64_t>(arrived_bytes / kBytesPerMsMin);
  deadline_ms_ = std::min(deadline_ms_, latest_ms - earned_ms) + earned_ms;
  return false;
}

Result<packstream::Message> Inbox::decode(packstream::Dialect dialect) {
  if (refusal_) return *refusal_;
  return packstream::read_message(message_, dialect, [this](std::uint64_t bytes) {
    decoded_bytes_ += bytes;
    return hold(bytes);
  });
}

std::uint64_t Inbox::clear() {
  message_.clear();
  if (message_.capacity() > kSmallMessageBytes) message_.shrink_to_fit();
  refusal_.reset();
  held_.clear();
  return std::exchange(decoded_bytes_, 0);
}

}  // namespace braid::bolt
