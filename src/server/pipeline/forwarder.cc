// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/forwarder.h"

#include <string>

#include "base/env/env.h"
#include "server/cluster/shared_graph.h"

namespace braid::server {
namespace {

/// Has the graph's fingerprint. A signature would have to cover a name that begins with `braid-`.
constexpr const char* kForwardedHeader = "x-braid-forwarded";
constexpr std::uint32_t kWriterPauseMs = 25;
/// Beyond two lease periods.
constexpr std::int64_t kWriterWaitMs = 4'000;

Error no_writer(const std::string& cause) {
  return Error(ErrorCode::unavailable, "the graph's writer cannot be reached; retry the request")
      .with("cause", cause);
}

Error lost_reply(const std::string& cause) {
  return Error(ErrorCode::outcome_unknown,
               "the graph's writer did not answer; the write may have been committed")
      .with("cause", cause)
      .with("remedy", "retry with the same idempotency key; without one, check the data first");
}

Result<int> relay_to_writer(net::Proxy& proxy, const cluster::SharedGraph& shared,
                            const WriterLease& lease, net::Exchange& client,
                            const env::Spool& body) {
  const auto failure = [](const char* cause) { return Error(ErrorCode::unavailable, cause); };
  if (lease.state != WriterLease::State::kHeld) return failure("no server holds the lease");
  if (lease.address.empty()) return failure("a process that is not a server holds the lease");
  if (lease.address == shared.own_address())
    return failure("the writer has this server's address; give each server its own --advertise");
  const auto keep_waiting = [&]() -> Status {
    if (client.cancellation().is_cancelled()) return failure("the request was cancelled");
    const cluster::Placement now = shared.placement();
    if (now.is_stale) return failure("the back end does not answer");
    if (now.lease.placement_epoch != lease.placement_epoch) return failure("the lease has moved");
    return Unit{};
  };
  return proxy.relay(
      {lease.address, client, body, {{kForwardedHeader, shared.fingerprint()}}, keep_waiting});
}

}  // namespace

Error not_the_writer() {
  return {ErrorCode::unavailable, "the graph has another writer; retry the request"};
}

Result<std::optional<int>> Forwarder::forward(cluster::SharedGraph& graph, net::Exchange& client,
                                              const env::Spool& body) {
  const bool was_forwarded = net::find_header(client.head().headers, kForwardedHeader) != nullptr;
  const env::Clock& clock = env::real_env().clock;
  const std::int64_t started_ns = clock.steady_ns();
  for (;;) {
    BRAID_ASSIGN(auto current, cluster_.find(graph.status().tenant, graph.status().name));
    if (current->is_writer) return std::optional<int>();
    current.reset();  // a promotion waits for the users of this handle
    if (was_forwarded) return not_the_writer();
    const cluster::Placement placement = graph.placement();
    if (!placement.is_reachable) return no_writer("the back end does not answer");
    const auto status = relay_to_writer(proxy_, graph, placement.lease, client, body);
    if (status) {
      ++forwarded_count_;
      return std::optional(*status);
    }
    graph.poll_soon();
    const std::string& cause = status.error().message();
    if (status.error().code() == ErrorCode::outcome_unknown) return lost_reply(cause);
    const std::int64_t waited_ms = (clock.steady_ns() - started_ns) / 1'000'000;
    if (waited_ms > kWriterWaitMs + (std::int64_t{2} * placement.lease.lease_ms) ||
        !client.pause(kWriterPauseMs)) {
      return no_writer(cause);
    }
  }
}

Status Forwarder::check_recipient(const net::RequestHead& head,
                                  const cluster::ServedGraph* graph) const {
  const std::string* const wanted = net::find_header(head.headers, kForwardedHeader);
  const auto is_wanted = [&](const cluster::ServedGraph& one) {
    return one.shared != nullptr && one.shared->fingerprint() == *wanted;
  };
  if (wanted == nullptr || (graph != nullptr && is_wanted(*graph))) return Unit{};
  for (const auto& candidate : cluster_.graphs()) {
    if (graph == nullptr && is_wanted(*candidate)) return Unit{};
  }
  return no_writer("the server at the writer's address serves another graph; check --advertise");
}

}  // namespace braid::server
