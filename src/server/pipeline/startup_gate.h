// SPDX-License-Identifier: Apache-2.0
// Stands between the listeners and the pipeline, which exists only once the graphs are open. Until
// then it answers the health and readiness probes, and makes all other requests wait.
// Layer: pipeline. Threads: any.
#pragma once

#include <atomic>
#include <cstddef>

#include "server/pipeline/pipeline.h"

namespace braid::server {

class StartupGate {
 public:
  /// `options` outlive it. `graph_count` is only reported.
  StartupGate(const PipelineOptions& options, std::size_t graph_count)
      : options_(options), graph_count_(graph_count) {}

  /// `pipeline` outlives all requests.
  void open(Pipeline& pipeline) { pipeline_ = &pipeline; }
  /// As in Pipeline.
  void handle(net::Exchange& exchange);
  void refuse(net::Exchange& exchange, const Error& error);

 private:
  /// Returns false if the request is no probe.
  bool answer_probe(net::Exchange& exchange) const;
  Result<Pipeline*> await_pipeline(net::Exchange& exchange);

  const PipelineOptions& options_;
  const std::size_t graph_count_;
  std::atomic<Pipeline*> pipeline_ = nullptr;
  std::atomic<std::size_t> waiting_ = 0;
};

}  // namespace braid::server
