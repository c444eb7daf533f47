// SPDX-License-Identifier: Apache-2.0
#include "cli/opening.h"

namespace braid::cli {
namespace {

Result<std::optional<KeyUse>> find_key_beside_writer(const Invocation& asked) {
  OpenOptions options;
  options.read_only = true;
  options.lock_wait_ms = 0;  // the wait is over
  BRAID_ASSIGN(const Graph graph, Graph::open(asked.graph, options));
  BRAID_TRY(graph.awaits_recovery());  // so that its last record shows, if it is going to
  return graph.find_key(asked.key, asked.actor);
}

Error key_is_in_use(const KeyUse& use) {
  if (use.operation) {
    return Error(ErrorCode::busy, "this idempotency key is reserved by a change that has not ended")
        .with("operation_id", use.operation->to_string());
  }
  return Error(ErrorCode::busy, "this idempotency key has been used, and the graph is still held")
      .with("position", use.position.value);
}

}  // namespace

Result<Graph> open_to_change(const Invocation& asked, const OpenOptions& options) {
  Result<Graph> graph = Graph::open(asked.graph, options);
  if (graph || graph.error().code() != ErrorCode::locked || asked.key.empty()) return graph;
  const auto use = find_key_beside_writer(asked);
  if (!use || !*use) return graph;  // that it is locked holds in any case
  const std::string* const holder = graph.error().detail("holder");
  return key_is_in_use(**use)
      .with("holder", holder == nullptr ? "" : *holder)
      .with("remedy", "send it again with the same --key and a longer --wait to get its answer");
}

}  // namespace braid::cli
