// SPDX-License-Identifier: Apache-2.0
#include "clients/capi/local_routes.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "clients/cli/remote/command_routes.h"
#include "formats/json/json.h"
#include "server/pipeline/error_response.h"
#include "server/pipeline/fields.h"
#include "server/pipeline/route_call.h"
#include "server/routes/routes.h"

namespace braid::capi {
namespace {

constexpr const char* kLocalGraph = "graph";
constexpr const char* kGraphPrefix = "/graphs/{graph}/";

net::Headers write_headers(const WriteOptions& options) {
  net::Headers out;
  if (!options.key.empty()) out.emplace_back("idempotency-key", options.key);
  if (!options.purpose.empty()) out.emplace_back("braid-purpose", options.purpose);
  if (options.if_commit) out.emplace_back("braid-if-commit", options.if_commit->to_string());
  if (options.if_version)
    out.emplace_back("braid-if-version", std::to_string(options.if_version->value));
  if (const auto& fence = options.fence)
    out.emplace_back("braid-fence", fmt::format("{}:{}", fence->epoch, fence->token));
  return out;
}

class LocalExchange final : public net::Exchange {
 public:
  LocalExchange(const std::string& path, LoadSource body, const MutateOptions& options)
      : head_{"POST", path, write_headers(options)},
        body_(std::move(body)),
        cancellation_(options.cancellation.value_or(Cancellation())) {}

  RouteResponse take_response() { return std::move(response_); }

  const net::RequestHead& head() const override { return head_; }
  Result<std::size_t> read(char* out, std::size_t size) override {
    return body_.read ? body_.read(out, size) : std::size_t{0};
  }
  Status send(int status, const net::Headers& headers, std::string_view body) override {
    BRAID_TRY(begin(status, headers));
    return write(body);
  }
  Status begin(int status, const net::Headers& headers) override {
    response_ = {status};
    for (const auto& [name, value] : headers) {
      if (name == "Content-Type") response_.media_type = value;
      if (name == "Braid-Notice") response_.notices.push_back(value);
    }
    return Unit{};
  }
  Status write(std::string_view bytes) override {
    response_.body += bytes;
    return Unit{};
  }
  Status finish() override { return Unit{}; }
  const Cancellation& cancellation() const override { return cancellation_; }
  bool pause(std::uint32_t /*milliseconds*/) override { return false; }

 private:
  net::RequestHead head_;
  LoadSource body_;
  Cancellation cancellation_;
  RouteResponse response_;
};

server::Routes local_routes() {
  server::Routes routes = api::all_routes();
  for (server::Route& route : cli::command_routes()) routes.push_back(std::move(route));
  std::erase_if(routes, [](const server::Route& route) {
    return route.method != "POST" || !route.path.starts_with(kGraphPrefix);
  });
  return routes;
}

class PipelineRoutes final : public LocalRoutes {
 public:
  PipelineRoutes(const Graph& graph, const std::string& location)
      : cluster_(cluster::Cluster::borrowing(
            {identity::Identity().tenant, kLocalGraph, location, graph})),
        pipeline_(*cluster_, local_routes()) {}

  Result<RouteResponse> call(RouteRequest request, const MutateOptions& options,
                             const std::string& snapshot) override {
    const auto route =
        std::ranges::find(pipeline_.routes(), kGraphPrefix + request.path, &server::Route::path);
    if (route == pipeline_.routes().end())
      return Error(ErrorCode::not_found, "there is no such route").with("route", request.path);
    const auto set_default = [&](const char* name, const std::string& value) {
      if (api::find_field(route->request, name) == nullptr) return false;
      if (json::find(request.fields, name) == nullptr) json::set(request.fields, name, value);
      return true;
    };
    set_default("graph", kLocalGraph);
    if (options.branch != "main") set_default("branch", options.branch);
    if (!snapshot.empty() && !set_default("snapshot", snapshot) && !set_default("at", snapshot))
      return Error(ErrorCode::bad_request, "the option \"snapshot\" does not apply to this call");
    LocalExchange exchange(route->path, std::move(request.body), options);
    server::RouteCall running(pipeline_, exchange);
    running.conclude(running.run_inner(&*route, {identity::Identity::Proof::kLocal, options.actor},
                                       std::move(request.fields)));
    return exchange.take_response();
  }

 private:
  std::unique_ptr<cluster::Cluster> cluster_;
  server::Pipeline pipeline_;
};

}  // namespace

std::unique_ptr<LocalRoutes> LocalRoutes::of(const Graph& graph, const std::string& location) {
  return std::make_unique<PipelineRoutes>(graph, location);
}

std::string error_json(const Error& error) { return json::to_text(api::error_object(error)); }

}  // namespace braid::capi
