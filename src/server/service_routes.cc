// SPDX-License-Identifier: Apache-2.0
#include "server/service_routes.h"

#include <fmt/format.h>

#include "backend/graph_directory.h"
#include "config/document.h"
#include "server/pipeline.h"

namespace braid::server {
namespace {

Status send_health(Call& call) {
  return call.reply(config::object({{"status", "ok"},
                                    {"version", BRAID_VERSION},
                                    {"internal_schema_version", backend::kFormat}}));
}

/// The server listens only after it has opened its graphs, so none is loading.
Status send_readiness(const Pipeline& pipeline, Call& call) {
  std::uint64_t ready = 0;
  std::uint64_t blocked = 0;
  for (const cluster::GraphStatus& graph : call.cluster().statuses())
    ++(graph.failure ? blocked : ready);
  const bool is_ready = ready > 0 || blocked == 0;
  const char* const status = blocked == 0 ? "serving" : "degraded";
  return call.reply(
      config::object({{"ready", is_ready},
                      {"status", is_ready ? status : "blocked"},
                      {"shutdown_grace_seconds", pipeline.options().shutdown_grace_ms / 1000},
                      {"served_graph_count", ready + blocked},
                      {"ready_graph_count", ready},
                      {"loading_graph_count", 0},
                      {"blocked_graph_count", blocked}}),
      is_ready ? 200 : 503);
}

Status send_metrics(Pipeline& pipeline, Call& call) {
  BRAID_TRY(call.authorise({.action = Action::kGraphList}));
  std::string text = pipeline.metrics().text();
  const auto gauge = [&](std::string_view name, std::string_view help, std::uint64_t value) {
    text += fmt::format("# HELP braid_{0} {1}.\n# TYPE braid_{0} gauge\nbraid_{0} {2}\n", name,
                        help, value);
  };
  const LaneCounts running = pipeline.admission().running();
  for (std::size_t lane = 0; lane < running.size(); ++lane) {
    gauge(fmt::format("running_{}s", kLaneNames[lane]), "Admitted requests", running[lane]);
  }
  if (const auto& connections = pipeline.options().connection_count) {
    gauge("http_connections", "Open connections", connections());
  }
  gauge("graphs", "Served graphs", call.cluster().graphs().size());
  gauge("query_memory_bytes", "Memory of running statements", pipeline.memory()->bytes_used);
  gauge("query_memory_limit_bytes", "The limit of that memory", pipeline.memory()->bytes_max);
  return call.exchange().send(200, {{"Content-Type", "text/plain; version=0.0.4; charset=utf-8"}},
                              text);
}

}  // namespace

Routes service_routes(Pipeline* pipeline) {
  using Type = Field::Type;
  return {{.name = "health",
           .method = "GET",
           .path = "/healthz",
           .summary = "Check that the server is running",
           .admission = Route::Admission::kPublic,
           .response = {{"status"}, {"version"}, {"internal_schema_version", Type::kInteger}},
           .handle = send_health},
          {.name = "readiness",
           .method = "GET",
           .path = "/readyz",
           .summary = "Check that the server accepts requests",
           .admission = Route::Admission::kPublic,
           .response = {{"ready", Type::kBoolean},
                        {"status"},
                        {"shutdown_grace_seconds", Type::kInteger},
                        {"served_graph_count", Type::kInteger},
                        {"ready_graph_count", Type::kInteger},
                        {"loading_graph_count", Type::kInteger},
                        {"blocked_graph_count", Type::kInteger}},
           .handle = [pipeline](Call& call) { return send_readiness(*pipeline, call); }},
          {.name = "openapi",
           .method = "GET",
           .path = "/openapi.json",
           .summary = "Get the OpenAPI document",
           .admission = Route::Admission::kPublic,
           .handle =
               [pipeline](Call& call) {
                 return call.exchange().send(200, {{"Content-Type", "application/json"}},
                                             pipeline->openapi_text());
               }},
          {.name = "metrics",
           .method = "GET",
           .path = "/metrics",
           .summary = "Get metrics for Prometheus",
           .admission = Route::Admission::kStream,  // so that it answers while reads are overloaded
           .actions = {Action::kGraphList},
           .response_types = {"text/plain"},
           .handle = [pipeline](Call& call) { return send_metrics(*pipeline, call); }}};
}

}  // namespace braid::server
