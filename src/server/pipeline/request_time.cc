// SPDX-License-Identifier: Apache-2.0
// The time limit of a whole request, which leaves out the wait for an upload.
#include "base/env/real.h"
#include "server/pipeline/pipeline.h"
#include "server/pipeline/route_call.h"

namespace braid::server {

Status RouteCall::check_time() const {
  if (!pipeline_.options().limits.times_whole_request) return Unit{};
  return base::Budget(
             *pipeline_.options().clock,
             {.caller_time_ms = time_ms_max_, .caller_began_ns = began_ns_, .subject = "request"})
      .poll();
}

Result<std::size_t> RouteCall::receive(char* out, std::size_t size) {
  if (ticket_.is_cancelled()) return Error(ErrorCode::cancelled, "the request was cancelled");
  BRAID_TRY(check_time());
  if (!is_uploading_) return transport_.read(out, size);
  const std::int64_t before_ns = now_ns();
  BRAID_ASSIGN(const std::size_t count, transport_.read(out, size));
  began_ns_ += now_ns() - before_ns;
  is_uploading_ = count > 0 || size == 0;
  if (!is_uploading_ && graph_ && !has_used_graph_) {
    BRAID_ASSIGN(graph_, handle_under(permissions_));
  }
  if (!is_uploading_ && has_used_graph_ && pipeline_.options().limits.times_whole_request) {
    watchdog_ = env::real_env().workers.start("time limit", [this] {
      constexpr std::int64_t kIntervalMs = 20;
      if (check_time()) return env::NextStep::after_ms(kIntervalMs);
      transport_.interrupt();
      return env::NextStep::when_woken();
    });
    watchdog_->wake();
  }
  return count;
}

}  // namespace braid::server
