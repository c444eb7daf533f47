// SPDX-License-Identifier: Apache-2.0
// Gives the public functions outside graph.h access to what a handle refers to.
// Layer: core.
#pragma once

#include <memory>

#include "braid/caller.h"
#include "braid/graph.h"

namespace braid::engine {

struct Descent;

struct Handles {
  static Graph graph(const std::shared_ptr<GraphCore>& core) { return Graph(core); }
  static Graph graph(const std::shared_ptr<GraphCore>& core,
                     const std::shared_ptr<const Caller>& caller) {
    Graph handle(core);
    handle.caller_ = caller;
    return handle;
  }
  /// For a load, a merge or a schema change, which may rightly take longer than a statement. Only
  /// the time limit of a whole request applies to it (Caller::began_ns).
  static Graph for_bulk_work(const Graph& given) {
    const auto& who = given.caller_;
    if (who == nullptr || who->time_ms_max == 0 || who->began_ns) return given;
    const auto untimed = std::make_shared<Caller>(*who);
    untimed->time_ms_max = 0;
    return graph(given.core_, untimed);
  }
  /// Unauthorised: a public function uses access/permit.h instead.
  static const std::shared_ptr<GraphCore>& core(const Graph& graph) { return graph.core_; }
  /// Null for a handle without restrictions.
  static const std::shared_ptr<const Caller>& caller(const Graph& graph) { return graph.caller_; }
  static const std::shared_ptr<const SnapshotCore>& core(const Snapshot& snapshot) {
    return snapshot.core_;
  }
};

// What Graph::init(), open() and in_memory() do, for the layers below `procedures`.
Result<Graph> init_graph(std::string_view path, std::string_view schema,
                         const InitOptions& init_options, const OpenOptions& options,
                         const Descent* descent = nullptr);
Result<Graph> open_graph(std::string_view path, const OpenOptions& options);
Result<Graph> graph_in_memory(std::string_view schema, const OpenOptions& options);

}  // namespace braid::engine
