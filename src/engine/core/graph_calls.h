// SPDX-License-Identifier: Apache-2.0
// The two common forms of a method of Graph: a read of the current root, and a write. Both
// authorise as Permit::run() does.
// Threads: any.
#pragma once

#include <initializer_list>
#include <memory>

#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"

namespace braid {
namespace need = engine::need;
}  // namespace braid

namespace braid::engine {

/// Calls `work(store, root)`, with the store under the caller's row rules and budget.
template <class Work>
auto run_read(const Graph& graph, std::initializer_list<Need> needs, const Work& work) {
  const Permit permit(graph);
  return permit.run(needs, [&](GraphCore& core) -> decltype(work(core.store(), *core.root())) {
    BRAID_ASSIGN(const auto root, core.root());
    return work(history::seen_by(core.store(), permit.caller().get()), root);
  });
}

/// Calls `work(writer, options)`, with the caller's actor in the options.
template <class Options, class Work>
auto run_write(Graph& graph, std::initializer_list<Need> needs, const Options& options,
               const Work& work) {
  const Permit permit(graph);
  return permit.run(needs, [&](GraphCore& core) -> decltype(work(**core.writer(), options)) {
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    return work(*writer, *permit.options(options));
  });
}

}  // namespace braid::engine
