// SPDX-License-Identifier: Apache-2.0
// A graph on a simulated machine, used through the public API.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "engine/core/handles.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {

struct SimulatedGraph {
  explicit SimulatedGraph(std::string_view schema = kSchema)
      : core(*engine::GraphCore::init(machine.env, "/g", schema, {}, options())),
        graph(engine::Handles::graph(core)) {}

  static engine::CoreOptions options() {
    engine::CoreOptions chosen = manual_options();
    chosen.log = {};
    return chosen;
  }
  Result<Receipt> commit(DomainRequest request) { return graph.commit({{std::move(request)}}); }
  Snapshot now() const { return *graph.read(); }

  SimMachine machine;
  std::shared_ptr<engine::GraphCore> core;
  Graph graph;
};

}  // namespace braid::graph_test
