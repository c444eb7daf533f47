// SPDX-License-Identifier: Apache-2.0
// Whoever has an open graph may read its log, and not append to it (G1).
// expect: discards qualifiers|not marked const
#include "engine/core/graph_core.h"

void run(braid::engine::GraphCore& core) {
#ifdef BRAID_MISTAKE
  static_cast<void>(core.log().append(core.log().tail().last.next(), {}, core.log().clock_ms()));
#else
  static_cast<void>(core.log().tail().last.next());
#endif
}
