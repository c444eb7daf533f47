// SPDX-License-Identifier: Apache-2.0
#include "engine/core/signed_write.h"

#include "braid/caller.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "txn/write/writer.h"

namespace braid::engine {

Status check_nonce(const Graph& graph) {
  const auto& caller = Handles::caller(graph);
  const auto writer = Handles::core(graph)->writer();
  if (!writer || caller == nullptr || !caller->nonce) return Unit{};
  BRAID_TRY((*writer)->check_open());
  return (*writer)->nonces().check(*caller->nonce);
}

Status store_nonce(const Graph& graph) {
  const auto writer = Handles::core(graph)->writer();
  if (!writer) return Unit{};
  return (*writer)->store_nonce(Handles::caller(graph));
}

}  // namespace braid::engine
