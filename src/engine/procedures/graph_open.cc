// SPDX-License-Identifier: Apache-2.0
// The functions that open a graph are in the library's highest layer. Every program that opens one
// therefore links this file, and has the procedures of this layer.
#include "engine/core/handles.h"
#include "engine/procedures/procedures.h"

namespace braid {
namespace {

bool add_procedures() noexcept {
  engine::extend_procedures(engine::operation_family);
  cypher::derived_procedure_help = engine::operation_help;
  return true;
}

// A statement may be examined before a graph is open, and a graph opened before this is set.
[[maybe_unused]] const bool kHasProcedures = add_procedures();

}  // namespace

Result<Graph> Graph::init(std::string_view path, std::string_view schema,
                          const InitOptions& init_options, const OpenOptions& options) {
  add_procedures();
  return engine::init_graph(path, schema, init_options, options);
}

Result<Graph> Graph::open(std::string_view path, const OpenOptions& options) {
  add_procedures();
  return engine::open_graph(path, options);
}

Result<Graph> Graph::in_memory(std::string_view schema, const OpenOptions& options) {
  add_procedures();
  return engine::graph_in_memory(schema, options);
}

}  // namespace braid
