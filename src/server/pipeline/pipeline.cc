// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/pipeline.h"

#include <algorithm>
#include <utility>

#include "base/env/memory_limit.h"
#include "base/util/ascii.h"
#include "formats/json/json.h"
#include "server/pipeline/memory_exchange.h"
#include "server/pipeline/openapi.h"
#include "server/pipeline/route_call.h"

namespace braid::server {

Routes complete_routes(Routes table, Pipeline* pipeline) {
  Routes all = service_routes(pipeline);
  for (Route& route : table) {
    api::declare_placeholders(route);
    all.push_back(std::move(route));
  }
  return all;
}

bool is_probe_request(const net::RequestHead& head) {
  const std::string_view path = std::string_view(head.target).substr(0, head.target.find('?'));
  return (head.method == "GET" || head.method == "HEAD") &&
         (path == "/healthz" || path == "/readyz");
}

std::string socket_path_of(const std::string& graph_path) {
  return env::join(graph_path, "server.sock");
}

Pipeline::Pipeline(cluster::Cluster& graphs, Routes table, PipelineOptions settings)
    : cluster_(graphs),
      options_(std::move(settings)),
      routes_(complete_routes(std::move(table), this)),
      router_(routes_),
      openapi_text_(json::to_text(openapi_document(routes_)) + '\n'),
      admission_(options_.limits),
      memory_(std::make_shared<MemoryPool>(options_.limits.memory_bytes_max == 0
                                               ? env::bytes_for(env::MemoryShare::kWork)
                                               : options_.limits.memory_bytes_max)) {}

std::unique_ptr<RouteCall> Pipeline::call_for(net::Exchange& exchange) {
  auto adapted = options_.adapt == nullptr ? nullptr : options_.adapt(*this, exchange);
  return adapted ? std::move(adapted) : std::make_unique<RouteCall>(*this, exchange);
}

void Pipeline::handle(net::Exchange& exchange) {
  const auto call = call_for(exchange);
  const net::RequestHead& head = exchange.head();
  const Status admitted = is_probe_request(head) ? Unit{} : check_peer(head);
  call->conclude(admitted ? call->run_http() : admitted);
}

Status Pipeline::check_peer(const net::RequestHead& head) const {
  const env::PeerUser user = head.peer_user.value_or(env::PeerUser::kOwn);
  if (user == env::PeerUser::kOwn || cluster_.has_policies()) return Unit{};
  const std::string cause = user == env::PeerUser::kOther
                                ? "this connection comes from another user"
                                : "the system does not tell whose this connection is";
  return Error(ErrorCode::denied,
               "a server without identities admits only the user who runs it, and " + cause)
      .with("remedy",
            "run `braid serve` with --identities FILE and --policy FILE, or with --anonymous to "
            "admit every user of this machine");
}

void Pipeline::refuse(net::Exchange& exchange, const Error& error) {
  call_for(exchange)->conclude(error);
}

InnerResponse Pipeline::dispatch(const identity::Identity& who, InnerRequest request,
                                 const Cancellation& cancellation, const net::RequestHead* outer) {
  const auto found = std::find_if(routes_.begin(), routes_.end(),
                                  [&](const Route& one) { return one.name == request.route; });
  const Route* const route = found == routes_.end() ? nullptr : &*found;
  net::RequestHead head = outer == nullptr ? net::RequestHead() : *outer;
  if (route != nullptr) {
    head.method = route->method;
    head.target = route->path;
  }
  head.headers = std::move(request.headers);
  for (auto& header : head.headers) header.first = base::lower_case(header.first);
  head.content_length = request.body.size();
  MemoryExchange exchange(std::move(head), request, cancellation);
  RouteCall call(*this, exchange);
  call.set_response_bytes_max(request.response_bytes_max);
  call.conclude(call.run_inner(route, who, std::move(request.fields)));
  InnerResponse response = exchange.take_response();
  response.value = call.take_value();
  response.may_have_written = call.may_have_written();
  response.needs_writer_of = call.needs_writer_of();
  return response;
}

void Pipeline::record(const RequestRecord& request) {
  metrics_.count(request.route, request.status, request.duration_ns);
  if (options_.log != nullptr) options_.log->add_request(request);
}

}  // namespace braid::server
