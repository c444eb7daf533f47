// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/startup_gate.h"

#include <cstdint>
#include <tuple>

#include "base/util/http_status.h"
#include "formats/json/json.h"
#include "server/pipeline/error_response.h"
#include "server/pipeline/header_checks.h"

namespace braid::server {
namespace {

void send_early_reply(net::Exchange& exchange, int status, const Value::Object& body) {
  std::ignore =
      exchange.send(status, {{"Content-Type", "application/json"}}, json::to_text(body) + '\n');
}

void send_early_error(net::Exchange& exchange, const Error& error) {
  const ErrorResponse response = error_response(error, base::status_of(error));
  std::ignore =
      exchange.send(response.status, response.headers, json::to_text(response.body) + '\n');
}

}  // namespace

void StartupGate::handle(net::Exchange& exchange) {
  if (Pipeline* const pipeline = pipeline_) {
    pipeline->handle(exchange);
  } else if (answer_probe(exchange)) {
    return;
  } else if (const auto opened = await_pipeline(exchange)) {
    (*opened)->handle(exchange);
  } else {
    send_early_error(exchange, opened.error());
  }
}

void StartupGate::refuse(net::Exchange& exchange, const Error& error) {
  if (Pipeline* const pipeline = pipeline_) {
    pipeline->refuse(exchange, error);
  } else {
    send_early_error(exchange, error);
  }
}

bool StartupGate::answer_probe(net::Exchange& exchange) const {
  const net::RequestHead& head = exchange.head();
  if (!is_probe_request(head)) return false;
  if (const Status allowed = check_host_and_origin(head.headers, options_.allowed_hosts, true);
      !allowed) {
    send_early_error(exchange, allowed.error());
  } else if (head.target.starts_with("/healthz")) {
    send_early_reply(exchange, 200, health_body());
  } else {
    send_early_reply(exchange, 503,
                     json::object({{"ready", false},
                                   {"status", "loading"},
                                   {"shutdown_grace_seconds", options_.shutdown_grace_ms / 1000},
                                   {"served_graph_count", std::uint64_t{graph_count_}},
                                   {"ready_graph_count", 0},
                                   {"loading_graph_count", std::uint64_t{graph_count_}},
                                   {"blocked_graph_count", 0}}));
  }
  return true;
}

Result<Pipeline*> StartupGate::await_pipeline(net::Exchange& exchange) {
  constexpr std::uint32_t kPauseMs = 50;
  const Limits& limits = options_.limits;
  // Each has a thread, and none is authenticated yet.
  const bool may_wait = ++waiting_ <= limits.reads_max + limits.writes_max + limits.streams_max;
  while (may_wait && pipeline_ == nullptr && exchange.wait(kPauseMs)) {
  }
  --waiting_;
  if (Pipeline* const pipeline = pipeline_) return pipeline;
  return Error(ErrorCode::unavailable, "the server has not opened its graphs; retry the request");
}

}  // namespace braid::server
