// SPDX-License-Identifier: Apache-2.0
// Gives the public functions outside graph.h access to what a handle refers to.
// Layer: engine.
#pragma once

#include <memory>

#include "braid/graph.h"

namespace braid::engine {

struct Handles {
  static Graph graph(const std::shared_ptr<GraphCore>& core) { return Graph(core); }
  static Graph graph(const std::shared_ptr<GraphCore>& core,
                     const std::shared_ptr<const Caller>& caller) {
    Graph handle(core);
    handle.caller_ = caller;
    return handle;
  }
  /// Unauthorised: a public function uses access/permit.h instead.
  static const std::shared_ptr<GraphCore>& core(const Graph& graph) { return graph.core_; }
  /// Null for a handle without restrictions.
  static const std::shared_ptr<const Caller>& caller(const Graph& graph) { return graph.caller_; }
  static const std::shared_ptr<const SnapshotCore>& core(const Snapshot& snapshot) {
    return snapshot.core_;
  }
};

}  // namespace braid::engine
